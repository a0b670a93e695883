/** What has happened, at what time and why: made of differences, one after the other. */
import type { FleetState } from "../state/fleet-state.ts";
import type { ChangeCause } from "./causes.ts";
import { findChangeCause } from "./causes.ts";
import type { ResourceChange, ResourceDiff } from "./compare.ts";

export interface ExplainedChange extends ResourceChange {
  readonly cause?: ChangeCause;
}

/** Something that has happened to things of one kind and zone. */
export interface ChangeEvent extends ResourceDiff {
  /** ISO 8601, UTC. */
  readonly at: string;
  readonly resources: readonly ExplainedChange[];
}

/** Of so many at once the causes are told; others are told of as a storm, and nobody reads each of them. */
const MAX_EXPLAINED_CHANGES = 20;

export function buildChangeEvents(
  differences: readonly ResourceDiff[],
  fleet: FleetState,
  at: string,
): ChangeEvent[] {
  return differences.map((difference) => ({
    at,
    ...difference,
    resources: difference.resources.map((resource, i) => {
      const cause = i < MAX_EXPLAINED_CHANGES ? findChangeCause(fleet, difference, resource) : null;
      return cause === null ? resource : { ...resource, cause };
    }),
  }));
}
