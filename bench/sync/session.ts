/**
 * Runs one controller on fresh copies of a dataset. After each change, the session waits until the controller
 * and the servers are idle, so that no measurement includes work left over from the previous change.
 */
import { callUnixctl } from "#daemon/unixctl-client";
import type { ControllerVariant } from "./controller-process.ts";
import { ControllerProcess } from "./controller-process.ts";
import { readCpuTimeMs } from "./cpu.ts";
import type { Clients, DatabaseTemplate, Servers } from "./databases.ts";
import { closeAll, connectAll, stopAll } from "./databases.ts";
import type { Dataset } from "./dataset.ts";
import { countAdvertisableRoutes, countLearnableRoutes, countRemotePorts } from "./dataset.ts";
import type { Digest } from "./digest.ts";
import { digestDatabases } from "./digest.ts";
import { ResponsivenessProbe } from "./responsiveness.ts";
import type { RowCounters } from "./row-counter.ts";
import { StepTimeoutError, startRowCounters } from "./row-counter.ts";

/** One measured value. */
export interface Sample {
  readonly metric: string;
  readonly unit: "ms" | "MiB";
  readonly value: number;
}

/** The context of a benchmark step. */
export interface BenchSession {
  readonly dataset: Dataset;
  readonly clients: Clients;
  readonly watches: RowCounters;
  running: ControllerProcess;
  /** The timeout of a step in milliseconds. */
  readonly limit: number;
  sample(metric: string, value: number, unit?: Sample["unit"]): void;
  /** Starts a new controller. The previous controller must already have been stopped. */
  start(): void;
  /** Returns the CPU time of the four servers in milliseconds. */
  readServerCpu(): number;
  /** Waits until the controller and the servers have been idle for `windowMs`, by default for long enough to end a start. */
  waitUntilIdle(windowMs?: number): Promise<void>;
}

export type BenchStep = (session: BenchSession) => Promise<void>;

/** The measurements of one run. */
export interface RunResult {
  readonly samples: readonly Sample[];
  /** The reason why the run ended early, or null if it ran to completion. */
  readonly failure: string | null;
}

export interface SessionResult extends RunResult {
  /** The digest of the final database contents. */
  readonly digest: Digest;
}

/** Measures a cold start of the controller, and then runs the given steps. */
export async function runSession(
  variant: ControllerVariant,
  template: DatabaseTemplate,
  dataset: Dataset,
  steps: Readonly<Record<string, BenchStep>>,
  limit: number,
): Promise<SessionResult> {
  const servers = await template.start(variant.serverArgs);
  await variant.prepare?.(servers, dataset);
  const clients = await connectAll(servers);
  const samples: Sample[] = [];
  let running: ControllerProcess | null = null;
  try {
    const watches = await startRowCounters(clients);
    const sample = (metric: string, value: number, unit: Sample["unit"] = "ms") =>
      samples.push({ metric, unit, value });
    running = await coldStart(variant, servers, dataset, watches, limit, sample);
    const session: BenchSession = {
      dataset,
      clients,
      watches,
      running,
      limit,
      sample,
      start() {
        session.running = running = new ControllerProcess(variant, servers);
      },
      readServerCpu: () => readServerCpuTimeMs(servers),
      waitUntilIdle: (windowMs) => session.running.waitUntilIdle(listPids(servers), windowMs),
    };
    for (const [name, step] of Object.entries(steps)) {
      await step(session);
      sample(`memory after ${name}`, session.running.memory.now, "MiB");
    }
    sample("peak memory, all steps", session.running.memory.peak, "MiB");
    return { samples, digest: await digestDatabases(clients), failure: null };
  } catch (error) {
    if (!(error instanceof StepTimeoutError)) throw error;
    return { samples, digest: new Map(), failure: error.message };
  } finally {
    await running?.stop();
    await closeAll(clients);
    await stopAll(servers);
  }
}

function listPids(servers: Servers): number[] {
  return Object.values(servers).map(({ pid }) => pid);
}

function readServerCpuTimeMs(servers: Servers): number {
  return listPids(servers).reduce((sum, pid) => sum + readCpuTimeMs(pid), 0);
}

async function coldStart(
  variant: ControllerVariant,
  servers: Servers,
  dataset: Dataset,
  watches: RowCounters,
  limit: number,
  sample: BenchSession["sample"],
): Promise<ControllerProcess> {
  const remotePorts = countRemotePorts(dataset);
  const begin = performance.now();
  const serversBefore = readServerCpuTimeMs(servers);
  const running = new ControllerProcess(variant, servers);
  const questions = new ResponsivenessProbe(() => callUnixctl(running.control, "status", []));
  try {
    const reached = Promise.all([
      watches.learned.waitForCount(countLearnableRoutes(dataset), limit),
      watches.advertised.waitForCount(countAdvertisableRoutes(dataset), limit),
      watches.remotePorts.waitForCount(remotePorts, limit),
      ...(dataset.remoteBindings ? [watches.bound.waitForCount(dataset.attached + remotePorts, limit)] : []),
    ]);
    const ends = await Promise.race([reached, running.ended]);
    sample("cold start, longest status latency", await questions.end());
    sample("cold start", Math.max(...ends) - begin);
    await running.waitUntilIdle(listPids(servers));
  } catch (error) {
    await running.stop();
    throw error;
  } finally {
    await questions.end();
  }
  sample("cold start, CPU", running.cpu);
  sample("cold start, server CPU", readServerCpuTimeMs(servers) - serversBefore);
  sample("cold start, peak memory", running.memory.peak, "MiB");
  sample("cold start, final memory", running.memory.now, "MiB");
  const report = await running.probe?.report();
  if (report !== undefined) sample("cold start, longest event loop delay", report.longestTurn);
  return running;
}
