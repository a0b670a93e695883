import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { programCommand, programShellCommand } from "#test/harness/programs/built-programs";
import { OVN_ICCTL_COMMAND, runIcctl, runProgram } from "#test/harness/programs/ic-daemon";

// The standalone executable re-executes itself for long-running commands. Inherited file descriptors must
// stay open when that happens.
test("a file argument can be a process substitution", () => {
  const line = `${programShellCommand("ovn-ic")} status --watch --config <(echo "no-such-key = 1")`;
  const { stderr } = spawnSync("bash", ["-c", line], { encoding: "utf8" });
  expect(stderr).toMatch(/^ovn-icctl status: \/dev\/fd\/\d+: unknown key "no-such-key"/);
});

test.each([
  [["snapshot", "save"], "missing required argument 'FILE'"],
  [["route", "explain"], "missing required argument 'PREFIX|IP'"],
  [["ipam", "list", "--jsn"], "unknown option '--jsn'\n(Did you mean --json?)"],
])("reports an invalid subcommand with a help hint: %j", async (words, problem) => {
  const name = `ovn-icctl ${words.slice(0, 2).join(" ")}`;
  const [file, ...prefix] = programCommand("ovn-ic");
  expect(spawnSync(file, [...prefix, ...words], { encoding: "utf8" })).toMatchObject({
    stdout: "",
    stderr: `${name}: ${problem}\nhint: run \`${name} --help\` for usage\n`,
    status: 1,
    signal: null,
  });
});

test.each([
  ["attach lr1 ts1 --yes --tag --dry-run", "option '--tag' requires a value"],
  ["az drain az1 --allow --dry-run", "option '--allow' requires a value"],
  ["sync -vC --dry-run", "option '--ca-cert' requires a value"],
  ["nbctl -C --dry-run ts-del ts1", "option '--ca-cert' requires a value"],
  ["nbctl --db= ts-list", "the value of option '--db' is empty"],
  ["status --config=", "the value of option '--config' is empty"],
  ["status --ic-nb-db ", "the value of option '--ic-nb-db' is empty"],
  ["status --config=--file", "--file: could not be read"],
])("%j exits with 1 and reports: %s", async (line, message) => {
  expect(await runIcctl(line.split(" "))).toEqual({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});

test.each([
  ["ts-add ts1", "`ovn-icctl nbctl ts-add`"],
  ["show", "`ovn-icctl snapshot show` or `ovn-icctl nbctl show` or `ovn-icctl sbctl show`"],
  ["drain az1", "`ovn-icctl az drain` or `ovn-icctl gateway drain`"],
  ["az status", "`ovn-icctl status` or `ovn-icctl rbac status`"],
])("the unknown command %j points to %s", async (line, commands) => {
  expect(await runIcctl(line.split(" "))).toEqual({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining(`\nhint: did you mean ${commands}?\n`),
  });
});

test("an unknown command below az does not point to a database command", async () => {
  const { status, stderr } = await runIcctl(["az", "destroy", "az1"]);
  expect([status, stderr]).toEqual([1, expect.not.stringContaining("bctl")]);
});

test.each([
  ["status az1", "status [options]", "--zone"],
  ["doctor IC0412", "doctor [options]", "--explain"],
  ["gateway drain gw1 az1", "gateway drain [options] <", "--timeout"],
])("%j reports the usage line and the options that take a value", async (line, usage, option) => {
  const { status, stdout, stderr } = await runIcctl([...line.split(" "), "--json"]);
  const { hints } = JSON.parse(stdout).error;
  expect(status).toBe(1);
  expect(hints[0]).toContain(`ovn-icctl ${usage}`);
  expect(hints[1]).toContain(option);
  expect(hints[1]).not.toContain("--json");
  for (const hint of hints) expect(stderr).toContain(`hint: ${hint}\n`);
});

test("an empty variable for a remote is named in the error", async () => {
  const env = { ...process.env, OVN_IC_CONFIG: "/dev/null", OVN_IC_NB_DB: "" };
  for (const command of [[...OVN_ICCTL_COMMAND, "status"], programCommand("ovn-ic")])
    expect(await runProgram(command, env)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("$OVN_IC_NB_DB is empty"),
    });
});
