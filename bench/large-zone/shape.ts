/** The definition of a deployment that the benchmark can measure. */
import type { ChurnTarget } from "./churn.ts";
import type { CommandName, CommandTargets } from "./commands.ts";
import type { LargeZone } from "./deployment.ts";

/** The contents of a large zone, and the measurements that apply to it. */
export interface ZoneShape {
  /** The default of `--size`. Each shape defines the unit. */
  readonly defaultSize: number;
  readonly minSize: number;
  readonly maxSize: number;
  readonly targets: CommandTargets;
  /** The default of `--parts`. */
  readonly parts: readonly ("commands" | "churn" | "elections" | "controller")[];
  /** The default of `--only`. */
  readonly commands: readonly CommandName[];
  /** The commands of the part `elections`, unless `--only` excludes them. */
  readonly electionCommands: readonly CommandName[];
  /** The default of `--election-runs`. */
  readonly electionRuns: number;
  /** Absent if the shape does not support the part `churn`. */
  readonly churn?: ChurnTarget;
  /** Describes the deployment for the report. `routes` is the value of `--routes`. */
  describe(size: number, routes: number): string;
  /** Creates the deployment in an empty sandbox. */
  populate(zone: LargeZone, size: number, routes: number): Promise<void>;
}

/** The measurements of the shapes that have many ports and a single router. */
export const SINGLE_ROUTER_MEASUREMENTS = {
  parts: ["commands", "churn", "elections"],
  commands: ["status", "status-switch", "trace", "drain", "library", "monitor"],
  electionCommands: ["status", "drain", "library", "monitor"],
  electionRuns: 5,
} satisfies Partial<ZoneShape>;

/** Formats a number with thousands separators. */
export function formatCount(value: number): string {
  return value.toLocaleString("en");
}
