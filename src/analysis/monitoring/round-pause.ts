import type { IncrementalHealth } from "./incremental-health.ts";

/** The pause after a round, as a multiple of its CPU time. */
const PAUSE_FACTOR = 10;
/** An alert can be delayed by two pauses: one before its finding is detected, and one before it is confirmed. */
const MAX_PAUSE_MS = 1500;

type Progress = Pick<IncrementalHealth, "evaluations" | "dueAt">;

/**
 * Spaces the rounds (the calls of `IncrementalHealth.evaluate`) during a series of changes. A new tenant takes a dozen
 * transactions, and the cost of each round grows with the deployment.
 */
export class RoundPause {
  /** When the pause after the last round ends, on the clock of `performance.now`. */
  endsAt = 0;
  /** Whether a change that is not deferred has arrived since the start of the last round. */
  hasChange = false;

  /** Runs a round, and sets `endsAt`. There is no pause while a shard is due, so a large evaluation is not prolonged. */
  async measureRound(progress: Progress, runRound: () => Promise<void>): Promise<void> {
    const [{ hasChange }, { evaluations }, usageAtStart] = [this, progress, process.cpuUsage()];
    this.hasChange = false;
    await runRound();
    const { user, system } = process.cpuUsage(usageAtStart);
    const now = performance.now();
    // A probe or a heartbeat starts no pause, so that the first change after a quiet period is evaluated at once.
    const isNeeded = hasChange && progress.evaluations > evaluations && progress.dueAt > now;
    this.endsAt = now + (isNeeded ? Math.min(((user + system) / 1000) * PAUSE_FACTOR, MAX_PAUSE_MS) : 0);
  }
}
