// Measures the elapsed time, CPU time and peak memory use of programs.

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { text as readText } from "node:stream/consumers";

/** A command and its standard input. */
export interface CommandUnderTest {
  readonly name: string;
  readonly command: readonly string[];
  readonly input?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The expected exit status. Default: 0. */
  readonly exitStatus?: number;
  /** The elapsed time after which `measureUsage` stops the program. Default: none. */
  readonly timeoutMs?: number;
}

/** Summary statistics of a sample. */
export interface SampleSummary {
  readonly median: number;
  /** The bounds of the interquartile range. */
  readonly from: number;
  readonly to: number;
}

const environment = { ...process.env };
// Unset NODE_EXTRA_CA_CERTS, which adds 38 ms to every Node.js startup.
delete environment.NODE_EXTRA_CA_CERTS;

/**
 * Returns the elapsed time in milliseconds.
 *
 * @throws Error if the program fails.
 */
export function timeCommand({
  name,
  command,
  input,
  environment: more,
  exitStatus = 0,
}: CommandUnderTest): number {
  const [program = "", ...args] = command;
  const begin = performance.now();
  const { status, stderr } = spawnSync(program, args, {
    input: input ?? "",
    env: { ...environment, ...more },
    maxBuffer: 2 ** 30,
  });
  const milliseconds = performance.now() - begin;
  if (status !== exitStatus) throw new Error(`${name} failed (${status}): ${stderr}`);
  return milliseconds;
}

/**
 * Returns the run times in milliseconds, keyed by command name. Runs are interleaved, so that noise affects
 * all commands equally.
 */
export function measureCommands(
  variants: readonly CommandUnderTest[],
  runs: number,
  before: () => void = () => {},
): ReadonlyMap<string, SampleSummary> {
  const samples = new Map(variants.map(({ name }) => [name, [] as number[]]));
  for (let run = 0; run < runs; run++) {
    for (const variant of variants) {
      before();
      samples.get(variant.name)?.push(timeCommand(variant));
    }
  }
  return new Map([...samples].map(([name, values]) => [name, summarize(values)]));
}

/** @param values must not be empty */
export function summarize(values: readonly number[]): SampleSummary {
  const sorted = values.toSorted((left, right) => left - right);
  const at = (part: number) => sorted[Math.floor(sorted.length * part)] ?? Number.NaN;
  return { median: at(0.5), from: at(0.25), to: at(0.75) };
}

/** The resources that one run of a program used. */
export interface Usage {
  /** The user and system time of all threads. It is infinite if the program was stopped at the limit. */
  readonly cpuSeconds: number;
  /** The peak resident memory in MiB. */
  readonly memory: number;
  readonly stdout: string;
}

/** The unit of the times in /proc, see proc(5). */
const TICKS_PER_SECOND = 100;
const MEMORY_POLL_INTERVAL_MS = 2;

/** Returns the CPU time of the child processes that have exited, which Node.js does not report. */
function readChildCpuSeconds(): number {
  const fields = readFileSync("/proc/self/stat", "latin1").split(") ").at(-1)?.split(" ") ?? [];
  const [user, system] = fields.slice(13, 15);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

/**
 * Runs a program once. The memory is polled from the kernel until the program exits. No other child process may
 * exit meanwhile.
 *
 * @param cpuLimit the CPU seconds after which the program is stopped
 * @throws Error if the program fails.
 */
export async function measureUsage(
  { name, command, environment: more, exitStatus = 0, timeoutMs }: CommandUnderTest,
  cpuLimit?: number,
): Promise<Usage> {
  const limit = cpuLimit === undefined ? [] : ["prlimit", `--cpu=${cpuLimit}`];
  const [program = "", ...args] = [...limit, ...command];
  const before = readChildCpuSeconds();
  const child = spawn(program, args, {
    env: { ...environment, ...more },
    stdio: ["ignore", "pipe", "inherit"],
    timeout: timeoutMs,
    killSignal: "SIGKILL",
  });
  let kilobytes = 0;
  const look = () => {
    try {
      const [, text] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, "latin1")) ?? [];
      kilobytes = Math.max(kilobytes, Number(text ?? 0));
    } catch {
      // The process has exited.
    }
  };
  const timer = setInterval(look, MEMORY_POLL_INTERVAL_MS);
  const [stdout] = await Promise.all([readText(child.stdout), once(child, "close")]).finally(() =>
    clearInterval(timer),
  );
  const isStopped = (cpuLimit !== undefined || child.killed) && child.signalCode === "SIGKILL";
  if (!isStopped && child.exitCode !== exitStatus)
    throw new Error(`${name} failed (${child.exitCode ?? child.signalCode})`);
  const cpuSeconds = isStopped ? Number.POSITIVE_INFINITY : readChildCpuSeconds() - before;
  return { cpuSeconds, memory: kilobytes / 1024, stdout };
}

/**
 * Runs the commands in turn, and returns the medians of each with its first output. A command that was stopped at
 * `cpuLimit` is not repeated.
 */
export async function measureMedianUsage(
  variants: readonly CommandUnderTest[],
  runs: number,
  cpuLimit?: number,
): Promise<Usage[]> {
  const series = variants.map((variant) => ({ variant, samples: [] as Usage[] }));
  for (let run = 0; run < runs; run++)
    for (const { variant, samples } of series)
      if (samples.every(({ cpuSeconds }) => Number.isFinite(cpuSeconds)))
        samples.push(await measureUsage(variant, cpuLimit));
  return series.map(({ samples }) => ({
    cpuSeconds: summarize(samples.map(({ cpuSeconds }) => cpuSeconds)).median,
    memory: summarize(samples.map(({ memory }) => memory)).median,
    stdout: samples[0]?.stdout ?? "",
  }));
}

/** Returns the titles of the columns that `formatUsageCells` fills. */
export function listUsageColumns(isComparison: boolean): string[] {
  const comparison = ["Baseline CPU (s)", "Baseline memory (MiB)", "CPU ratio", "Memory ratio"];
  return ["CPU (s)", "Memory (MiB)", ...(isComparison ? comparison : [])];
}

/** Formats the usage of one checkout, or that of two checkouts and their ratios. */
export function formatUsageCells(usages: readonly Usage[]): string[] {
  const cells = usages.flatMap(({ cpuSeconds, memory }) => [
    Number.isFinite(cpuSeconds) ? cpuSeconds.toFixed(2) : "stopped",
    memory.toFixed(0),
  ]);
  const [own, other] = usages;
  if (own === undefined || other === undefined) return cells;
  const ratios = [own.cpuSeconds / other.cpuSeconds, own.memory / other.memory];
  const isComplete = Number.isFinite(own.cpuSeconds + other.cpuSeconds);
  return [...cells, ...ratios.map((ratio) => (isComplete ? ratio.toFixed(2) : ""))];
}
