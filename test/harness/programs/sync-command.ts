/** Runs the built `sync` subcommand in zone az1 of a sandbox. */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { onTestFinished } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { withDeadline } from "#test/harness/wait";
import { programCommand } from "./built-programs.ts";
import { runProgram } from "./ic-daemon.ts";

function getZoneEnv(sandbox: Sandbox): NodeJS.ProcessEnv {
  const zone = sandbox.azs.get("az1");
  return { ...process.env, ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
}

export function startSyncCommand(sandbox: Sandbox, args: readonly string[]): ChildProcess {
  const [file, ...words] = programCommand("ovn-icctl");
  const child = spawn(file, [...words, "sync", ...args], {
    env: getZoneEnv(sandbox),
    stdio: ["ignore", "pipe", "pipe"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

export async function runSyncCommand(sandbox: Sandbox, ...args: string[]) {
  return runProgram([...programCommand("ovn-icctl"), "sync", ...args], getZoneEnv(sandbox));
}

export async function collectOutput(
  child: ChildProcess,
): Promise<{ status: number | null; stdout: string; stderr: string }> {
  const output = { stdout: "", stderr: "" };
  child.stdout?.on("data", (data) => {
    output.stdout += data;
  });
  child.stderr?.on("data", (data) => {
    output.stderr += data;
  });
  const closed = new Promise<number | null>((resolve) => child.once("close", resolve));
  const status = await withDeadline(closed, () => `sync has exited (standard error: ${output.stderr})`);
  return { status, ...output };
}
