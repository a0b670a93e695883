// Measures the elapsed time and peak memory use of programs.

import { spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** A command and its standard input. */
export interface CommandUnderTest {
  readonly name: string;
  readonly command: readonly string[];
  readonly input?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The expected exit status. Default: 0. */
  readonly exitStatus?: number;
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
  const sorted = values.toSorted((a, b) => a - b);
  const at = (part: number) => sorted[Math.floor(sorted.length * part)] ?? Number.NaN;
  return { median: at(0.5), from: at(0.25), to: at(0.75) };
}

/**
 * Returns a program's peak resident memory in MiB. The value is polled from the kernel until the program
 * exits.
 */
export function measurePeakMemory({
  name,
  command,
  environment: more,
  exitStatus = 0,
}: CommandUnderTest): Promise<number> {
  const [program = "", ...args] = command;
  const child = spawn(program, args, {
    env: { ...environment, ...more },
    stdio: ["ignore", "ignore", "inherit"],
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
  const timer = setInterval(look, 2);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (status) => {
      clearInterval(timer);
      if (status === exitStatus) resolve(kilobytes / 1024);
      else reject(new Error(`${name} failed (${status})`));
    });
  });
}
