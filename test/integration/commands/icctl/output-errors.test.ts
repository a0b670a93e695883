import { expect, test } from "vitest";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

test("every program exits 1 with one message if standard output cannot be written", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const env = { ...process.env, ...sandbox.env };
  for (const [program, words, reason] of [
    ["ovn-icctl", "export >/dev/full", "no space left on device"],
    ["ovn-icctl", "export 1</dev/null", "bad file descriptor"],
    ["ovn-icctl", "sync --dry-run --json >/dev/full", "no space left on device"],
    ["ovn-icctl", "status --help >/dev/full", "no space left on device"],
    ["ovn-ic", "--help >/dev/full", "no space left on device"],
    ["ovn-ic-nbctl", "ts-list >/dev/full", "no space left on device"],
    ["ovn-ic-sbctl", "--version >/dev/full", "no space left on device"],
  ] as const) {
    const { status, stderr } = await runProgram(
      ["sh", "-c", `${programShellCommand(program)} ${words}`],
      env,
    );
    expect([status, stderr], words).toEqual([1, `${program}: cannot write to standard output: ${reason}\n`]);
  }
});

test("a pipe without a reader is not an error", async () => {
  const script = `exec > >(:); wait $!; ${programShellCommand("ovn-icctl")} --help`;
  expect(await runProgram(["bash", "-c", script])).toMatchObject({ status: 0, stderr: "" });
});
