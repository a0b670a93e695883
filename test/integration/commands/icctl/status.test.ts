import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startExampleSandbox } from "#test/harness/icctl/example-sandbox";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_IC_COMMAND,
  runOvnIc,
  runProgram,
  runSuccessfully,
} from "#test/harness/programs/ic-daemon";
import { shareSandbox } from "#test/harness/zones/shared-sandbox";
import {
  setGateway,
  startTestSandbox,
  startTwoSyncedZones,
  startTwoZones,
  syncOnce,
} from "#test/harness/zones/zones";

test("status of a new sandbox shows no registered zones and the next step", async () => {
  const sandbox = await startTestSandbox();
  const { stdout, stderr, status } = await runOvnIc(sandbox, "status");
  expect([stderr, status]).toEqual(["", 2]);
  expect(stdout).toContain("Both zones have failed.\n");
  expect(stdout).toContain(
    "az1   FAILED  zone az1 is not registered in IC-SB: its controller (ovn-ic) has not run\n",
  );
  expect(stdout).toContain("Next, for az1 (IC0204):\n");
});

test("status without IC remotes names the config file as the first step", async () => {
  const home = createTempDirectory();
  const env = { PATH: process.env["PATH"], XDG_CONFIG_HOME: home, OVN_RUNDIR: home, OVN_SYSCONFDIR: home };
  const run = async (...args: string[]) =>
    (await runProgram([...OVN_IC_COMMAND, "status", ...args], env)).stdout;
  expect(await run()).toContain("\nNext: list the databases in the config file /etc/ovn/ovn-ic.toml");
  const file = join(home, "empty.toml");
  writeFileSync(file, "");
  expect(await run("--config", file)).toContain("\nNext: set nb and sb in the [ic] table of the config file");
});

test("status reports an unreadable database and gives no verdict on its zone", async () => {
  const sandbox = await startTwoSyncedZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  for (const zone of ["az1", "az2", "az1"]) await syncOnce(sandbox, zone);
  const directory = createTempDirectory();
  const [before, after] = [join(directory, "before.snap"), join(directory, "after.snap")];
  await runOvnIc(sandbox, "snapshot", "save", before);
  await sandbox.processes.get("az2/sb")?.stop();
  await runOvnIc(sandbox, "snapshot", "save", after);
  const zone = await runOvnIc(sandbox, "status", "--zone=az2");
  expect(zone.status).toBe(1);
  expect(zone.stdout).toMatch(
    /^Zone az2 could not be fully checked; 2 paths are unknown\.$[\s\S]*^az2 +databases +unknown +SB: .*$/m,
  );
  for (const line of [
    "status",
    "doctor",
    "reachability",
    "topology",
    "route list",
    "gateway list",
    "az safe-to-remove az2",
    `snapshot diff ${before}`,
    `snapshot show ${after}`,
  ]) {
    const { stdout } = await runOvnIc(sandbox, ...line.split(" "), "--json");
    expect(parseJsonOutput(stdout), line).toMatchObject({ unavailable: [{ zone: "az2", database: "sb" }] });
  }
  expect(await runOvnIc(sandbox, "doctor", "--zone=az1", "--fail-on=never")).toMatchObject({
    status: 0,
    stderr: "",
  });
  const { stdout: findings } = await runOvnIc(sandbox, "doctor", "--check=gateways");
  expect(findings).toMatch(/^Next: check that the database servers are running$/m);
  await sandbox.processes.get("ic-sb")?.stop();
  const global = await runOvnIc(sandbox, "status", "--fail-on=never");
  expect(global.status).toBe(1);
  expect(global.stderr).toMatch(
    /^ovn-icctl status: .*ovn_ic_sb_db\.sock.*\novn-icctl status: cannot read the SB of zone az2: .*\n$/,
  );
  expect(global.stdout).not.toMatch(/gateways(?! cannot fail over)/);
  expect(global.stdout).toContain("Then: check that the database servers are running");
  await sandbox.processes.get("ic-nb")?.stop();
  const { stdout } = await runOvnIc(sandbox, "status", "--fail-on=never");
  expect(stdout).toContain(
    `Next: check the remotes:\n  IC-NB: ${sandbox.icNb}, from ${sandbox.env.OVN_IC_CONFIG}\n  IC-SB: `,
  );
  const file = join(directory, "away.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect((await runOvnIc(sandbox, "status", "--from", file)).stdout).not.toContain("Next:");
});

test("status and doctor with --zone fail for a fault of another zone only if it breaks the zone's paths", async () => {
  const { sandbox, az2, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  await az2.close();
  const run = async (...args: string[]) => {
    const { status, stdout } = await runOvnIc(sandbox, ...args, "--json");
    return [status, parseJsonOutput(stdout)];
  };
  expect(await run("status", "--zone=az2")).toMatchObject([2, { state: "failed" }]);
  expect(await run("status", "--zone=az1")).toMatchObject([0, { state: "healthy" }]);
  expect(await run("doctor", "--zone=az2")).toMatchObject([2, { severity: "error" }]);
  expect(await run("doctor", "--zone=az1", "--check=zones")).toMatchObject([0, { severity: null }]);

  await nbctl("az2", "--wait=sb", "lrp-set-enabled", "lr1-ts1", "disabled");
  expect(await run("status", "--zone=az1")).toMatchObject([2, { state: "affected" }]);
  expect(await run("doctor", "--zone=az1")).toMatchObject([2, { severity: "error" }]);
  const { status, stdout } = await runOvnIc(sandbox, "status", "--zone=az1");
  expect(stdout).toMatch(/^2 paths are broken; zone az1 is affected\.\n/);
  expect(status).toBe(2);
  expect(stdout).toContain("Paths are broken by a fault in az2; see ovn-icctl doctor.\n");
  for (const command of ["status", "doctor"])
    expect((await runOvnIc(sandbox, command, "--zone=az1")).stdout).toContain(
      "Paths between all zones: 2 broken",
    );
});

test("status does not count the pending changes of a stopped controller as other findings", async () => {
  const { sandbox, az2, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  await az2.close();
  await nbctl("az2", "--wait=sb", "add", "Logical_Router_Port", "lr1-ts1", "networks", '"fd00::2/64"');
  expect((await runOvnIc(sandbox, "doctor", "-v")).stdout).toMatch(/^warning /m);
  expect((await runOvnIc(sandbox, "doctor")).stdout).not.toMatch(/^warning /m);
  expect((await runOvnIc(sandbox, "status")).stdout).not.toContain("Other findings:");
});

/** Runs `ovn-icctl` commands in a new example sandbox, and returns their output. Each command must succeed. */
async function runInExample(...lines: string[]): Promise<string> {
  const env = await startExampleSandbox();
  let stdout = "";
  for (const line of lines) stdout += await runSuccessfully([...OVN_IC_COMMAND, ...line.split(" ")], env);
  return stdout;
}

test("a fresh deployment gets no note and no next step", async () => {
  const stdout = await runInExample("status", "route list", "doctor");
  expect(stdout).toMatch(/^Both zones are healthy\.$/m);
  expect(stdout).toMatch(
    /\nNo errors or warnings\.\n\nPaths between zones: 2 reachable\.\nNot tested: 4 components, the underlay \(use -v\)\.\n$/,
  );
  expect(stdout).not.toContain("Next");
});

test.each(["kube-ovn", "incus", "neutron"] as const)(
  "status reports the %s example as healthy",
  async (platform) => {
    const { stdout } = await runProgram([...OVN_IC_COMMAND, "status"], await startExampleSandbox(platform));
    expect(stdout).toMatch(/^Both zones are healthy\.$/m);
  },
);

test("status and doctor accept a zone without transit ports", async () => {
  const stdout = await runInExample("detach --yes az2/lr2 ts1", "status", "doctor");
  expect(stdout).toMatch(
    /^1 zone is healthy; az2 is not attached to a transit switch\.$[\s\S]*^No errors or warnings/m,
  );
});

test("no zone is reported healthy while an IC database is unreachable", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await sandbox.processes.get("ic-sb")?.stop();
  const { stdout, status } = await runOvnIc(sandbox, "status");
  expect(status).toBe(1);
  expect(stdout).toMatch(/^Status unknown: cannot read one of the IC databases\.\n/);
  expect(stdout).toContain("While IC-SB is down, changes do not propagate, and gateways cannot fail over.");
  expect(stdout).toMatch(/^Then: check that the database servers are running/m);
});

test.for(["status", "doctor"])(
  "%s warns against starting IC servers that have lost their files",
  async (command) => {
    const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
    for (const server of ["ic-nb", "ic-sb"]) {
      await sandbox.processes.get(server)?.stop();
      const { stdout } = await runOvnIc(sandbox, command);
      expect(stdout).toContain(
        'files are lost, do not start the servers; follow "Restoring the IC databases"',
      );
      expect(stdout).not.toMatch(/ovn-ctl(?!.*restart_northd)/);
    }
  },
);

const getEmptyZone = shareSandbox({ azs: ["az1"], northd: false });

test.each<[what: string, args: string[], said: RegExp]>([
  ["an unknown zone", ["status", "--zone=az9"], /unknown zone "az9"\nhint: did you mean "az1"/],
  ["an unknown zone for reachability", ["reachability", "--zone=az9"], /unknown zone "az9"/],
  ["doctor --fix for one zone", ["doctor", "--fix", "--zone=az1"], /cannot be used with/],
  ["a mute for one zone", ["doctor", "mute", "IC0204", "--zone=az1"], /unknown option '--zone'/],
  ["a zone in --from", ["route", "explain", "10.0.1.0/24", "--from=az1"], /\nhint: .* use --source az1\n/],
  ["a zone without databases", ["status", "--az", "az1"], /--az az1: missing databases; expected NAME,nb=/],
  ["an invalid remote", ["status", "--az", "az1,nb=nix"], /nix/],
  [
    "a missing config file",
    ["status", "--config", "/nonexistent.toml"],
    /nonexistent\.toml: could not be read/,
  ],
  ["an unknown option", ["status", "--nix"], /unknown option '--nix'/],
  ["an unknown severity", ["status", "--fail-on=nix"], /Allowed choices are note, warning, error, never/],
])("%s: exits 1 with an error", async (_, args, output) => {
  const sandbox = await getEmptyZone();
  const result = await runOvnIc(sandbox, ...args);
  expect(result).toMatchObject({ status: 1, stdout: "" });
  expect(result.stderr).toMatch(output);
});

test.each<[what: string, text: string, said: string]>([
  ["invalid TOML", "[ic\n", ":1: "],
  ["an unknown key", '[ic]\nnorth = "tcp:1"\n', 'unknown key "north" in [ic]; expected one of nb, sb, tls'],
  ["a number instead of a string", "[zones.az1]\nnb = 3\n", "zones.az1.nb must be a non-empty string"],
  ["a string instead of a table", 'zones = "az1"\n', "zones must be a table"],
])("a config with %s: reports the file and the finding", async (_, text, output) => {
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(file, text);
  const result = await runProgram([...OVN_IC_COMMAND, "status", "--config", file], {
    PATH: process.env["PATH"],
  });
  expect(result).toMatchObject({ status: 1, stdout: "" });
  expect(result.stderr).toMatch(/^ovn-icctl status: /);
  expect(result.stderr).toContain(file);
  expect(result.stderr).toContain(output);
});
