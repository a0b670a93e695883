/** Runs `ovn-icctl monitor`, and reads its metrics. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { onTestFinished } from "vitest";
import { OVN_ICCTL_COMMAND } from "../programs/ic-daemon.ts";
import { waitUntil, withDeadline } from "../wait.ts";

/** A monitor that runs until the end of the test. */
export interface RunningMonitor {
  readonly pid: number | undefined;
  /** `127.0.0.1:PORT`. */
  readonly address: string;
  /** Returns the standard error output so far. */
  readLog(): string;
  /** Returns the token in the file that the monitor has logged. */
  readToken(): string;
  /** Requests a path of the web UI or the API, such as `/api/v1/status`, with the token. */
  request(path: string): Promise<Response>;
  /** Returns the nonzero samples of a metric. A key consists of the nonempty label values, such as `az1 healthy`. */
  read(metric: string): Promise<Record<string, number>>;
  /** Sends a signal, by default SIGTERM, and returns the exit status. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

/**
 * Starts a monitor on a free port, and waits for its first analysis.
 *
 * @example const monitor = await startMonitor(sandbox.env, "--interval=0.5");
 */
export async function startMonitor(env: NodeJS.ProcessEnv, ...args: string[]): Promise<RunningMonitor> {
  const [program = "", ...words] = [...OVN_ICCTL_COMMAND, "monitor", "--metrics-listen=0", ...args];
  const child = spawn(program, words, {
    env: { ...process.env, ...env },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(child, "close");
  const stop = async (signal: NodeJS.Signals = "SIGTERM") => {
    child.kill(signal);
    await withDeadline(closed, `the monitor has exited after ${signal}`);
    return child.exitCode;
  };
  onTestFinished(async () => void (await stop("SIGKILL")));
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    log += text;
  });
  const getAddress = () => /metrics at http:\/\/(\S+)\/metrics/.exec(log)?.[1] ?? "";
  const get = async (path: string) =>
    withDeadline(
      fetch(`http://${getAddress()}${path}`).then((response) => response.text()),
      `the monitor serves ${path}`,
    );
  await waitUntil(async () => {
    if (child.exitCode !== null) throw new Error(`the monitor has exited: ${log}`);
    return getAddress() !== "" && (await get("/readyz").catch(() => "")) === "ok\n";
  }, "the monitor is ready");
  const read = async (metric: string) => {
    const samples = (await get("/metrics")).matchAll(new RegExp(`^${metric}(\\{.*\\})? (?!0$)(\\S+)$`, "gm"));
    const getKey = (labels = "") =>
      Array.from(labels.matchAll(/="([^"]+)"/g), ([, value]) => value).join(" ");
    return Object.fromEntries(Array.from(samples, ([, labels, value]) => [getKey(labels), Number(value)]));
  };
  const readToken = () => readFileSync(/\(token in (.+)\)$/m.exec(log)?.[1] ?? "", "utf8").trim();
  const request = (path: string) =>
    fetch(`http://${getAddress()}${path}`, { headers: { authorization: `Bearer ${readToken()}` } });
  return { pid: child.pid, address: getAddress(), readLog: () => log, readToken, request, read, stop };
}
