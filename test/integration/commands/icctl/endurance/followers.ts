/** Starts the long-running programs that follow a deployment. They run until the test ends. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { startMonitor } from "#test/harness/icctl/monitor";
import { ROOT } from "#test/harness/programs/built-programs";
import { OVN_ICCTL_COMMAND } from "#test/harness/programs/ic-daemon";
import { runOrThrow } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import { ENDURANCE_DIRECTORY, HEAP_PROBE_OPTIONS } from "./heap-sizes.ts";
import type { ServiceRequest } from "./session-service.ts";

export type Followers = Awaited<ReturnType<typeof startFollowers>>;

/** Starts `monitor`, `watch`, `status --watch` and a library session, each in a process that `measureHeap` accepts. */
export async function startFollowers(sandbox: Sandbox) {
  const env = { ...process.env, ...sandbox.env, NODE_OPTIONS: HEAP_PROBE_OPTIONS };
  const status = startProgram([...OVN_ICCTL_COMMAND, "status", "--watch", "--json"], env);
  // Flap dampening remembers each changed resource for a few half-lives.
  const watch = startProgram([...OVN_ICCTL_COMMAND, "watch", "--verbose", "--half-life=0.1"], env);
  const [monitor, session] = await Promise.all([startMonitor(env, "--interval=1"), startSession(env)]);
  await waitUntil(() => watch.notices.some((line) => line.includes("following")), "watch is ready");
  return { monitor, watch, status, session };
}

function startProgram([file = "", ...args]: readonly string[], env: NodeJS.ProcessEnv) {
  const child = spawn(file, args, { env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines: string[] = [];
  const notices: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  createInterface(child.stderr).on("line", (line) => notices.push(line));
  return { child, pid: child.pid, lines, notices };
}

async function startSession(env: NodeJS.ProcessEnv) {
  const source = join(ENDURANCE_DIRECTORY, "session-service.ts");
  const bundle = await runOrThrow([process.execPath, join(ROOT, "scripts/run-ts.mjs"), "--bundle", source]);
  const { child, pid, lines, notices } = startProgram([process.execPath, bundle.trim()], env);
  const send = async (request: ServiceRequest): Promise<unknown> => {
    child.stdin.write(`${JSON.stringify(request)}\n`);
    await waitUntil(() => lines.length > 0 || child.exitCode !== null, "the service replies");
    const reply = lines.shift();
    if (reply === undefined) throw new Error(`the service has exited: ${notices.join("\n")}`);
    return JSON.parse(reply);
  };
  return { pid, send };
}
