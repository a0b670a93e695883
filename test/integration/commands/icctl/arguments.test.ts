import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { programCommand, programShellCommand } from "#test/harness/programs/built-programs";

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
