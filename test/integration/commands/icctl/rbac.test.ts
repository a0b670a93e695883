import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { makeCertificates, startCluster, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { startSlowLink } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { OWNER_COLUMN, ZONE_ROLE } from "#core/model/rbac/index";
import type { EnableRbacSpec } from "#operations/rbac/enable";
import { enableRbac } from "#operations/rbac/enable";
import { readZoneAccess } from "#operations/rbac/zones";
import { getRestrictedAccess } from "#sandbox/index";
import { chooseRestrictedPorts, formatTlsArgs } from "#sandbox/rbac";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { getSelectedRows, insert, namedUuid, selectAll, transact } from "#test/harness/databases/transact";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  ROOT,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { testIf } from "#test/harness/test-if";
import { expectEventually } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  selectRows,
  startTestSandbox,
} from "#test/harness/zones/zones";

/** `npm run test:long` adds every schema, the newer server, a cluster and the SIGKILL test. */
const RUN_ALL = process.env.OVSDB_TEST_ALL_RBAC === "1";
const OLDER_SCHEMAS = ["22.03.8", "23.03.1", "24.03.9", "25.03.3", "25.09.4", "26.03.2"];
const NEWEST_SCHEMA = "26.09.0";
const VERIFIED = { status: 0, stderr: "", stdout: expect.stringContaining("Applied and verified.") };

async function withClient<T>(remotes: string, database: string, work: (client: OvsdbClient) => Promise<T>) {
  const client = await OvsdbClient.connect({ remotes, database });
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

interface DeploymentOptions {
  readonly release?: string;
  readonly clustered?: boolean;
  /** Whether IC-NB has no TLS keys and IC-SB ignores its Connection table. */
  readonly misconfigured?: boolean;
}

/** Starts empty IC databases without zones. */
async function startIcDatabases({
  release = NEWEST_SCHEMA,
  clustered,
  misconfigured,
}: DeploymentOptions = {}) {
  const directory = createTempDirectory();
  const tls = await makeCertificates(directory);
  const schemas: Record<"nb" | "icNb" | "icSb", OvsSchema> = JSON.parse(
    readFileSync(join(ROOT, "test/harness/schemas", `${release}.json`), "utf8"),
  );
  const keys = formatTlsArgs({ privateKey: tls.serverKey, certificate: tls.serverCert, caCert: tls.ca });
  const start = async (schema: OvsSchema, extraArgs: string[]) => {
    const server = await (clustered ? startCluster : startStandalone)({ schema, extraArgs });
    onTestFinished(() => server.stop());
    const remote = "members" in server ? server.remotes : server.remote;
    const run = (...operations: JsonValue[]) =>
      withClient(remote, schema.name, (client) => transact(client, operations));
    return {
      remote,
      schema,
      run,
      select: async (table: string) => getSelectedRows((await run(selectAll(table)))[0]),
      hasStockSchema: async () => {
        const file = join(directory, schema.name);
        writeFileSync(file, JSON.stringify({ ...schema, cksum: undefined }));
        return (await runProgram(["ovsdb-client", "needs-conversion", remote, file])).stdout === "no\n";
      },
    };
  };
  const [nb, sb] = await Promise.all([
    start(schemas.icNb, [
      "--remote=db:OVN_IC_Northbound,IC_NB_Global,connections",
      ...(misconfigured ? [] : keys),
    ]),
    start(
      schemas.icSb,
      misconfigured ? keys : ["--remote=db:OVN_IC_Southbound,IC_SB_Global,connections", ...keys],
    ),
  ]);
  const ports = await chooseRestrictedPorts();
  const enable = buildEnableArgs(ports, directory);
  const env = {
    PATH: process.env.PATH,
    OVN_IC_NB_DB: nb.remote,
    OVN_IC_SB_DB: sb.remote,
    OVN_RUNDIR: directory,
  };
  const rbac = (...args: string[]) => runProgram([...OVN_ICCTL_COMMAND, "rbac", ...args], env);
  /** Tries to register a zone through the restricted listener, with a certificate whose CN is "client". */
  const registerZone = (name: string) =>
    runProgram([
      ...[
        "ovsdb-client",
        ...formatTlsArgs({ privateKey: tls.clientKey, certificate: tls.clientCert, caCert: tls.ca }),
      ],
      ...["--no-leader-only", "transact", `ssl:127.0.0.1:${ports.icSb}`],
      JSON.stringify([sb.schema.name, insert("Availability_Zone", "zone", { name })]),
    ]).then(({ stdout, stderr }) => /permission error|uuid/.exec(stdout)?.[0] ?? stderr);
  /** Starts an NB for az1 with the marker of this project's controller, and returns the option that selects it. */
  const startZone = async () => {
    const { remote, run } = await start(schemas.nb, []);
    await run(
      insert("NB_Global", "global", { name: "az1", external_ids: ["map", [["interconn-nb", "uuid"]]] }),
    );
    const config = join(directory, "zones.toml");
    writeFileSync(config, `[zones]\naz1 = { nb = "${remote}" }\n`);
    return `--config=${config}`;
  };
  return { nb, sb, ports, directory, enable, env, rbac, registerZone, startZone };
}

function buildEnableArgs({ icNb, icSb }: { icNb: number; icSb: number }, directory: string): string[] {
  return [
    "enable",
    `--ic-nb-listen=pssl:${icNb}:127.0.0.1`,
    `--ic-sb-listen=pssl:${icSb}:127.0.0.1`,
    `--schema-dir=${directory}`,
    "--yes",
  ];
}

const ZONE_ROWS = [
  insert("Availability_Zone", "az1", { name: "az1" }),
  insert("Encap", "encap", { type: "geneve", ip: "192.0.2.1", gateway_name: "gw1" }),
  insert("Gateway", "gateway", {
    name: "gw1",
    availability_zone: namedUuid("az1"),
    encaps: namedUuid("encap"),
  }),
  insert("Route", "route", { availability_zone: namedUuid("az1"), origin: "static" }),
];

test.each(RUN_ALL ? (["23.03.1", "sid"] as const) : (["23.03.1"] as const))(
  "enable and disable withdraw nothing while both kinds of controller run (OVN %s)",
  async (release) => {
    const ovnRoot = ensureOvnRoot(release);
    // The sandbox is started with RBAC because its servers then have TLS keys.
    const sandbox = await startTestSandbox({ rbac: true, ovnRoot });
    const rbac = (...args: string[]) => runOvnIc(sandbox, "rbac", ...args);
    expect(await rbac("disable", "--yes")).toMatchObject(VERIFIED);
    createTestController(sandbox, "az1").start();
    const ovnController = await sandbox.startController("az2", "c");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    for (const [index, zone] of ["az1", "az2"].entries()) {
      await addRouter(sandbox, zone, index + 1);
      await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", "ts1"], zone);
      await attachToSwitch(sandbox, zone, index + 1);
    }
    let routes = 1;
    const waitForRoutes = async () => {
      for (const zone of ["az1", "az2"])
        await expectEventually(async () => (await listLearnedRoutes(sandbox, zone)).length, routes);
    };
    /** Proves that both controllers have reloaded the databases. */
    const exchangeRoutes = async () => {
      for (const n of [1, 2])
        await sandbox.run(
          "ovn-nbctl",
          ["lr-route-add", "lr1", `172.${n}.${routes}.0/24`, `10.0.${n}.9`],
          `az${n}`,
        );
      routes++;
      await waitForRoutes();
    };
    await waitForRoutes();
    const listIcRows = async () =>
      (
        await Promise.all(
          ["Route", "Port_Binding", "Gateway", "Encap"].map((table) =>
            selectRows(sandbox, "ic.sb", table, "_uuid"),
          ),
        )
      ).flat();
    const icRows = await listIcRows();
    const zoneLogs = [...sandbox.azs.values()].map(({ nb }) => followTransactionLog(nb));

    const ports = await chooseRestrictedPorts();
    expect(await rbac(...buildEnableArgs(ports, sandbox.dir))).toMatchObject(VERIFIED);
    await exchangeRoutes();
    expect(await selectRows(sandbox, "ic.sb", "Encap", OWNER_COLUMN)).toEqual([[""], ["az1"]]);
    // This comparison decides whether ovn-ctl converts the database at startup.
    const files = [getDatabaseFile(sandbox.icSb), join(sandbox.dir, "ovn-ic-sb-rbac.ovsschema")];
    expect(await sandbox.run("ovsdb-tool", ["needs-conversion", ...files])).toBe("no\n");
    expect(parseJsonOutput((await rbac("status", "--json")).stdout)).toMatchObject({
      state: "enabled",
      zones: [
        { name: "az1", connection: "unrestricted", rowsWithoutOwner: 0 },
        { name: "az2", connection: "unknown", rowsWithoutOwner: 5 },
      ],
    });

    // Newer releases of OVN's controller rename only the Availability_Zone row.
    const rename = async (former: string, name: string) => {
      await ovnController.stop();
      await sandbox.run("ovn-ic-sbctl", ["set", "Availability_Zone", former, `name=${name}`]);
      await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", `name=${name}`], "az2");
      await ovnController.start();
    };
    await rename("az2", "west");
    await exchangeRoutes();
    await rename("west", "az2");

    expect(await rbac("disable", "--yes")).toMatchObject(VERIFIED);
    await exchangeRoutes();
    expect(await listIcRows()).toEqual(expect.arrayContaining(icRows));
    const changedRows = zoneLogs.flatMap((read) => read().flatMap(Object.values).flatMap(Object.values));
    expect(changedRows).not.toContain(null);
  },
);

test("status waits for a TLS handshake that takes more than a second", async () => {
  const sandbox = await startTestSandbox({ rbac: true, northd: false, unrestrictedZones: [], azs: ["az1"] });
  const { icSb, tls } = getRestrictedAccess(sandbox.layout, "az1");
  const slow = await startSlowLink(icSb, { start: 1200 });
  expect(
    await runOvnIc(sandbox, "rbac", "status", `--ic-sb-db=${slow}`, ...(tls ? formatTlsArgs(tls) : [])),
  ).toMatchObject({
    stdout: expect.stringContaining("RBAC is enabled."),
  });
});

test("disable refuses a restricted zone or listener, and succeeds right after the zone has left", async () => {
  const sandbox = await startTestSandbox({ rbac: true, northd: false, unrestrictedZones: [], azs: ["az1"] });
  const controller = createTestController(sandbox, "az1");
  controller.start();
  const rbac = (...args: string[]) => runOvnIc(sandbox, "rbac", ...args);
  await expectEventually(
    async () => (await rbac("status")).stdout.split("\n\n")[0],
    "RBAC is enabled. IC-SB access, as last reported by the controllers:\n  Limited to own rows: zone az1",
  );
  expect(await expireWaits(/^RBAC clients:/, () => rbac("disable", "--yes"))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("az1: the controller uses a restricted listener"),
  });
  const { icSb, tls } = getRestrictedAccess(sandbox.layout, "az1");
  // Without its mark, the listener is recognized only by the server's response.
  const [listener] = await selectRows(sandbox, "ic.sb", "Connection", "_uuid");
  await sandbox.run("ovn-ic-sbctl", ["clear", "Connection", String(listener), "external_ids"]);
  expect(
    await rbac("disable", "--yes", "--force", `--ic-sb-db=${icSb}`, ...(tls ? formatTlsArgs(tls) : [])),
  ).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`${icSb} is a restricted listener`),
  });

  // The server continues to report the client for up to five seconds.
  await sandbox.run("ovn-ic-sbctl", ["wait-until", "Connection", String(listener), "is_connected=true"]);
  await controller.close();
  await sandbox.run("ovn-nbctl", ["remove", "NB_Global", ".", "options", "ovn-ic-rbac-restricted"], "az1");
  expect(await rbac("disable", "--yes")).toMatchObject(VERIFIED);
});

test.each(RUN_ALL ? OLDER_SCHEMAS : [])(
  "enable sets owners and disable restores schema %s",
  async (release) => {
    const { nb, sb, enable, rbac, registerZone, startZone } = await startIcDatabases({ release });
    await sb.run(...ZONE_ROWS);
    expect(await rbac(...enable, await startZone())).toMatchObject(VERIFIED);
    for (const table of ["Gateway", "Encap", "Route"])
      expect(await sb.select(table)).toMatchObject([{ [OWNER_COLUMN]: "az1" }]);
    expect([await registerZone("az2"), await registerZone("client")]).toEqual(["permission error", "uuid"]);
    // A server reports a closed connection for up to five seconds, and --force does not wait for that.
    for (const { select } of [nb, sb])
      await expectEventually(async () => (await select("Connection"))[0]?.["is_connected"], false);
    expect(await rbac("disable", "--yes", "--force")).toMatchObject(VERIFIED);
    for (const { hasStockSchema } of [nb, sb]) expect(await hasStockSchema()).toBe(true);
  },
);

testIf(RUN_ALL)("enable and disable work on a cluster, where unknown zones need --force", async () => {
  const { sb, enable, rbac, registerZone } = await startIcDatabases({ clustered: true });
  await sb.run(...ZONE_ROWS);
  // The first member created the cluster, so the last member is a follower.
  expect(await rbac(...enable, `--ic-sb-db=${sb.remote.split(",").at(-1)}`)).toMatchObject(VERIFIED);
  expect(await registerZone("az2")).toBe("permission error");
  expect(await rbac("disable", "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("az1: the controller may use"),
  });
  expect(await rbac("disable", "--yes", "--force")).toMatchObject({ status: 0, stdout: VERIFIED.stdout });
});

test("enable repairs permissions, owners and a conversion to the stock schema", async () => {
  const { sb, enable, rbac, registerZone, startZone } = await startIcDatabases();
  const status = async () => {
    const { stdout, status } = await rbac("status");
    return `${status} ${stdout}`;
  };
  expect(await rbac(...enable)).toMatchObject(VERIFIED);
  await sb.run(
    ...ZONE_ROWS,
    insert("Service_Monitor", "monitor", {
      source_availability_zone: "az1",
      target_availability_zone: "az2",
    }),
    { op: "update", table: "Route", where: [], row: { [OWNER_COLUMN]: "az2" } },
    { op: "update", table: "RBAC_Permission", where: [], row: { update: "name" } },
  );
  expect(await status()).toMatch(/^2 RBAC has drifted.*\n {2}IC-SB: the role ovn-ic-zone/);
  expect(parseJsonOutput((await rbac(...enable, "--json", await startZone())).stdout)).toMatchObject({
    status: "applied",
    steps: [{ action: "role" }, { action: "owners" }],
  });
  for (const [table, owner] of Object.entries({ Encap: "az1", Service_Monitor: "az1", Route: "az2" }))
    expect(await sb.select(table)).toMatchObject([{ [OWNER_COLUMN]: owner }]);

  await withClient(sb.remote, sb.schema.name, ({ session }) =>
    session.request("convert", [sb.schema.name, JSON.parse(JSON.stringify(sb.schema))]),
  );
  expect(await status()).toMatch(/^2 RBAC is lost.*IC-SB +pssl:\S+ +bypasses RBAC/s);
  expect(await rbac(...enable)).toMatchObject(VERIFIED);
  expect(await registerZone("az3")).toBe("permission error");
  // After a loss, a zone gets its owners even if its NB is not configured. Otherwise, such a zone gets none.
  expect(await sb.select("Route")).toMatchObject([{ [OWNER_COLUMN]: "az1" }]);
  await sb.run({ op: "update", table: "Route", where: [], row: { [OWNER_COLUMN]: "" } });
  expect(await rbac(...enable)).toEqual({ status: 0, stdout: "No changes.\n", stderr: "" });
});

test("enable keeps newer schema files, and prints the commands that convert the clusters", async () => {
  const { sb, directory, enable, rbac, registerZone } = await startIcDatabases({
    release: "23.03.1",
    clustered: true,
  });
  expect(await rbac(...enable)).toMatchObject(VERIFIED);
  const newest: Record<"icNb" | "icSb", OvsSchema> = JSON.parse(
    readFileSync(join(ROOT, "test/harness/schemas", `${NEWEST_SCHEMA}.json`), "utf8"),
  );
  const nbFile = join(directory, "ovn-ic-nb-rbac.ovsschema");
  const sbFile = join(directory, "ovn-ic-sb-rbac.ovsschema");
  writeFileSync(nbFile, JSON.stringify(newest.icNb));
  writeFileSync(sbFile, JSON.stringify(newest.icSb));
  const withStockFiles = await rbac(...enable);
  expect(withStockFiles).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("lacks the RBAC tables"),
  });
  expect(withStockFiles.stderr).not.toContain("ovsdb-client convert");

  for (const file of [nbFile, sbFile]) writeFileSync(file, (await rbac("schema", file)).stdout);
  const { status, stdout, stderr } = await rbac(...enable);
  expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
  expect(stderr).toContain(`IC-SB has schema ${sb.schema.version}, but ${sbFile} has ${newest.icSb.version}`);
  const commands = stderr.match(/ovsdb-client convert .*/g) ?? [];
  expect(commands).toHaveLength(2);
  for (const command of commands)
    expect(await runProgram(["sh", "-c", command])).toMatchObject({ status: 0 });
  expect(await rbac(...enable)).toMatchObject(VERIFIED);
  expect((await runProgram(["ovsdb-client", "get-schema-version", sb.remote, sb.schema.name])).stdout).toBe(
    `${newest.icSb.version}\n`,
  );
  expect(await registerZone("az2")).toBe("permission error");
});

test("enable refuses unsuitable listeners, and fails if a server does not accept TLS connections", async () => {
  const { sb, ports, enable, rbac } = await startIcDatabases({ misconfigured: true });
  const failure = (status: number, pattern: RegExp) => ({ status, stderr: expect.stringMatching(pattern) });
  expect(await rbac(...enable, "--ic-sb-listen=ptcp:6656")).toMatchObject(failure(1, /Expected pssl:/));
  await sb.run(
    insert("Connection", "listener", { target: `pssl:${ports.icSb}:127.0.0.1` }),
    insert("IC_SB_Global", "global", { connections: namedUuid("listener") }),
  );
  expect(await rbac(...enable)).toMatchObject(failure(1, /is an existing listener.*Nothing was written/s));
  expect(await rbac(...enable, "--force", "--dry-run")).toMatchObject({ status: 2 });
  expect(await sb.hasStockSchema()).toBe(true);
  expect(await rbac(...enable, "--force")).toMatchObject(
    failure(6, /IC-NB: .* TLS handshake.*IC-SB: .* is not open/s),
  );
});

test("enable writes nothing without confirmation, and reports the step that fails", async () => {
  const { nb, directory, enable, rbac } = await startIcDatabases();
  expect(await rbac(...enable.filter((word) => word !== "--yes"))).toMatchObject({
    status: 1,
    stderr: "ovn-icctl rbac enable: cannot prompt without a terminal; use --yes\n",
  });
  const failed = await rbac(...enable, `--schema-dir=${join(directory, "missing")}`, "--json");
  expect(failed).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(
      /could not be written.*\nCompleted 0 of \d+ steps\.\nhint: correct the cause/,
    ),
  });
  expect(parseJsonOutput(failed.stdout)).toMatchObject({
    status: "failed",
    steps: expect.arrayContaining([
      expect.objectContaining({ action: "write-schema", written: null }),
      expect.objectContaining({ action: "convert", written: false }),
    ]),
  });
  expect(await nb.hasStockSchema()).toBe(true);
});

test("enableRbac writes nothing if its plan is declined or changes during the confirmation", async () => {
  const { nb, sb, ports } = await startIcDatabases();
  const endpoints = {
    icNb: { remotes: nb.remote, tls: {} },
    icSb: { remotes: sb.remote, tls: {} },
    zones: [],
  };
  const files = new Map<string, string>();
  const spec: EnableRbacSpec = {
    icNbListen: `pssl:${ports.icNb}:127.0.0.1`,
    icSbListen: `pssl:${ports.icSb}:127.0.0.1`,
    schemas: {
      locate: (name) => name,
      read: (path) => files.get(path) ?? null,
      write: (path, text) => void files.set(path, text),
    },
  };
  const enable = (confirm: () => boolean) =>
    enableRbac({ endpoints, timeout: 30_000 }, spec, { reporter: { confirm } });
  expect(await enable(() => false)).toMatchObject({ status: "planned", verification: null });
  const addFile = () => files.set("ovn-ic-nb-rbac.ovsschema", "{}").size > 0;
  await expect(enable(addFile)).rejects.toThrow("the databases changed after planning");
  expect(await nb.hasStockSchema()).toBe(true);
  expect(await enable(() => true)).toMatchObject({ status: "applied", verification: { result: "verified" } });
});

testIf(RUN_ALL)("enable and disable finish although they are killed after every write", async () => {
  const { nb, sb, directory, enable, env, rbac, startZone } = await startIcDatabases();
  await sb.run(...ZONE_ROWS);
  let kill = () => {};
  const startProxy = async (remote: string, name: string) => {
    const proxy = createServer((client) => {
      const server = connect(remote.slice("unix:".length));
      let hasWritten = false;
      client.on("data", (data) => {
        hasWritten ||= /"convert"|"comment"/.test(data.toString());
        server.write(data);
      });
      server.on("data", (data) => (hasWritten ? kill() : client.write(data)));
      client.on("error", () => {}).on("close", () => server.destroy());
    }).listen(join(directory, name));
    onTestFinished(() => void proxy.close());
    await once(proxy, "listening");
    return `unix:${join(directory, name)}`;
  };
  const proxied = {
    ...env,
    OVN_IC_NB_DB: await startProxy(nb.remote, "nb"),
    OVN_IC_SB_DB: await startProxy(sb.remote, "sb"),
  };
  const countKills = async (args: readonly string[]) => {
    for (let kills = 0; ; kills++) {
      const [file = "", ...rest] = [...OVN_ICCTL_COMMAND, "rbac", ...args];
      const child = spawn(file, rest, { env: proxied, stdio: "ignore" });
      kill = () => void child.kill("SIGKILL");
      const [status, signal] = await once(child, "exit");
      if (signal === null) return { status, kills };
      for (const { select } of [nb, sb])
        for (const { role } of await select("Connection")) expect(role).toBe(ZONE_ROLE);
      expect((await rbac("status")).stdout).toMatch(/^RBAC (is enabled|is disabled|has drifted)/);
    }
  };
  expect(await countKills([...enable, await startZone()])).toEqual({ status: 0, kills: 9 });
  expect((await rbac("status")).stdout).toMatch(/^RBAC is enabled/);
  expect(await countKills(["disable", "--yes"])).toEqual({ status: 0, kills: 6 });
  for (const { hasStockSchema } of [nb, sb]) expect(await hasStockSchema()).toBe(true);
});

test("the access of an unrestricted zone is read without a connection to the zone's SB", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ovn-ic-rbac-restricted=false"], "az1");
  const path = join(sandbox.dir, "counting.sock");
  let connections = 0;
  const listener = createServer((socket) => {
    connections++;
    socket.destroy();
  }).listen(path);
  onTestFinished(() => void listener.close());
  await once(listener, "listening");
  const toEndpoint = (remotes = "") => ({ remotes, tls: {} });
  const zone = { name: "az1", nb: toEndpoint(sandbox.azs.get("az1")?.nb), sb: toEndpoint(`unix:${path}`) };
  const endpoints = { icNb: toEndpoint(sandbox.icNb), icSb: toEndpoint(sandbox.icSb), zones: [zone] };
  expect(await readZoneAccess(["az1"], { endpoints, timeout: 30_000 })).toEqual([
    { name: "az1", connection: "unrestricted" },
  ]);
  expect(connections).toBe(0);
});

test("schema extends an IC schema so that ovsdb-tool accepts it, and rejects another schema", async () => {
  const extend = (file: string) =>
    runProgram([...OVN_ICCTL_COMMAND, "rbac", "schema", `${OVN_DATA_DIR}/${file}`]);
  const file = join(createTempDirectory(), "extended");
  const { stdout } = await extend("ovn-ic-sb.ovsschema");
  expect(stdout).toContain("RBAC_Role");
  writeFileSync(file, stdout);
  expect(await runProgram(["ovsdb-tool", "create", `${file}.db`, file])).toMatchObject({ status: 0 });
  expect(await extend("ovn-sb.ovsschema")).toMatchObject({ status: 1, stdout: "" });
});
