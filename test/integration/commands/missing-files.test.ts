/** A missing file must cause a one-line error message that contains the file name exactly once. */
import { expect, test } from "vitest";
import type { BuiltProgram } from "#test/harness/programs/built-programs";
import { programCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";

const FILE = "/nonexistent/file";

type MissingFileCase = [program: BuiltProgram, begin: string, ...args: string[]];

test.each<MissingFileCase>([
  ["ovn-icctl", "ovn-icctl status", "status", `--from=${FILE}`],
  ["ovn-icctl", "ovn-icctl status", "status", `--config=${FILE}`],
  ["ovn-icctl", "ovn-icctl doctor", "doctor", `--from=${FILE}`],
  ["ovn-icctl", "ovn-icctl snapshot show", "snapshot", "show", FILE],
  ["ovn-icctl", "ovn-icctl snapshot diff", "snapshot", "diff", FILE],
  ["ovn-icctl", "ovn-icctl snapshot restore", "snapshot", "restore", FILE],
  ["ovn-icctl", "ovn-icctl apply", "apply", FILE],
  ["ovn-ic-nbctl", "ovn-ic-nbctl", `--batch=${FILE}`],
])("%s: %s reports the missing file", async (program, begin, ...args) => {
  const { stdout, stderr, status } = await runProgram([...programCommand(program), ...args]);
  expect({ stdout, stderr, status }).toEqual({
    stdout: "",
    stderr: `${begin}: ${FILE}: could not be read (no such file or directory)\n`,
    status: 1,
  });
});
