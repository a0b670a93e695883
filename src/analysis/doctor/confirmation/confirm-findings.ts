/** Supplies a `FindingConfirmer` with observations, for a command that has no replicas. */
import { setTimeout as delay } from "node:timers/promises";
import type { Clock } from "#core/util/clock";
import { REAL_CLOCK } from "#core/util/clock";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorCheck } from "../model/check.ts";
import type { DoctorReport } from "../run/run-checks.ts";
import type { TrackerOptions } from "./finding-confirmer.ts";
import { FindingConfirmer } from "./finding-confirmer.ts";

interface ConfirmOptions extends TrackerOptions {
  readonly checks: readonly DoctorCheck[];
  /** How long a change may be pending, in milliseconds. */
  readonly timeout: number;
  /** Default: real time. */
  readonly clock?: Clock;
  /** Reads the databases again. The result must keep the liveness of `before`. */
  readonly readAgain: (before: DeploymentDumps) => Promise<DeploymentState>;
}

/** A report, and the state that it describes. */
interface Diagnosis {
  readonly deployment: DeploymentState;
  readonly report: DoctorReport;
}

const FIRST_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 2000;
/** The steps of a change: ovn-northd and the controller of its own zone, and then those of the other zones. */
const MAX_PROPAGATION_STEPS = 4;

/**
 * Runs the checks. If they find pending changes, reads the databases again until these changes have been applied or
 * the timeout has expired. Without pending changes, the databases are not read again.
 */
export async function confirmFindings(first: DeploymentState, options: ConfirmOptions): Promise<Diagnosis> {
  const { checks, timeout, readAgain, clock = REAL_CLOCK } = options;
  const tracker = new FindingConfirmer(timeout, options);
  let now = performance.now();
  const deadline = now + timeout;
  let latest = { deployment: first, ...tracker.observe(first, checks, now) };
  const readTime = clock.startWait({ name: "changes", timeout, listPending: () => [...latest.awaited] });
  const waitForChanges = async (keys: readonly string[]) => {
    let interval = FIRST_INTERVAL_MS;
    while (keys.some((key) => latest.awaited.has(key))) {
      await delay(Math.max(0, Math.min(interval, deadline - readTime())));
      interval = Math.min(2 * interval, MAX_INTERVAL_MS);
      // Read the clock first: only an observation that starts after the deadline proves a delay.
      now = readTime();
      const deployment = await readAgain(latest.deployment.dumps);
      // A database that is briefly unreadable would make its findings disappear.
      if (now < deadline && countReadable(deployment) < countReadable(latest.deployment)) continue;
      latest = { deployment, ...tracker.observe(deployment, checks, now) };
      if (now >= deadline) return;
    }
  };
  // The findings that remain after a step may be effects of a change that is now pending at the next component.
  for (let step = 0; step < MAX_PROPAGATION_STEPS; step++) {
    await waitForChanges([...latest.awaited]);
    if (now >= deadline || tracker.listShown(latest.report).length === 0) break;
  }
  return latest;
}

function countReadable({ dumps: { icNb, icSb, zones } }: DeploymentState): number {
  return [icNb, icSb, ...zones.flatMap(({ nb, sb }) => [nb, sb])].filter(isDatabaseDump).length;
}
