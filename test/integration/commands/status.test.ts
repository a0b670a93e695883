// `ovn-ic status` against real servers.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

test("a new sandbox: nobody has registered, and what to do next is said", async () => {
  const sandbox = await startTestSandbox();
  const { stdout, stderr, status } = await runOvnIc(sandbox, "status");
  expect([stderr, status]).toEqual(["", 2]);
  expect(stdout).toContain("2 of 2 zones are not in order.\n");
  expect(stdout).toContain(
    "az1   FAILED  registered: no Availability_Zone of that name: no controller has run there\n",
  );
  expect(stdout).toContain("Next, in az1: ovn-ic doctor --join az1\n");
});

test("what can't be read is said, and never a verdict on a zone", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.processes.get("az2/sb")?.stop();
  const zone = await runOvnIc(sandbox, "status");
  expect(zone.status).toBe(2);
  expect(zone.stdout).toMatch(/^az2 +FAILED +databases: SB: .*$/m);
  await sandbox.processes.get("ic-sb")?.stop();
  const global = await runOvnIc(sandbox, "status", "--fail-on=never");
  expect(global.status).toBe(1);
  expect(global.stderr).toMatch(
    /^ovn-icctl status: .*ovn_ic_sb_db\.sock.*\novn-icctl status: cannot read the SB of zone az2: .*\n$/,
  );
  expect(global.stdout).not.toContain("gateways");
  expect(global.stdout).toContain("Next: see whether the servers run ");
  await sandbox.processes.get("ic-nb")?.stop();
  const { stdout } = await runOvnIc(sandbox, "status", "--fail-on=never");
  expect(stdout).toContain("Next: say where they are (OVN_IC_NB_DB and OVN_IC_SB_DB, or ");
  const file = join(createTempDirectory(), "away.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect((await runOvnIc(sandbox, "status", "--from", file)).stdout).not.toContain("Next:");
});

test("a zone that asks for no port is broken for neither status nor doctor", async () => {
  const ovnIc = programShellCommand("ovn-ic");
  const script = `${ovnIc} detach --yes az2/lr2 ts1 && ${ovnIc} status && ${ovnIc} doctor`;
  const { stdout, status } = await runProgram([
    ...OVN_IC_COMMAND,
    "sandbox",
    "--example",
    "--",
    "sh",
    "-c",
    script,
  ]);
  expect(stdout).toMatch(
    /^az2 +off +ports: no port on a transit switch or router, and none is asked for$[\s\S]*^Nothing wrong/m,
  );
  expect(status).toBe(0);
});

test("without a global database no zone is said to be in order", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.processes.get("ic-sb")?.stop();
  const { stdout, status } = await runOvnIc(sandbox, "status");
  expect(status).toBe(1);
  expect(stdout).toMatch(/^It can't be told: a global database could not be read\.\n/);
  expect(stdout).toMatch(/^Next: see whether the servers run /m);
});

test.each<[what: string, args: string[], said: RegExp]>([
  ["a zone that there isn't", ["status", "az9"], /unknown zone "az9"\nhint: did you mean "az1"/],
  ["a zone without databases", ["status", "--az", "az1"], /--az az1: missing databases; expected NAME,nb=/],
  ["a remote that is none", ["status", "--az", "az1,nb=nix"], /nix/],
  [
    "a config that there isn't",
    ["status", "--config", "/nonexistent.toml"],
    /nonexistent\.toml: could not be read/,
  ],
  ["an option that there isn't", ["status", "--nix"], /unknown option '--nix'/],
  [
    "a severity that there isn't",
    ["status", "--fail-on=nix"],
    /Allowed choices are info, warning, error, never/,
  ],
])("%s: an error, status 1", async (_, args, output) => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const result = await runOvnIc(sandbox, ...args);
  expect(result).toMatchObject({ status: 1, stdout: "" });
  expect(result.stderr).toMatch(output);
});

test.each<[what: string, text: string, said: string]>([
  ["TOML that is none", "[ic\n", ":1: "],
  [
    "a word that stands for nothing",
    '[ic]\nnorth = "tcp:1"\n',
    'unknown key "north" in [ic]; expected one of nb, sb, tls',
  ],
  ["a number for a text", "[zones.az1]\nnb = 3\n", "zones.az1.nb must be a non-empty string"],
  ["a text for a table", 'zones = "az1"\n', "zones must be a table"],
])("a config with %s: the file and what is wrong", async (_, text, output) => {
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
