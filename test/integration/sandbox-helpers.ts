import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { onTestFinished } from "vitest";
import { identifyProcess } from "#sandbox/index";

/** Lists running processes whose command line contains a path under `dir`. */
export function findProcessesUnder(dir: string): { pid: number; command: string }[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        const command = readFileSync(`/proc/${name}/cmdline`, "utf8").replaceAll("\0", " ").trim();
        const pid = Number(name);
        return command.includes(`${dir}/`) && identifyProcess(pid) !== undefined ? [{ pid, command }] : [];
      } catch {
        return []; // The process has just exited.
      }
    });
}

/** Creates a directory that is removed after the test. */
export function createTestDirectory(): string {
  const dir = mkdtempSync("/tmp/ovn-ic-test-");
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}
