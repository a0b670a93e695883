import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { programCommand } from "#test/harness/programs/built-programs";
import { runCtlInHost } from "#test/harness/programs/ic-daemon";

export interface CtlProcessResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface CtlProcess {
  readonly process: ChildProcess;
  readonly ended: Promise<CtlProcessResult>;
}

/** Starts a ctl program against a database. The process is killed after 25 seconds. */
export function startCtl(
  program: "ovn-ic-nbctl" | "ovn-ic-sbctl",
  remote: string,
  ...args: string[]
): CtlProcess {
  const [file, ...words] = programCommand(program);
  const child = spawn(file, [...words, `--db=${remote}`, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    timeout: 100_000,
    killSignal: "SIGKILL",
  });
  const ended = new Promise<CtlProcessResult>((resolve, reject) => {
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    child.once("error", reject);
    child.once("close", (status, signal) => resolve({ stdout, stderr, status, signal }));
  });
  return { process: child, ended };
}

/** Runs `ovn-ic-nbctl` and waits for it to exit. */
export function nbctl(remote: string, ...args: string[]): Promise<CtlProcessResult> {
  return startCtl("ovn-ic-nbctl", remote, ...args).ended;
}

/**
 * Runs `ovn-ic-nbctl` in a command host. Tests of signals, timeouts and simultaneous starts need `nbctl`.
 *
 * @throws Error if a signal ends the command.
 */
export async function nbctlInHost(remote: string, ...args: string[]): Promise<CtlProcessResult> {
  const result = await runCtlInHost("ovn-ic-nbctl", [`--db=${remote}`, ...args]);
  if (result.status === null) throw new Error(`${args.join(" ")} was ended by a signal: ${result.stderr}`);
  return { ...result, signal: null };
}
