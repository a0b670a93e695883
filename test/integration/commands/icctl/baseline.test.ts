// `status` and `doctor` with --baseline.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

/** Starts two zones with lr1 on ts1, and an unused ts2, and saves them as the baseline. */
async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  const directory = createTempDirectory();
  const baseline = join(directory, "yesterday.snap");
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  await run(`snapshot save ${baseline}`);
  const compare = (line: string) => run(`${line} --baseline ${baseline}`);
  const compareInAz1 = (line: string) => {
    const { nb, sb } = sandbox.azs.get("az1") ?? {};
    const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
    return runProgram([...OVN_ICCTL_COMMAND, ...line.split(" "), "--baseline", baseline], env);
  };
  return { ...zones, directory, baseline, run, compare, compareInAz1 };
}

const LOST = { status: 2, stdout: expect.stringContaining("2 paths lost since the baseline") };

test("a new filter is an error in every mode until it is muted", async () => {
  const { nbctl, settled, directory, baseline, run, compare, compareInAz1 } = await startDeployment();
  expect.soft(await compare("status")).toMatchObject({ status: 0 });
  expect
    .soft(await compareInAz1("status"))
    .toMatchObject({ status: 0, stdout: expect.stringMatching(/^az1 is healthy/) });

  await nbctl("az1", "set", "Logical_Router", "lr1", "options:ic-route-deny-learn=10.0.2.0/24");
  await settled();
  const today = join(directory, "today.snap");
  await run(`snapshot save ${today}`);
  expect.soft(await run("status")).toMatchObject({ status: 0 });
  for (const line of ["status", "status --router az2/lr1"])
    expect
      .soft(await compare(line), line)
      .toMatchObject({ status: 2, stdout: expect.stringMatching(/blocked by.*the change was a mistake/s) });
  for (const line of ["doctor --switch ts1", `doctor --from ${today}`])
    expect.soft(await compare(line), line).toMatchObject(LOST);
  expect.soft(await compareInAz1("doctor")).toMatchObject(LOST);
  expect.soft(await compare("status --switch ts2")).toMatchObject({ status: 0 });
  expect.soft((await compare("status")).stdout).toContain(`ovn-icctl doctor --baseline=${baseline}`);

  const id = "IC0655:az1/lr1/ic-route-deny-learn=10.0.2.0/24";
  expect.soft(parseJsonOutput((await compare("doctor --check path-lost --json")).stdout)).toMatchObject({
    findings: [{ id, zone: "az1", severity: "error", paths: { count: 2, transits: ["ts1"] } }],
  });
  expect(await compare(`doctor mute ${id}`)).toMatchObject({ status: 0 });
  expect.soft((await compare("status")).stdout).toContain("Paths between zones: 2 blocked");
  for (const line of ["status", "doctor --switch ts1"])
    expect.soft(await compare(line), line).toMatchObject({ status: 0 });
  expect.soft((await run("doctor")).stdout).toContain(`${id} is muted for --baseline and the monitor.`);
});

test("a deleted switch port is one error for both routers, and the last detached router fails its zone", async () => {
  const { nbctl, settled, compare } = await startDeployment();
  await nbctl("az1", "lsp-del", "ts1-az1");
  await settled();
  for (const selection of ["--switch ts1", "--router az1/lr1", "--router az2/lr1"])
    expect.soft(await compare(`doctor --check path-lost ${selection}`), selection).toMatchObject(LOST);
  expect
    .soft((await compare("doctor")).stdout)
    .toMatch(/\b1 error\b.*Logical_Switch_Port ts1-az1 was removed/s);

  await nbctl("az1", "lrp-del", "lr1-ts1");
  await settled();
  expect(await compare("status")).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^az1 has failed; 2 paths are broken/),
  });
  expect(await compare("status --switch ts1")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("2 removed"),
  });
});

test("paths whose routes are no longer exchanged have one count and one state in all outputs", async () => {
  const { nbctl, settled, run, compare } = await startDeployment();
  await nbctl("az1", "remove", "NB_Global", ".", "options", "ic-route-adv", "ic-route-learn");
  await settled();
  const { stdout } = await compare("status");
  expect(stdout).toMatch(/^az1 has failed; 2 paths are broken\./);
  expect(stdout).toContain("Paths between zones: 2 broken;");
  expect(stdout).toContain("Paths that worked earlier: 2 broken (2 closed, 0 removed)");
  expect((await compare("doctor")).stdout).toMatch(/^az1 has failed; 2 paths are broken\./);
  for (const command of ["status", "doctor"])
    expect(parseJsonOutput((await compare(`${command} --json`)).stdout)).toMatchObject({
      state: "failed",
      paths: { broken: 2, "not-connected": 0 },
    });
  const [status, topology] = [await run("status --json"), await run("topology --json")];
  expect(status.stdout).toContain('"northd":{"state":"not-tested"');
  for (const result of [status, topology])
    expect(parseJsonOutput(result.stdout)).toMatchObject({ state: "failed" });
  expect(parseJsonOutput(topology.stdout)).not.toHaveProperty("zones.0.verdict");
});

test("a policy for one port is a note that doctor shows by default, and that both commands count", async () => {
  const { nbctl, settled, compare } = await startDeployment();
  await nbctl("az1", "lr-policy-add", "lr1", "9", "tcp.dst == 23", "drop");
  await settled();
  const counts = "Paths that worked earlier: 0 broken, 0 unknown, 2 narrowed, 0 retired.";
  const [status, doctor] = [await compare("status"), await compare("doctor")];
  for (const result of [status, doctor])
    expect(result).toMatchObject({ status: 0, stdout: expect.stringContaining(counts) });
  expect(doctor.stdout).toMatch(/^Traffic may have been lost.*tcp.dst == 23" was added/s);
  expect((await compare("doctor --skip path-lost")).stdout).not.toContain("No errors or warnings");
  expect(parseJsonOutput((await compare("status --json")).stdout)).toMatchObject({ losses: { narrowed: 2 } });
});

test("the printed undo restores values with special characters, and keeps a later change", async () => {
  const { sandbox, nbctl, settled, baseline, run, compare } = await startDeployment();
  const port = ["Logical_Router_Port", "lr1-ts1"];
  const texts = ["", "--", "true", "a=b:c, [d] {e}", `it's "$HOME" \\ é\n\t`].map((text) =>
    JSON.stringify(text),
  );
  const readPort = () => nbctl("az1", "get", ...port, "options", "enabled");
  await nbctl("az1", "set", ...port, ...texts.map((text) => `options:${text}=${text}`), "options:later=1");
  const expected = await readPort();
  await nbctl("az1", "remove", ...port, "options", "later");
  await settled();
  await run(`snapshot save --overwrite ${baseline}`);
  await nbctl("az1", "set", ...port, 'options={"--new"=1}', "enabled=false");
  await settled();

  const { stdout } = await compare("doctor -v");
  expect(stdout).toContain("enabled unset -> false");
  const [, command = ""] = /# if the change was a mistake:\n(.*)/.exec(stdout) ?? [];
  await nbctl("az1", "set", ...port, "options:later=1");
  const env = { ...process.env, ...sandbox.env, OVN_NB_DB: sandbox.azs.get("az1")?.nb };
  expect(await runProgram(["sh", "-c", command], env)).toMatchObject({ status: 0, stderr: "" });
  expect(await readPort()).toEqual(expected);
});

test("a baseline that is missing, damaged or of another deployment gives exit status 1", async () => {
  const [{ run, directory }, other] = await Promise.all([startDeployment(), startDeployment()]);
  const [missing, damaged] = [join(directory, "missing.snap"), join(directory, "damaged.snap")];
  writeFileSync(damaged, "not a snapshot");
  for (const [command, file, text] of [
    ["status", missing, missing],
    ["doctor", damaged, damaged],
    ["status", other.baseline, "another deployment"],
  ] as const)
    expect
      .soft(await run(`${command} --baseline ${file}`))
      .toMatchObject({ status: 1, stdout: "", stderr: expect.stringContaining(text) });
});
