/**
 * Reads the measurements that preload.cjs takes inside the controller process. These measurements are not
 * available for OVN's ovn-ic.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

export interface RuntimeProbeReport {
  /** The longest event loop iteration since the last report, in milliseconds. */
  readonly longestTurn: number;
  /** The delays, in milliseconds, between reading from IC-SB and sending an NB transaction. */
  readonly reactions: readonly number[];
}

export class RuntimeProbe {
  readonly #file: string;
  readonly #pid: number;

  constructor(directory: string, pid: number) {
    this.#file = RuntimeProbe.file(directory);
    this.#pid = pid;
  }

  static file(directory: string): string {
    return join(directory, "probe.json");
  }

  static nodeOptions(root: string): string {
    return `--require ${join(root, "bench/sync/preload.cjs")}`;
  }

  /** Returns the measurements since the last report. */
  async report(): Promise<RuntimeProbeReport> {
    process.kill(this.#pid, "SIGUSR2");
    while (!existsSync(this.#file)) await delay(5);
    const report: RuntimeProbeReport = JSON.parse(readFileSync(this.#file, "utf8"));
    rmSync(this.#file);
    return report;
  }
}
