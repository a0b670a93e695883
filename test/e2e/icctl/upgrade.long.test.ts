/** Upgrades OVN in two zones, one component at a time, while this project's controllers keep running. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import type { OvnInstallation, OvnSchemaFile } from "#sandbox/installation";
import { findInstallation, linkPrograms } from "#sandbox/installation";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { parseJsonOutput } from "#test/harness/json-output";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, hostAddress, networkCommands, twoZoneDeployment } from "#test/harness/packets/topology";
import { OVN_IC_COMMAND, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { detectVersion, ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { expectEventually, HOUR_MS } from "#test/harness/wait";

const ZONES = ["az1", "az2"];
/** The network in each zone that exists throughout the test. */
const PERMANENT_NETWORK = 1;
/** The network in each zone that is added and removed after every step. */
const TEMPORARY_NETWORK = 2;
/** The datapath keys of a Geneve zone: 24 bits, without the 2^16 keys of the transit switches. */
const MAX_LOCAL_DATAPATH_KEY = 2 ** 24 - 2 ** 16;

let oracle: PacketOracle;
let sandbox: Sandbox;

beforeAll(async () => {
  oracle = await PacketOracle.start("23.03.1", ZONES, { ovnIc: OVN_IC_COMMAND });
  sandbox = oracle.lab.sandbox;
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

test("two zones stay connected and healthy after each step from OVN 23.03 through 25.03 to the newest release", {
  timeout: HOUR_MS,
}, async () => {
  const temporaryHosts = [1, 2].map((n) => createHost(n, TEMPORARY_NETWORK, 2));
  await oracle.deploy(twoZoneDeployment([], temporaryHosts));
  await oracle.lab.stopControllers();
  for (const zone of ZONES) await sandbox.startController(zone, "builtin");
  await verifyDeployment("before the upgrade");

  for (const release of ["25.03.0", "experimental"] as const) {
    const installation = findInstallation(ensureOvnRoot(release));
    const version = detectVersion(release);
    replacePrograms(installation);
    await upgradeDatabase(installation, "ic-nb", sandbox.icNb, "ovn-ic-nb.ovsschema");
    await upgradeDatabase(installation, "ic-sb", sandbox.icSb, "ovn-ic-sb.ovsschema");
    await verifyDeployment(`with the IC databases on ${version}`);

    for (const { name, nb, sb } of sandbox.azs.values()) {
      for (const chassis of ["gw1", "gw2"])
        await oracle.getChassis(`${name}-${chassis}`).upgrade(installation);
      await verifyDeployment(`with the chassis of ${name} on ${version}`);

      const northd = getProcess(`${name}/northd`);
      await northd.stop();
      await upgradeDatabase(installation, `${name}/nb`, nb, "ovn-nb.ovsschema");
      await upgradeDatabase(installation, `${name}/sb`, sb, "ovn-sb.ovsschema");
      await northd.start();
      await verifyDeployment(`with all of ${name} on ${version}`);
      expect(await readNbOption(name, "northd_internal_version")).toContain(version);
      // From 25.03, ic-vxlan_mode on a transit switch can limit the zone to 1,023 keys, even if it is false.
      expect(Number(await readNbOption(name, "max_tunid")), `datapath keys of ${name} on ${version}`).toBe(
        MAX_LOCAL_DATAPATH_KEY,
      );
    }
  }
});

/** Replaces the sandbox's programs. As in a package upgrade, a process keeps its release until it restarts. */
function replacePrograms(installation: OvnInstallation): void {
  for (const directory of ["bin", "c-bin"]) rmSync(join(sandbox.dir, directory), { recursive: true });
  linkPrograms(installation, sandbox.dir);
}

/** Converts a database while its server is stopped, as ovn-ctl does with a standalone database. */
async function upgradeDatabase(
  { schemas }: OvnInstallation,
  serverName: string,
  remote: string,
  schema: OvnSchemaFile,
): Promise<void> {
  const server = getProcess(serverName);
  await server.stop();
  await sandbox.run("ovsdb-tool", ["convert", getDatabaseFile(remote), schemas.get(schema) ?? schema]);
  await server.start();
}

/** Checks that existing traffic passes, that changes reach the other zone, and that `status` reports no problem. */
async function verifyDeployment(stage: string): Promise<void> {
  try {
    await expectTraffic(PERMANENT_NETWORK);

    await oracle.lab.run([1, 2].flatMap((n) => networkCommands(n, TEMPORARY_NETWORK)));
    await waitForLearnedNetworks([PERMANENT_NETWORK, TEMPORARY_NETWORK]);
    await expectTraffic(TEMPORARY_NETWORK);

    await oracle.lab.run(
      [1, 2].flatMap((n) => [
        `az${n} lrp-del lr${n}-ls${n}-${TEMPORARY_NETWORK}`,
        `az${n} ls-del ls${n}-${TEMPORARY_NETWORK}`,
      ]),
    );
    await waitForLearnedNetworks([PERMANENT_NETWORK]);

    await expectHealthyStatus();
  } catch (cause) {
    throw new Error(`verification failed ${stage}`, { cause });
  }
}

/** Opens a TCP connection in each direction and IP family between the VMs in network `k` of the two zones. */
async function expectTraffic(k: number): Promise<void> {
  await oracle.waitForFlows(ZONES);
  for (const family of [4, 6] as const) {
    for (const n of [1, 2]) {
      const [from, to] = [`vm${n}-${k}`, hostAddress(family, getOtherZone(n), k, 10)];
      const { failedAt } = await oracle.send({ from, to, protocol: "tcp", port: 80 });
      expect(failedAt, `the lost packet from ${from} to ${to}`).toBeNull();
    }
  }
}

/** Waits until each zone has routes to exactly these networks of the other zone. */
async function waitForLearnedNetworks(networks: readonly number[]): Promise<void> {
  for (const n of [1, 2]) {
    const other = getOtherZone(n);
    const expected = networks.flatMap((k) => [
      `${hostAddress(4, other, k, 1)}/24`,
      `${hostAddress(6, other, k, 1)}/64`,
    ]);
    await expectEventually(async () => {
      const prefixes = await oracle.lab.query(`az${n} --columns=ip_prefix list Logical_Router_Static_Route`);
      return prefixes.match(/[\da-f.:]+\/\d+/g)?.sort();
    }, expected.sort());
  }
}

async function expectHealthyStatus(): Promise<void> {
  const command = [...OVN_ICCTL_COMMAND, "status", "--probe", "--json", "--fail-on=warning", "--timeout=60"];
  const { status, stdout, stderr } = await runProgram(command, { ...process.env, ...sandbox.env });
  expect(status, stdout + stderr).toBe(0);
  expect(parseJsonOutput(stdout)).toMatchObject({ zones: ZONES.map((zone) => ({ zone, state: "healthy" })) });
}

async function readNbOption(zone: string, key: string): Promise<string> {
  return (await oracle.lab.query(`${zone} get NB_Global . options:${key}`)).trim().replaceAll('"', "");
}

function getProcess(name: string): SandboxProcess {
  const found = sandbox.processes.get(name);
  if (found === undefined) throw new Error(`no process ${name}`);
  return found;
}

function getOtherZone(n: number): number {
  return n === 1 ? 2 : 1;
}
