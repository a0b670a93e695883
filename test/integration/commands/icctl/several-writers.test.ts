/** Operators who each read only their own zone, and share the IC databases. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listStoredAssertions } from "#core/model/transit/assertions";
import type { Sandbox } from "#sandbox/index";
import { getRestrictedAccess } from "#sandbox/index";
import { formatTlsArgs } from "#sandbox/rbac";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { selectRows, setGateway, startTwoZones } from "#test/harness/zones/zones";

const SUCCESS = { status: 0 };
const outcome = (status: number, text: string) => ({ status, stderr: expect.stringContaining(text) });

/** @param access further arguments, such as the zone's credentials */
function createOperator(sandbox: Sandbox, zone: string, access: readonly string[] = []) {
  const { nb, sb } = sandbox.azs.get(zone) ?? {};
  const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
  const run = (...args: string[]) => runProgram([...OVN_ICCTL_COMMAND, ...args, "--yes", ...access], env);
  const apply = (manifest: object, ...args: string[]) => {
    const file = join(createTempDirectory(), "manifest.json");
    writeFileSync(file, JSON.stringify({ version: 1, ...manifest }));
    return run("apply", file, ...args);
  };
  return { run, apply };
}

const attach = (zone: string, router: string, networks?: string[]) => ({
  zones: { [zone]: { routers: { [router]: { transit_switches: { ts1: { networks } } } } } },
});
const isolate = (from: string, to: string) => ({ from: `${from}/a`, to: `${to}/b`, expect: "unreachable" });
const declare = (...assertions: object[]) => ({ transit_switches: { hub: { shared: true, assertions } } });

/** Lists the assertions on the switch `hub` as `FROM>TO`. */
async function listAssertions(sandbox: Sandbox): Promise<string[]> {
  const query = { op: "select", table: "Transit_Switch", where: [["name", "==", "hub"]] };
  const reply = await sandbox.run("ovsdb-client", [
    "query",
    sandbox.icNb,
    JSON.stringify(["OVN_IC_Northbound", query]),
  ]);
  return listStoredAssertions(new Map(JSON.parse(reply)[0].rows[0]?.external_ids[1]))
    .flatMap(({ assertions }) => assertions.map(({ from, to }) => `${from.slice(0, 3)}>${to.slice(0, 3)}`))
    .sort();
}

test("a zone that leaves a shared manifest keeps the assertions between other zones, and their switch", async () => {
  const { sandbox } = await startTwoZones();
  const [az1, az2] = [createOperator(sandbox, "az1"), createOperator(sandbox, "az2")];
  const name = "shared";
  const all = declare(isolate("az2", "az3"), isolate("az3", "az1"), isolate("az8", "az9"));
  expect(await az1.apply({ name, ...all })).toMatchObject(SUCCESS);
  expect(await az1.apply({ name }, "--prune", "--zone=az1")).toMatchObject(SUCCESS);
  expect(await listAssertions(sandbox)).toEqual(["az2>az3", "az8>az9"]);
  expect(await az1.apply({ name }, "--prune")).toMatchObject(SUCCESS);
  expect(await listAssertions(sandbox)).toEqual(["az2>az3"]);
  expect(await az2.apply({ name }, "--prune", "--zone=az2")).toMatchObject(SUCCESS);
  expect(await selectRows(sandbox, "ic.nb", "Transit_Switch", "name")).toEqual([["ts1"]]);
});

test("an unnamed manifest removes only the assertions that its zone has declared", async () => {
  const { sandbox } = await startTwoZones();
  const [az1, az2] = [createOperator(sandbox, "az1"), createOperator(sandbox, "az2")];
  const first = declare(isolate("az2", "az1"));
  expect(await az1.apply(first)).toMatchObject(SUCCESS);
  expect(await az2.apply(declare(isolate("az1", "az2")))).toMatchObject(SUCCESS);
  expect(await listAssertions(sandbox)).toEqual(["az1>az2", "az2>az1"]);
  expect(await az1.apply(first, "--dry-run")).toMatchObject(SUCCESS);
  expect(await az2.apply({}, "--prune")).toMatchObject(SUCCESS);
  expect(await listAssertions(sandbox)).toEqual(["az2>az1"]);
  expect(await az1.apply(declare())).toMatchObject(SUCCESS);
  expect(await listAssertions(sandbox)).toEqual([]);
});

test("apply reserves an explicit address, moves the reservation with the port, and refuses a reserved address", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  for (const zone of ["az1", "az2"]) await nbctl(zone, "lr-add", "lr2");
  const [az1, az2] = [createOperator(sandbox, "az1"), createOperator(sandbox, "az2")];
  for (const address of ["169.254.100.3/24", "169.254.100.4/24"]) {
    expect(await az1.apply(attach("az1", "lr2", [address]))).toMatchObject(SUCCESS);
    const ids = await sandbox.run("ovn-ic-nbctl", ["get", "Transit_Switch", "ts1", "external_ids"]);
    expect(ids).toBe(`{"ovn-ic-address:${address}"="az1/lr2"}\n`);
  }
  expect(await az2.apply(attach("az2", "lr2", ["169.254.100.4/24"]))).toMatchObject(
    outcome(1, "already allocated to az1/lr2"),
  );
});

test("with RBAC, a zone's certificate attaches a router only with a free, explicit or reserved address", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones({}, { rbac: true });
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  for (const router of ["lr2", "lr3", "lr4"]) await nbctl("az2", "lr-add", router);
  await settled();
  const { icNb, icSb, tls } = getRestrictedAccess(sandbox.layout, "az2");
  const az2 = createOperator(sandbox, "az2", [
    `--ic-nb-db=${icNb}`,
    `--ic-sb-db=${icSb}`,
    ...formatTlsArgs(tls),
  ]);
  const writers = {
    lr2: (...networks: string[]) =>
      az2.run("attach", "az2/lr2", "ts1", ...networks.map((network) => `--address=${network}`)),
    lr3: (...networks: string[]) =>
      az2.apply(attach("az2", "lr3", networks.length > 0 ? networks : undefined)),
  };
  expect((await runOvnIc(sandbox, "ipam", "next", "ts1", "--owner=az2/lr4")).stdout).toContain(
    "169.254.100.3/24",
  );
  for (const [router, write] of Object.entries(writers)) {
    expect(await write()).toMatchObject(outcome(1, `cannot allocate an address for az2/${router} on ts1`));
    expect(await write("169.254.100.1/24")).toMatchObject(outcome(1, "IC0408"));
    expect(await write("169.254.100.3/24")).toMatchObject(outcome(1, "already allocated to az2/lr4"));
    const address = `169.254.100.1${router.at(-1)}/24`;
    expect(await write(address)).toMatchObject(outcome(0, `warning: ${address} on ts1 is not reserved`));
    expect((await selectRows(sandbox, "ic.sb", "Port_Binding", "address")).join()).toContain(address);
    expect(await write(address)).toMatchObject({ status: 0, stdout: expect.stringContaining("No changes.") });
  }
  expect(await az2.run("detach", "az2/lr2", "ts1")).toMatchObject(SUCCESS);
  const lr4 = { name: "lr4", ...attach("az2", "lr4") };
  expect(await az2.apply(lr4)).toMatchObject({ status: 0, stderr: expect.not.stringContaining("reserved") });
  expect(await az2.apply({ name: "lr4" }, "--prune")).toMatchObject(
    outcome(0, "169.254.100.3/24 on ts1 stays reserved"),
  );
  expect(await az2.run("attach", "az2/lr4", "ts1")).toMatchObject({ status: 0 });
  expect(await az2.run("detach", "az2/lr4", "ts1")).toMatchObject(
    outcome(0, "169.254.100.3/24 on ts1 stays reserved"),
  );
});
