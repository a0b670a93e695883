/** Turns resource differences into events by adding a timestamp and the cause of each change. */
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeCause } from "./causes.ts";
import { findChangeCause } from "./causes.ts";
import type { ResourceChange, ResourceDiff } from "./compare.ts";

export interface ExplainedChange extends ResourceChange {
  readonly cause?: ChangeCause;
  /** The tenants that a finding counts against; empty if it is not specific to any. */
  readonly tenants?: readonly {
    readonly transit: string;
    readonly tag: string | null;
    readonly tenant?: string;
  }[];
}

/** A change to one kind of resource in one zone. */
export interface ChangeEvent extends ResourceDiff {
  /** ISO 8601, UTC. */
  readonly at: string;
  readonly resources: readonly ExplainedChange[];
}

/**
 * Causes are computed only for events that contain at most this many changes. Larger events are only
 * summarized.
 */
const MAX_EXPLAINED_CHANGES = 20;

export function buildChangeEvents(
  differences: readonly ResourceDiff[],
  deployment: DeploymentState,
  at: string,
): ChangeEvent[] {
  return differences.map((difference) => ({
    at,
    ...difference,
    resources: difference.resources.map((resource, i) => {
      const cause = i < MAX_EXPLAINED_CHANGES ? findChangeCause(deployment, difference, resource) : null;
      return cause === null ? resource : { ...resource, cause };
    }),
  }));
}
