/**
 * Tests how the controller handles malformed values from an authorized client. The controller must keep
 * reconciling valid rows, make no unrelated writes, and escape terminal control sequences in its diagnostics.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { insert, namedUuid, ovsdbMap, ovsdbSet } from "../harness/databases/transact.ts";
import { SyncWatchInstance, toDatabaseEnv } from "../harness/faults/controller-instances.ts";
import type { FaultDeployment } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { IS_FULL_RUN } from "../harness/faults/rounds.ts";
import { programShellCommand } from "../harness/programs/built-programs.ts";
import { runOnTerminal } from "../harness/programs/terminal.ts";

const TERMINAL_ESCAPES = "\u001b]0;owned\u0007\u001b[2J\u009b31m\n\r\u202e";
const LONG_STRING = "x".repeat(IS_FULL_RUN ? 10_000_000 : 1_000_000);
/** The timeout includes the time that northd and the servers need to process the malformed rows. */
const CONVERGENCE_TIMEOUT_MS = IS_FULL_RUN ? 120_000 : 30_000;
const LARGE_COUNT = IS_FULL_RUN ? 100_000 : 10_000;
const INVALID_PREFIXES = [
  "1.2.3.4/33",
  "::1/129",
  "",
  "10.0.0.0/8 ",
  `10.0.0.0/8${TERMINAL_ESCAPES}`,
  LONG_STRING,
];

let testbed: FaultTestbed;
let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "ovn-ic-malformed-"));
  testbed = await FaultTestbed.open({
    start: (remotes, zone) => new SyncWatchInstance(remotes, join(directory, zone)),
  });
});
afterAll(async () => {
  await testbed?.close();
  rmSync(directory, { recursive: true });
});

/** Writes malformed IC-SB rows on behalf of another zone. */
async function fillIcDatabases(deployment: FaultDeployment): Promise<void> {
  const zone = { availability_zone: namedUuid("z"), transit_switch: "ts1" };
  await deployment.transact("ic.sb", [
    insert("Availability_Zone", "z", { name: `az9${TERMINAL_ESCAPES}` }),
    insert("Encap", "e", {
      type: "geneve",
      ip: `no address${TERMINAL_ESCAPES}`,
      gateway_name: `gw9${TERMINAL_ESCAPES}`,
    }),
    insert("Gateway", "g", {
      name: `gw9${TERMINAL_ESCAPES}`,
      hostname: LONG_STRING,
      availability_zone: namedUuid("z"),
      encaps: ovsdbSet(namedUuid("e")),
    }),
    insert("Port_Binding", "p", {
      ...zone,
      logical_port: `p${TERMINAL_ESCAPES}`,
      tunnel_key: 901,
      address: "zz:zz 1.2.3.4/33",
    }),
    insert("Port_Binding", "q", { ...zone, logical_port: "", tunnel_key: 902, address: "unknown" }),
    ...INVALID_PREFIXES.map((ip_prefix, i) =>
      insert("Route", `r${i}`, { ...zone, ip_prefix, nexthop: "169.254.100.9", origin: "static" }),
    ),
    ...["", "nowhere", TERMINAL_ESCAPES, "999.1.1.1", LONG_STRING].map((nexthop, i) =>
      insert("Route", `n${i}`, { ...zone, ip_prefix: "172.29.0.0/24", nexthop, origin: "static" }),
    ),
    insert("Route", "s", {
      ...zone,
      transit_switch: TERMINAL_ESCAPES,
      ip_prefix: "172.29.1.0/24",
      nexthop: "1.1.1.1",
      origin: "static",
    }),
  ]);
  const many = Object.fromEntries(
    Array.from({ length: LARGE_COUNT }, (_, i) => [`key${i}`, TERMINAL_ESCAPES]),
  );
  await deployment.transact("ic.nb", [
    insert("Transit_Switch", "a", { name: "" }),
    insert("Transit_Switch", "b", { name: TERMINAL_ESCAPES, other_config: ovsdbMap(many) }),
    insert("Transit_Switch", "c", { name: "x".repeat(1000), other_config: ovsdbMap({ long: LONG_STRING }) }),
  ]);
}

/** Writes malformed NB rows on behalf of the local CMS. */
async function fillZone(deployment: FaultDeployment): Promise<void> {
  const entries = Array.from({ length: LONG_STRING.length / 14 }, (_, i) => `1.2.${i}.4/33`);
  const options = ovsdbMap({ "ic-route-denylist": entries.join() });
  await deployment.transact("az1.nb", [
    { op: "mutate", table: "NB_Global", where: [], mutations: [["options", "insert", options]] },
    insert("Logical_Router_Port", "t", {
      name: "bad-ts1",
      mac: "aa:aa:aa:aa:aa:77",
      networks: ovsdbSet("169.254.100.77/24"),
    }),
    insert("Logical_Router_Port", "n", {
      name: `bad-net${TERMINAL_ESCAPES}`,
      mac: TERMINAL_ESCAPES,
      networks: ovsdbSet("1.2.3.4/33", TERMINAL_ESCAPES),
    }),
    ...INVALID_PREFIXES.map((ip_prefix, i) =>
      insert("Logical_Router_Static_Route", `s${i}`, { ip_prefix, nexthop: "169.254.100.1" }),
    ),
    insert("Logical_Router_Static_Route", "x", { ip_prefix: "172.28.0.0/24", nexthop: TERMINAL_ESCAPES }),
    insert("Logical_Router", "r", {
      name: `bad${TERMINAL_ESCAPES}`,
      ports: ovsdbSet(namedUuid("t"), namedUuid("n")),
      static_routes: ovsdbSet(...INVALID_PREFIXES.map((_, i) => namedUuid(`s${i}`)), namedUuid("x")),
    }),
    insert("Logical_Switch_Port", "p", {
      name: "ts1-bad",
      type: "router",
      addresses: ovsdbSet("router"),
      options: ovsdbMap({ "router-port": "bad-ts1" }),
    }),
    {
      op: "mutate",
      table: "Logical_Switch",
      where: [["name", "==", "ts1"]],
      mutations: [["ports", "insert", ovsdbSet(namedUuid("p"))]],
    },
  ]);
}

/**
 * Deletes the malformed rows. The controller must then delete any rows that it derived from the malformed
 * rows.
 */
async function removeMalformedRows(deployment: FaultDeployment): Promise<void> {
  const [zones] = await deployment.transact("ic.sb", [
    { op: "select", table: "Availability_Zone", where: [] },
  ]);
  const uuid =
    /"uuid","([-0-9a-f]+)"\],"name":"az9/.exec(JSON.stringify(zones))?.[1] ??
    /"name":"az9[^}]*"uuid","([-0-9a-f]+)"/.exec(JSON.stringify(zones))?.[1];
  const where = [["availability_zone", "==", ["uuid", uuid ?? ""]]];
  await deployment.transact("ic.sb", [
    ...["Route", "Port_Binding", "Gateway"].map((table) => ({ op: "delete", table, where })),
    { op: "delete", table: "Availability_Zone", where: [["_uuid", "==", ["uuid", uuid ?? ""]]] },
  ]);
  const names = ["", TERMINAL_ESCAPES, "x".repeat(1000)];
  await deployment.transact(
    "ic.nb",
    names.map((name) => ({ op: "delete", table: "Transit_Switch", where: [["name", "==", name]] })),
  );
  const [ports] = await deployment.transact("az1.nb", [
    { op: "select", table: "Logical_Switch_Port", where: [["name", "==", "ts1-bad"]], columns: ["_uuid"] },
  ]);
  const port = /"uuid","([-0-9a-f]+)"/.exec(JSON.stringify(ports))?.[1] ?? "";
  const mutations = [["options", "delete", ovsdbSet("ic-route-denylist")]];
  await deployment.transact("az1.nb", [
    { op: "mutate", table: "NB_Global", where: [], mutations },
    { op: "delete", table: "Logical_Router", where: [["name", "==", `bad${TERMINAL_ESCAPES}`]] },
    {
      op: "mutate",
      table: "Logical_Switch",
      where: [["name", "==", "ts1"]],
      mutations: [["ports", "delete", ovsdbSet(["uuid", port])]],
    },
  ]);
}

/** Asserts that az1 advertises a new route and az2 learns it. */
async function expectStillReconciles(): Promise<void> {
  const prefix = "172.27.1.0/24";
  testbed.model.zone("az1").routes.add(prefix);
  testbed.model.mutate(() => 0.01);
  const rows = [{ ip_prefix: prefix }];
  const where = [["ip_prefix", "==", prefix]];
  const wait = {
    op: "wait",
    where,
    columns: ["ip_prefix"],
    until: "==",
    rows,
    timeout: CONVERGENCE_TIMEOUT_MS,
  };
  await testbed.deployment.transact("ic.sb", [{ ...wait, table: "Route" }]);
  await testbed.deployment.transact("az2.nb", [{ ...wait, table: "Logical_Router_Static_Route" }]);
}

it("skips and reports malformed rows, and keeps reconciling the others", {
  timeout: 10 * CONVERGENCE_TIMEOUT_MS,
}, async () => {
  await testbed.injectFault("absurd rows", 1, async () => {
    await fillIcDatabases(testbed.deployment);
    await fillZone(testbed.deployment);
    await expectStillReconciles();
    for (const args of [["--dry-run"], ["--dry-run", "--json"]]) {
      const output = await runSyncOnTerminal(args);
      expect(output).not.toMatch(/[^\n\P{Cc}]|\u202e/u);
      expect(output).toContain("1.2.3.4/33");
    }
    await removeMalformedRows(testbed.deployment);
  });
  for (const instance of testbed.instances.values()) expect(instance).toMatchObject({ running: true });
  const printed = readFileSync(join(directory, "az1"), "utf8");
  expect(printed).not.toMatch(/[^\n\P{Cc}]|\u202e/u);
  // Match any UUID. The controller reports only a limited number of rows, and the UUIDs determine which rows
  // are reported.
  expect(printed).toMatch(/Logical_Router_Static_Route [-0-9a-f]{36} of router bad\\x1b.*: invalid prefix "/);
  expect(printed).toMatch(/IC-SB Route .* via 169\.254\.100\.9 on ts1 is not learned: invalid-prefix/);
  // Only the first few invalid list entries are reported.
  const named = printed.matchAll(/ic-route-denylist: ignoring invalid prefix "(\S+)"/g);
  expect(new Set([...named].map(([, entry]) => entry))).toEqual(
    new Set(["1.2.0.4/33", "1.2.1.4/33", "1.2.2.4/33"]),
  );
  const lines = printed.split("\n");
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(4000);
  expect(lines.length).toBeLessThan(200);
});

/**
 * Runs a command on a terminal. The command connects directly to the databases, because the test proxies
 * parse the malformed rows so slowly that a dry run would time out.
 */
function runSyncOnTerminal(args: readonly string[]): Promise<string> {
  const { deployment } = testbed;
  const remotes = {
    nb: deployment.remote("az1.nb"),
    sb: deployment.remote("az1.sb"),
    icNb: deployment.remote("ic.nb"),
    icSb: deployment.remote("ic.sb"),
  };
  const env = { ...toDatabaseEnv(remotes), TERM: "xterm", NO_COLOR: "1" };
  const line = `${programShellCommand("ovn-ic")} sync --timeout=${CONVERGENCE_TIMEOUT_MS / 1000} ${args.join(" ")}`;
  return runOnTerminal(line, env, 2 * CONVERGENCE_TIMEOUT_MS);
}
