/** Describes how current the page's data is, and withdraws the verdicts that may no longer hold. */

import type { Topology, TopologyDestination, TopologyZone } from "#analysis/topology/model";

/** The reason why a live page has no verdict, for each state in which it has none. */
const WITHDRAWAL_REASONS = {
  connecting: "waiting for the monitor",
  disconnected: "not connected to the monitor",
  outdated: "the monitor's analysis is outdated",
  paused: "updates are paused while the tab is hidden",
  "signed-out": "the monitor has rejected the token",
} as const;

/** The source and the age of the page's data. Times are in ISO 8601 format. */
export interface Freshness {
  readonly state: "exported" | "live" | keyof typeof WITHDRAWAL_REASONS;
  /** When the data last matched the databases; null if none was read. */
  readonly confirmedAt: string | null;
  /** The time of the monitor's last response, if the state is `disconnected`. */
  readonly since?: string | undefined;
}

/** Returns why the page must show no verdict, or null if its verdicts hold. */
export function getWithdrawalReason({ state }: Freshness): string | null {
  return state === "exported" || state === "live" ? null : WITHDRAWAL_REASONS[state];
}

/** Marks each state and verdict as unknown. The configuration and the last findings remain. */
export function withdrawVerdicts(topology: Topology, reason: string): Topology {
  return {
    ...topology,
    state: "unknown",
    verdict: { state: "unknown", text: `Status unknown: ${reason}` },
    causes: [],
    violatedAssertions: [],
    nextSteps: [],
    uncheckedReasons: [reason],
    zones: topology.zones.map((zone) => withdrawZone(zone, reason)),
    transits: topology.transits.map(({ fault: _, ...transit }) => transit),
    tenants: topology.tenants.map(({ reach: _, ...tenant }) => ({
      ...tenant,
      verdict: { state: "unknown", text: `Status of ${tenant.name} unknown: ${reason}` },
      causes: [],
      nextSteps: [],
    })),
    destinations: topology.destinations.map((destination) => withdrawPaths(destination, reason)),
  };
}

function withdrawZone(zone: TopologyZone, reason: string): TopologyZone {
  const text = `was not tested: ${reason}`;
  const liveness = { state: "unknown", text, hint: "check the monitor that serves this page" } as const;
  return {
    ...zone,
    state: "unknown",
    text: `Status of ${zone.name} unknown: ${reason}`,
    nextSteps: [],
    steps: zone.steps.map(({ stage }) => ({ stage, state: "unknown", text: reason })),
    components: zone.components.map((component) => ({ ...component, liveness })),
  };
}

function withdrawPaths(destination: TopologyDestination, cause: string): TopologyDestination {
  const unknown = { verdict: "unknown", cause, sendingPorts: [], receivingPorts: [] } as const;
  return {
    ...destination,
    sources: destination.sources.map(({ isOneWay: _, ...source }) => ({ ...source, ...unknown })),
  };
}
