import type { DeploymentLiveness } from "#deployment/liveness/liveness";
import type { IncrementalHealth } from "./incremental-health.ts";

/** The average CPU time in each interval that the evaluations of workload changes may take. */
const CPU_MS_PER_INTERVAL = 150;
const MAX_PAUSE_MS = 60_000;

/**
 * Spaces the evaluations of workload changes (see `isWorkloadChange`) in proportion to their cost. In a busy zone, a
 * pod changes in every interval, but rarely changes a result.
 */
export class WorkloadPause {
  readonly #interval: number;
  #startedAt = Number.NEGATIVE_INFINITY;
  #faultsAtStart = "";

  /** @param interval the time between two probes, in milliseconds */
  constructor(interval: number) {
    this.#interval = interval;
  }

  /** Decides after a probe whether to evaluate the deferred changes. If it returns true, the next pause starts. */
  admitChanges(incremental: IncrementalHealth, liveness: DeploymentLiveness | undefined): boolean {
    const now = performance.now();
    const intervals = incremental.sumCpuTimeSince(this.#startedAt) / CPU_MS_PER_INTERVAL;
    const endsAt = this.#startedAt + Math.min(intervals * this.#interval, MAX_PAUSE_MS);
    // A new fault ends the pause. The deferred changes may clear it before its alert fires, and they decide
    // whether a late hypervisor has any VMs.
    const faults = JSON.stringify([
      incremental.health.findings.flatMap(({ id, severity }) => (severity === "note" ? [] : id)),
      liveness?.zones.flatMap(({ lateChassis = [] }) => lateChassis),
    ]);
    if (now < endsAt && faults === this.#faultsAtStart) return false;
    this.#startedAt = now;
    this.#faultsAtStart = faults;
    return true;
  }
}
