/** The sections of RESULTS.md about the cost of synchronization over time, over distance and with many zones. */
import { runDeployment } from "../deployment/session.ts";
import { CONTROLLERS, formatControllerComparisons, formatCount, measureInTurn } from "./comparison.ts";
import { readTables } from "./run-benchmark.ts";

const ROUTES_PER_ZONE = 200;
const STEP_LIMIT_MS = 300_000;

/** Compares the controllers in a deployment of many zones, and returns the section's text. */
export async function reportManyZones(zones: number): Promise<string> {
  const size = { zones, routes: ROUTES_PER_ZONE, limit: STEP_LIMIT_MS, nice: false, coldStartOnly: false };
  const rows = await measureInTurn(CONTROLLERS, 1, async (controller) => {
    const { samples, failure } = await runDeployment(controller, size);
    if (failure !== null) throw new Error(`${controller.name}: ${failure}`);
    // The metrics with a colon are details of a step.
    return samples.filter(({ metric }) => !metric.includes(":"));
  });
  return `${zones} zones share one transit switch, and each advertises ${ROUTES_PER_ZONE} routes. Each time ends when all zones have the change.
All controllers and servers share the cores of one machine, so the times are sums over the zones rather than latencies.

${formatControllerComparisons(rows)}`;
}

/** Measures a `sync` that has nothing to do, and returns the section's text. */
export function reportIdleSync(routes: readonly number[], runs: number): string {
  return `One run of \`ovn-icctl sync\` that finds nothing to do, on Node.js. Each router has 100 routes and its own transit switch.

${readTables("idle-sync", `--routes=${routes.join(",")}`, `--runs=${runs}`)}`;
}

/** Measures the idle daemon and its memory growth, and returns the section's text. */
export function reportEndurance(changes: number, isTrial: boolean): string {
  const [seconds, hours] = isTrial ? [1, 1] : [10, 24];
  return `An active and a standby daemon run on Node.js, in a zone with one router. The zone then adds and deletes static routes, for ${formatCount(changes)} changes.
A simulated hour consists of 720 inactivity probes and 6 reconnections to each database. Each value comes from one run.

${readTables("endurance", `--seconds=${seconds}`, `--changes=${changes}`, `--hours=${hours}`)}`;
}

/** Measures commands whose servers are distant, and returns the section's text. */
export function reportLatency(roundTripMs: number): string {
  return `Three small zones and two IC clusters, with TLS. Only the command is distant from the servers. The round trips include the TCP and TLS handshakes,
but TCP slow start is not simulated. ovn-ic-tools runs on Node.js, and OVN's \`ovn-ic-nbctl\` is that of the system. Each value comes from one run.
OVN's program tries the remotes in random order, so its result for three remotes varies.

${readTables("latency", `--rtt=${roundTripMs}`)}`;
}
