// Tests how the commands report IC databases that are split, have no quorum, or are electing a leader.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { computeStatus } from "#analysis/status/status";
import { NO_ELECTIONS, startCluster, startStandalone, transact } from "#client/test/fixtures/index";
import { ConnectionPool } from "#core/connection/connection-pool";
import { SCHEMAS } from "#core/model/index";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { DeploymentState } from "#deployment/state/deployment-state";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { startTwoZones } from "#test/harness/zones/zones";

const timeout = WAIT_TIMEOUT_MS;
const toTarget = (remotes: string) => ({ remotes, tls: {} });
const toEndpoints = (icNb: string, icSb: string) => ({
  icNb: toTarget(icNb),
  icSb: toTarget(icSb),
  zones: [],
});

function run(args: readonly string[], environment: Record<string, string>) {
  return runProgram([...OVN_IC_COMMAND, ...args], {
    PATH: process.env["PATH"],
    HOME: "/nonexistent",
    ...environment,
  });
}

test("every command reports a split IC-SB instead of a result", async () => {
  const { sandbox } = await startTwoZones();
  await using stray = await startCluster({ schema: SCHEMAS.icSb, size: 1 });
  const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
  const icSb = `${sandbox.icSb},${stray.remotes}`;
  const environment = { OVN_IC_NB_DB: sandbox.icNb, OVN_IC_SB_DB: icSb, OVN_NB_DB: nb, OVN_SB_DB: sb };
  const split = `the remotes belong to different clusters: ${sandbox.icSb} (standalone); ${stray.remotes} (cluster `;
  const file = join(createTempDirectory(), "file");
  const commands = [
    "az safe-to-remove az1",
    "az drain az1 --yes --force",
    "route list",
    `snapshot save ${file}`,
    "wait --gone az2",
    "watch",
    "rbac status",
    "sync --dry-run",
  ];
  for (const command of commands) {
    const { status, stdout, stderr } = await run(command.split(" "), environment);
    expect({ status, stdout }, command).toEqual({ status: 1, stdout: "" });
    expect(stderr, command).toContain(`IC-SB is split: ${split}`);
    expect(stderr, command).toContain("hint: stop the other servers");
  }

  const { status, stdout } = await run(["status", "--json"], environment);
  expect(status).toBe(2);
  expect(parseJsonOutput(stdout)).toMatchObject({
    ic: { code: "IC0909", routes: 0, databases: { icSb: { liveness: { state: "not-working" } } } },
    // The zone's own databases show that its transit port has no gateway chassis.
    zones: [{ zone: "az1", state: "failed", code: "IC0403" }],
  });
  await run(["gather", file], environment);
  const offline = await run(["doctor", "--from", file], {});
  expect(offline).toMatchObject({ status: 2, stdout: expect.stringContaining("IC0909") });

  const targets = {
    ...toEndpoints(sandbox.icNb, icSb),
    zones: [{ name: "az1", nb: toTarget(nb), sb: toTarget(sb) }],
  };
  const { zones } = await probeLiveness(targets, { timeout });
  expect(zones).toMatchObject([{ controller: { state: "unknown", text: expect.stringContaining(split) } }]);
});

test("a client does not reconnect while standalone servers have different contents", async () => {
  await using own = await startStandalone({ schema: SCHEMAS.icSb });
  await using other = await startStandalone({ schema: SCHEMAS.icSb });
  await transact(own.remote, own.database, { op: "insert", table: "IC_SB_Global", row: {} });
  await other.kill("SIGKILL");
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  const client = pool.open("icSb", toTarget(`${own.remote},${other.remote}`), { retry: true });
  await client.ready({ timeout });
  await other.restart();
  client.session.forceReconnect("test");
  await waitUntil(() => pool.splitSignal.aborted, "the client finds the split");
  expect(client.connected).toBe(false);
  await other.kill("SIGKILL");
  await client.ready({ timeout });
});

test("a frozen member does not block a client that tries it first", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.icSb, electionTimer: NO_ELECTIONS });
  const leader = await cluster.leader();
  const frozen = cluster.members.find((member) => member !== leader);
  await frozen?.kill("SIGSTOP");
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  const servers = pool.getServers("icSb", toTarget(cluster.remotes));
  // Each client shuffles the remotes, and the frozen server accepts connections.
  const clients = Array.from({ length: 10 }, () => pool.createClient(servers, SCHEMAS.icSb));
  await Promise.all(clients.map((client) => client.ready({ timeout: 25_000 })));
  await frozen?.kill("SIGCONT");
});

test("status waits for an election, then names the missing members when the quorum is lost", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.icSb, electionTimer: 400 });
  await using icNb = await startStandalone({ schema: SCHEMAS.icNb });
  const environment = { OVN_IC_NB_DB: icNb.remote, OVN_IC_SB_DB: cluster.remotes };
  expect((await run(["status"], environment)).stdout).toContain(
    "IC-SB has 3 of 3 configured members up and tolerates 1 failure.",
  );

  const first = await cluster.leader();
  await first.kill("SIGKILL");
  const dumps = await dumpDeployment(toEndpoints(icNb.remote, cluster.remotes), { timeout });
  const degraded = { liveness: { state: "working" }, hasQuorum: true, toleratedFailures: 0 };
  expect(dumps.liveness?.icSb).toMatchObject(degraded);
  expect(computeStatus(new DeploymentState(dumps)).ic).toMatchObject({
    code: "IC0907",
    databases: { icSb: degraded },
  });

  // The remaining leader still reports a quorum for a moment.
  const leader = await cluster.leader();
  const missing = cluster.members.filter((member) => member !== leader);
  await missing.find((member) => member !== first)?.kill("SIGKILL");
  const { status, stdout } = await run(["status"], environment);
  expect(status).toBe(2);
  expect(stdout.replace(/\s+/g, " ")).toContain(
    `Next: start ${missing.map(({ remote }) => remote).join(", ")} with the existing database files`,
  );
  expect(stdout).not.toContain("start_ic_ovsdb");
});

test("the write test leaves no key behind, and a read-only server is not a fault", async () => {
  await using icSb = await startStandalone({ schema: SCHEMAS.icSb });
  await using icNb = await startStandalone({ schema: SCHEMAS.icNb });
  await transact(icSb.remote, icSb.database, { op: "insert", table: "IC_SB_Global", row: {} });
  await using backup = await startStandalone({
    schema: SCHEMAS.icSb,
    extraArgs: [`--sync-from=${icSb.remote}`],
  });
  const probe = async (remotes: string) =>
    (await probeLiveness(toEndpoints(icNb.remote, remotes), { timeout, increment: true })).icSb;
  expect(await probe(icSb.remote)).toMatchObject({ writeTest: "passed", liveness: { state: "working" } });
  const select = { op: "select", table: "IC_SB_Global", where: [], columns: ["external_ids"] };
  expect(await transact(icSb.remote, icSb.database, select)).toEqual([
    { rows: [{ external_ids: ["map", []] }] },
  ]);
  expect(await probe(backup.remote)).toMatchObject({
    writeTest: "not-tested",
    liveness: { state: "working", text: expect.stringContaining("may not write") },
  });
});
