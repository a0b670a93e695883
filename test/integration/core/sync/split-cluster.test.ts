/** The remotes of an IC database belong to different clusters, and only one has the zone's recorded identity. */
import { renameSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Server } from "#client/test/fixtures/index";
import {
  NO_ELECTIONS,
  runProgram,
  startCluster,
  startStandalone,
  transact,
} from "#client/test/fixtures/index";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import type { IcDatabaseName } from "#core/model/index";
import { getIcDatabaseIdentity, IC_GLOBAL_TABLES } from "#core/model/recovery/ic-database-reset";
import { SCHEMAS } from "#core/model/tables/databases";
import type { ControllerConfig } from "#core/sync/controller/options";
import type { Sandbox } from "#sandbox/index";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  createTestController,
  listLearnedRoutes,
  settle,
  startTestSandbox,
  startTwoSyncedZones,
} from "#test/harness/zones/zones";

const deadline = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

async function readSchema(remote: string): Promise<object> {
  return JSON.parse(await runProgram("ovsdb-client", ["get-schema", remote]));
}

/** Starts a server with an empty copy of an IC database. */
async function startEmptyServer(sandbox: Sandbox, database: IcDatabaseName): Promise<Server> {
  const server = await startStandalone({ schema: await readSchema(sandbox[database]) });
  onTestFinished(() => server.stop());
  return server;
}

/** Inserts the global row, which gives a database its identity. */
async function initializeDatabase(remote: string, database: IcDatabaseName): Promise<void> {
  await transact(remote, SCHEMAS[database].name, {
    op: "insert",
    table: IC_GLOBAL_TABLES[database],
    row: {},
  });
}

/** Starts a controller for az1 that has the given remotes for one IC database, and tries the first one first. */
function startController(
  sandbox: Sandbox,
  database: IcDatabaseName,
  remotes: readonly string[],
  options: Partial<ControllerConfig> = {},
) {
  const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
  const splits: string[] = [];
  const controller = createTestController(sandbox, "az1", {
    remotes: { nb, sb, icNb: sandbox.icNb, icSb: sandbox.icSb, [database]: remotes.join() },
    warn: ({ reason, text }: Diagnostic) => {
      if (reason === "ic-cluster-split") splits.push(text);
    },
    ...options,
  });
  const { client } = controller.connections[database];
  // The client tries its remotes in random order.
  client.setRemotes(remotes.slice(0, 1));
  controller.start();
  client.setRemotes(remotes);
  return { controller, client, splits };
}

function waitUntilSettledOn(controller: TestController, database: IcDatabaseName, remote: string) {
  const { session } = controller.connections[database].client;
  return controller.waitUntil(() => controller.settled && session.remote === remote, deadline());
}

describe.each(["icNb", "icSb"] as const)("an empty server among the %s remotes", (database) => {
  it("is ignored at startup and at a reconnect, and nothing is written", async () => {
    const sandbox = await startTwoSyncedZones();
    const empty = await startEmptyServer(sandbox, database);
    const remotes = [empty.remote, sandbox[database]];
    const started = startController(sandbox, database, remotes);
    await started.controller.waitUntil(
      () => started.controller.settled || started.controller.stuck,
      deadline(),
    );
    expect(started.client.session.remote).toBe(sandbox[database]);
    expect(started.splits).toEqual([
      expect.stringContaining(`different clusters: ignoring ${empty.remote}, `),
    ]);
    expect(started.controller.written).toEqual([]);
    await started.controller.close();

    const { controller, client, splits } = startController(sandbox, database, remotes.toReversed());
    await settle(sandbox, controller);
    while (splits.length === 0) {
      client.session.forceReconnect("test");
      await waitUntilSettledOn(controller, database, sandbox[database]);
    }
    await settle(sandbox, controller);
    expect(controller.written).toEqual([]);
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  });

  it("is accepted if no remote has the recorded identity", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const original = startController(sandbox, database, [sandbox[database]]).controller;
    await settle(sandbox, original);
    await original.close();
    const servers = [await startEmptyServer(sandbox, database), await startEmptyServer(sandbox, database)];
    for (const { remote } of servers) await initializeDatabase(remote, database);
    const { controller, client } = startController(
      sandbox,
      database,
      servers.map(({ remote }) => remote),
    );
    await controller.waitUntil(() => {
      const { recorded, current } = getIcDatabaseIdentity(controller.view, database);
      return controller.settled && recorded === current;
    }, deadline());
    expect(client.session.remote).toBe(servers[0]?.remote);
  });
});

it("a controller without a usable relay reads and writes the cluster with the recorded identity", async () => {
  const sandbox = await startTwoSyncedZones();
  const empty = await startEmptyServer(sandbox, "icSb");
  const { controller, client } = startController(sandbox, "icSb", [empty.remote, sandbox.icSb], {
    readFrom: { icSb: `unix:${sandbox.dir}/no-relay.sock` },
  });
  await waitUntilSettledOn(controller, "icSb", sandbox.icSb);
  expect(client.replicationSession.remote).toBe(sandbox.icSb);
  expect(controller.written).toEqual([]);
});

it("the controller waits for a cluster that has the recorded identity but no quorum", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const cluster = await startCluster({ schema: await readSchema(sandbox.icSb), size: 2, electionTimer: 500 });
  onTestFinished(() => cluster.stop());
  const remotes = cluster.members.map(({ remote }) => remote);
  await initializeDatabase((await cluster.leader()).remote, "icSb");
  const original = startController(sandbox, "icSb", remotes).controller;
  await settle(sandbox, original);
  await original.close();

  const leader = await cluster.leader();
  await leader.kill("SIGKILL");
  const follower = remotes.find((remote) => remote !== leader.remote) ?? "";
  const status = { op: "select", table: "Database", where: [["connected", "==", false]], columns: ["name"] };
  await waitUntil(
    async () => JSON.stringify(await transact(follower, "_Server", status)).includes(SCHEMAS.icSb.name),
    "the follower has lost its quorum",
  );
  const empty = await startEmptyServer(sandbox, "icSb");
  const { controller, splits } = startController(sandbox, "icSb", [empty.remote, ...remotes]);
  await controller.waitUntil(() => splits.length > 0, deadline());
  expect(controller.state).toBe("connecting");

  await leader.restart();
  await controller.waitUntil(() => controller.settled, deadline());
  expect(controller.written).toEqual([]);
});

it("a new identity is accepted although a member of the same cluster still has the recorded one", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const cluster = await startCluster({ schema: await readSchema(sandbox.icNb), electionTimer: NO_ELECTIONS });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  await initializeDatabase(leader.remote, "icNb");
  const remotes = cluster.members.map(({ remote }) => remote);
  const { controller, splits } = startController(sandbox, "icNb", remotes);
  await settle(sandbox, controller);
  const before = getIcDatabaseIdentity(controller.view, "icNb").recorded;

  const lagging = cluster.members.find((member) => member !== leader);
  await lagging?.appctl("cluster/failure-test", "stop-raft-rpc");
  // The leader refuses new connections for a moment, so that the followers report their identities first.
  const socket = leader.remote.slice("unix:".length);
  renameSync(socket, `${socket}.hidden`);
  const table = IC_GLOBAL_TABLES.icNb;
  await transact(
    `${leader.remote}.hidden`,
    leader.database,
    { op: "delete", table, where: [] },
    { op: "insert", table, row: {} },
  );
  await waitUntil(
    () => getIcDatabaseIdentity(controller.view, "icNb").current !== before,
    "the controller has received the new identity",
  );
  renameSync(`${socket}.hidden`, socket);
  await controller.waitUntil(
    () => getIcDatabaseIdentity(controller.view, "icNb").recorded !== before,
    deadline(),
  );
  expect(splits).toEqual([]);
});

it("the controller switches back if the previous IC-NB returns after another one was recorded", async () => {
  const sandbox = await startTwoSyncedZones();
  const other = await startEmptyServer(sandbox, "icNb");
  await initializeDatabase(other.remote, "icNb");
  await transact(other.remote, other.database, {
    op: "insert",
    table: "Transit_Switch",
    row: { name: "ts1" },
  });
  await sandbox.processes.get("ic-nb")?.stop();
  const { controller } = startController(sandbox, "icNb", [other.remote, sandbox.icNb]);
  await waitUntilSettledOn(controller, "icNb", other.remote);
  const accepted = getIcDatabaseIdentity(controller.view, "icNb");
  expect(accepted.recorded).toBe(accepted.current);

  await sandbox.processes.get("ic-nb")?.start();
  await waitUntilSettledOn(controller, "icNb", sandbox.icNb);
  const { recorded, current } = getIcDatabaseIdentity(controller.view, "icNb");
  expect(recorded).toBe(current);
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
});
