import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { waitUntil } from "#test/harness/wait";
import {
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  setGateway,
  startTwoSyncedZones,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

/**
 * Writes a config file that maps each zone label to the databases of a sandbox zone. Returns the `--config`
 * option that selects the file.
 */
function writeConfig(sandbox: Sandbox, zonesByLabel: Readonly<Record<string, string>>): string {
  const file = join(createTempDirectory(), "config.toml");
  const sections = Object.entries(zonesByLabel).map(([label, zone]) => {
    const { nb, sb } = sandbox.azs.get(zone) ?? {};
    return `[zones.${label}]\nnb = "${nb}"\nsb = "${sb}"\n`;
  });
  writeFileSync(file, sections.join(""));
  return `--config=${file}`;
}

/** Reserves one address for each owner, counting up from 169.254.100.11. */
function reserveAddresses(sandbox: Sandbox, ...owners: string[]): Promise<string> {
  const keys = owners.map((owner, i) => `external_ids:"ovn-ic-address:169.254.100.${11 + i}/24"=${owner}`);
  return sandbox.run("ovn-ic-nbctl", ["set", "Transit_Switch", "ts1", ...keys]);
}

async function listReservationOwners(sandbox: Sandbox): Promise<unknown[]> {
  const rows = await selectRows(sandbox, "ic.nb", "Transit_Switch", "external_ids");
  return rows.flatMap(([ids]) => Object.values(ids ?? {}));
}

const refusedWith = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });

test("draining, restoring and decommissioning a zone leaves no trace in other zones", async () => {
  const { sandbox, az2, nbctl } = await startTwoZones();
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  expect(await az("safe-to-remove", "az2")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("az1 has learned 1 route from az2"),
  });
  expect(await az("decommission", "az2", "--yes")).toMatchObject(
    refusedWith("az2: still in use: az1 has learned 1 route from az2"),
  );
  expect(await az("drain", "az2", "--yes")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/az1 loses 1 route via ts1.*Applied and verified/s),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect((await runOvnIc(sandbox, "route", "explain", "10.0.2.0/24")).stdout).toContain(
    "Next, in az2: ovn-icctl az undrain az2\n",
  );
  expect(await az("safe-to-remove", "az2")).toEqual({
    status: 0,
    stdout: "Nothing depends on az2.\n",
    stderr: "",
  });
  // The ports have no gateway chassis, so the restored paths are broken from the start.
  expect(await az("undrain", "az2", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/^(warning: az[12]: 1 path .* would be broken: .*\(IC0403\)\n){2}$/),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  await nbctl("az2", "remove", "NB_Global", ".", "options", "ic-route-adv");
  expect((await az("undrain", "az2", "--yes")).stderr).toContain("the zone will not advertise routes");
  expect(await az("decommission", "az2", "--yes")).toMatchObject(
    refusedWith("az2: its controller is running"),
  );
  await az2.close();
  await reserveAddresses(sandbox, "az2/lr1", "az20/lr1");
  const stderr =
    "warning: az2: the zone is still configured\n" +
    "    hint: after decommissioning, remove it from the config file or the --az option, and from any manifests\n";
  expect(await az("decommission", "az2", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining(stderr),
  });
  expect(await listReservationOwners(sandbox)).toEqual(["az20/lr1"]);
  expect(await sandbox.run("ovn-ic-sbctl", ["show"])).not.toContain("az2");
  const again = { status: 0, stdout: "No changes.\n" };
  expect(await az("decommission", "az2", "--yes")).toEqual({
    ...again,
    stderr: expect.stringContaining(stderr),
  });
  expect(await az("decommission", "az22", "--yes")).toEqual({
    ...again,
    stderr: 'warning: unknown zone "az22"\n    hint: did you mean "az2"?\n',
  });
});

test("safe-to-remove gives no verdict while ovn-northd is stopped in a zone that learned the routes", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await sandbox.processes.get("az1/northd")?.stop();
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-route-adv=false");
  await settled();
  expect(await runOvnIc(sandbox, "az", "safe-to-remove", "az2")).toMatchObject({
    status: 1,
    stdout:
      "Cannot confirm that az2 is unused (not checked: az1).\n  ovn-northd of zone az1 is stopped or paused\n",
  });
});

test("a zone whose processes are all down is decommissioned without --force", async () => {
  const { sandbox, az2 } = await startTwoZones();
  await az2.close();
  for (const name of ["northd", "nb", "sb"]) await sandbox.processes.get(`az2/${name}`)?.stop();
  expect(await runOvnIc(sandbox, "az", "safe-to-remove", "az2")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("Next: check the connection to az2;"),
  });
  expect(await runOvnIc(sandbox, "az", "decommission", "az2", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("warning: az2: the zone was not drained"),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
});

test("a zone is renamed without --force while its controller is stopped, and the result suggests adopt", async () => {
  const { sandbox, az2 } = await startTwoZones();
  await az2.close();
  expect(await runOvnIc(sandbox, "az", "rename", "az2", "rome", "--yes")).toMatchObject({
    status: 4,
    stderr: expect.stringContaining("ovn-icctl az adopt az2 rome"),
  });
});

test("a zone that runs from cron is renamed completely, and its next run advertises a new route", async () => {
  const sandbox = await startTwoSyncedZones();
  const runCronJob = (zone: string) =>
    runOvnIc(sandbox, "sync", `--zone=${zone}`, "--cron=60", writeConfig(sandbox, { [zone]: "az2" }));
  await runCronJob("az2");
  const renamed = await runOvnIc(sandbox, "az", "rename", "az2", "rome", "--yes");
  expect(renamed.status).toBe(0);
  expect(renamed.stdout + renamed.stderr).toContain("cron job");
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9"], "az2");
  expect(await runCronJob("rome")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "rome")).toHaveLength(2);
});

test("a zone is in use while another zone has a static route or policy with a next hop in it", async () => {
  const { sandbox, az2, nbctl, settled } = await startTwoZones();
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  await nbctl("az1", "lr-route-add", "lr1", "10.0.2.0/24", "169.254.100.2");
  await nbctl("az1", "lr-policy-add", "lr1", "10", "ip4.src == 10.0.1.7", "reroute", "169.254.100.2");
  await settled();
  // az2 learns its own network from az1, but its connected route takes precedence.
  expect(await runOvnIc(sandbox, "doctor", "--check=IC0619")).toMatchObject({ status: 0 });
  expect((await az("drain", "az2", "--dry-run")).stderr).toContain("a drain does not move all traffic");
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-route-adv=false");
  await settled();
  expect(await az("safe-to-remove", "az2")).toMatchObject({
    status: 2,
    stdout:
      "az2 is still in use:\n  az1 has static route 10.0.2.0/24 with a next hop in az2\n" +
      "  az1 has policy ip4.src == 10.0.1.7 with a next hop in az2\n",
  });
  await az2.close();
  const { status, stderr } = await az("decommission", "az2", "--yes");
  // The route and the policy have the same next hop, and therefore one finding.
  expect(stderr.match(/^error: .*/gm)).toEqual([
    expect.stringMatching(
      /az1: router lr1 routes 10.0.2.0.24 \(and 1 more network\) via 169.254.100.2 .*IC0620/,
    ),
  ]);
  expect(status).toBe(1);
});

test("drain, list and status report a drain that another client reverts", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await setGateway(sandbox, "az2", "gw2");
  await settled();
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  const getOption = () => nbctl("az2", "get", "NB_Global", ".", "options:ic-route-adv");
  const draining = az("drain", "az2", "--yes");
  await waitUntil(
    async () => (await listLearnedRoutes(sandbox, "az1")).length === 0,
    "the route is withdrawn",
  );
  await writeDatabase(SCHEMAS.nb, sandbox.azs.get("az2")?.nb ?? "", (txn) => {
    for (const { _uuid } of txn.rows("NB_Global"))
      txn.setKey("NB_Global", _uuid, "options", "ic-route-adv", "true");
  });
  expect(await draining).toMatchObject({
    status: 6,
    stderr: expect.stringContaining("another client reverted it:\n  az2: not drained"),
  });
  expect((await runOvnIc(sandbox, "status")).stdout).toContain("drain reverted");
  await nbctl("az2", "lr-add", "ovn-cluster");
  expect(await az("drain", "az2", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("warning: az2: kube-ovn rewrites ic-route-adv every second"),
  });
  expect(await getOption()).toBe('"false"\n');
  expect(parseJsonOutput((await runOvnIc(sandbox, "status", "--zone=az2", "--json")).stdout)).toMatchObject({
    zones: [{ mode: "drained" }],
  });
  expect(await az("undrain", "az2", "--yes")).toMatchObject({ status: 0 });
  expect(await getOption()).toBe('"true"\n');
});

test("no command writes to a zone whose configured name belongs to another zone", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const config = writeConfig(sandbox, { az1: "az2", az2: "az1" });
  const manifest = join(createTempDirectory(), "manifest.yaml");
  writeFileSync(manifest, 'version: 1\nzones:\n  az1:\n    options: {ic-route-learn: "false"}\n');
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-route-adv=false", "options:ovn-ic-drained=true");
  const readZones = () =>
    Promise.all(
      (["az1.nb", "az2.nb"] as const).flatMap((database) => [
        selectRows(sandbox, database, "NB_Global", "name,options"),
        selectRows(sandbox, database, "Logical_Router_Port", "name,options"),
      ]),
    );
  const before = await readZones();
  const forced = [
    ["az", "drain", "az1"],
    ["az", "undrain", "az2"],
    ["az", "rename", "az1", "rome"],
    ["apply", manifest],
    ["attach", "az1/lr1", "ts1", "--tag=red"],
    ["detach", "az1/lr1", "ts1"],
  ].map((args) => [...args, "--yes", "--force"]);
  for (const args of [...forced, ["sync", "--zone=az1"]])
    expect(await runOvnIc(sandbox, ...args, config), args.join(" ")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(
        /zone (az\d) is configured at \S+, but that database belongs to zone (?!\1)/,
      ),
    });
  expect(await readZones()).toEqual(before);
  expect((await runOvnIc(sandbox, "doctor", "--check=IC0214", config)).stdout).toContain("change az2 to az1");
});

test("a command exits if it fails while connecting", async () => {
  const { sandbox } = await startTwoZones();
  const environment = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: undefined };
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const args = ["az", "rename", "az2", "rome", "--dry-run", `--az=az1,nb=${nb},sb=${sb}`];
  expect(await runProgram([...OVN_IC_COMMAND, ...args], environment)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("zone az2 is a peer"),
  });
});

test("a renamed zone keeps its rows, and rename names the line of the config file to edit", async () => {
  const { sandbox, az2, nbctl } = await startTwoZones();
  const config = writeConfig(sandbox, { az1: "az1", az2: "az2" });
  const file = config.slice("--config=".length);
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args, "--yes", config);
  expect(await az("rename", "az2", "az1")).toMatchObject(refusedWith("zone name az1 is already in use"));
  expect(await az("rename", "az2", "")).toMatchObject(refusedWith("the new zone name must not be empty"));
  const edit = `change az2 to rome in the config file at ${file}:4\n`;
  const stderr = `warning: az2: write commands will refuse zone rome while it is configured under its old name\n    hint: ${edit}`;
  const reminder =
    "warning: az2: manifests that use the old name will no longer apply\n" +
    '    hint: change az2 to rome under "zones" in each manifest\n';
  await reserveAddresses(sandbox, "az2/lr1", "az20/lr1");
  expect(await az("rename", "az2", "rome")).toMatchObject({ status: 0, stderr: stderr + reminder });
  expect(await listReservationOwners(sandbox)).toEqual(["rome/lr1", "az20/lr1"]);
  // A run that is interrupted after its first transaction leaves the reservation under the old name.
  await reserveAddresses(sandbox, "az2/lr1");
  expect(await az("rename", "az2", "rome")).toMatchObject({ status: 0, stderr });
  expect(await listReservationOwners(sandbox)).toEqual(["rome/lr1", "az20/lr1"]);
  expect(await listAdvertisedRoutes(sandbox, "rome")).toHaveLength(1);
  expect(await az("rename", "az2", "rome")).toEqual({ status: 0, stdout: "No changes.\n", stderr });
  expect(await az("rename", "rome", "paris")).toMatchObject(refusedWith(edit));
  expect(await runOvnIc(sandbox, "wait", "--route=10.0.1.0/24@rome", config)).toMatchObject({ status: 0 });
  writeFileSync(file, readFileSync(file, "utf8").replace("zones.az2", "zones.rome"));
  // A completed rename looks like a misspelled name.
  expect(await az("rename", "az2", "rome")).toEqual({
    status: 0,
    stdout: "No changes.\n",
    stderr: expect.stringContaining('warning: unknown zone "az2"'),
  });

  expect(await az("adopt", "az1", "paris")).toMatchObject(refusedWith("az1: its controller is running"));
  await az2.close();
  const stolen = await az("adopt", "rome", "az1");
  expect(stolen).toMatchObject(refusedWith("rome: a configured zone still has this name in its NB"));
  expect(stolen.stderr).toContain("az1: already registered with gateway gw1 and port ts1-az1");
  await nbctl("az2", "set", "NB_Global", ".", "name=paris");
  // These schemas have no nb_ic_cfg, and no SB is configured for the old name.
  expect(await az("adopt", "rome", "paris")).toMatchObject(
    refusedWith("rome: cannot check whether its controller is running"),
  );
  expect(await az("adopt", "rome", "pariss")).toMatchObject(refusedWith("pariss: unknown zone"));
  expect(await az("adopt", "rome", "paris", "--force")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "paris")).toHaveLength(1);
  expect(await listReservationOwners(sandbox)).toEqual(["paris/lr1", "az20/lr1"]);
  expect(await az("adopt", "oslo", "paris")).toMatchObject(refusedWith('unknown zone "oslo"'));
  expect(await az("adopt", "rome", "london", "--force")).toMatchObject(
    refusedWith("neither zone rome nor zone london is registered"),
  );
});

test("adopt and decommission use IC-SB to detect the controller of an unconfigured zone", async () => {
  const { sandbox, az2, nbctl, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const config = writeConfig(sandbox, { az1: "az1" });
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args, config);
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-route-adv=false");
  await settled();
  for (const args of [
    ["decommission", "az2"],
    ["adopt", "az2", "az3"],
  ])
    expect(await az(...args, "--yes")).toMatchObject(refusedWith("az2: its controller is running"));
  await settled();
  await az2.close();
  const readSequenceNumber = () => selectRows(sandbox, "ic.nb", "IC_NB_Global", "nb_ic_cfg");
  const before = await readSequenceNumber();
  expect(await az("decommission", "az2", "--dry-run")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("its controller was not tested"),
  });
  expect(await readSequenceNumber()).toEqual(before);
  expect(await expireWaits(/^controller az2:/, () => az("decommission", "az2", "--yes"))).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("its controller is assumed to be stopped"),
  });
  expect(await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).toEqual([["az1"]]);
});

test("zone commands report unreachable databases without guessing their contents", async () => {
  const { sandbox } = await startTwoZones();
  const away = "--ic-sb-db=unix:/nonexistent";
  for (const args of [
    ["az", "safe-to-remove", "az1"],
    ["snapshot", "restore", "/dev/null"],
  ])
    expect(await runOvnIc(sandbox, ...args, away, "--timeout=1")).toMatchObject({ stdout: "", status: 1 });
  expect(await runOvnIc(sandbox, "export", "--ic-nb-db=unix:/nonexistent")).toEqual({
    stdout: "",
    stderr: "ovn-icctl export: cannot read IC-NB\nhint: run `ovn-icctl status` for details\n",
    status: 1,
  });
});
