/** Starts the subcommands of `ovn-icctl` that export metrics. */
import { join } from "node:path";
import { programCommand } from "#test/harness/programs/built-programs";
import { ChildDaemon } from "#test/harness/programs/process";
import type { ScrapeTarget } from "./prometheus.ts";
import { readListenAddress } from "./prometheus.ts";

/** A scrape target with its process. */
export interface RunningExporter extends ScrapeTarget {
  readonly process: ChildDaemon;
}

/** Starts `ovn-icctl` with `args`, and waits until it listens. The log is `directory/instance.log`. */
export async function startExporter(
  instance: string,
  args: readonly string[],
  directory: string,
  env: NodeJS.ProcessEnv,
): Promise<RunningExporter> {
  const log = join(directory, `${instance}.log`);
  const process = new ChildDaemon([...programCommand("ovn-icctl"), ...args, "--metrics-listen=0"], log, {
    env,
  });
  return { process, address: await readListenAddress(log), labels: { instance } };
}
