import type { Finding } from "#core/diagnostics/finding";
import type { Severity } from "#core/diagnostics/severity";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import type { ZoneDryRun } from "./zone-dry-run.ts";

/** The groups, in the order of their codes: those about gateways begin with IC01. */
export const CHECK_GROUPS = [
  "gateways",
  "zones",
  "switches",
  "ports",
  "filters",
  "routes",
  "stale",
  "keys",
  "servers",
] as const;

export type CheckGroup = (typeof CHECK_GROUPS)[number];

export type CheckCode = `IC0${number}`;

export function getCheckGroup(code: CheckCode): CheckGroup {
  const group = CHECK_GROUPS[Number(code.slice(2, 4)) - 1];
  if (group === undefined) throw new RangeError(`${code} is in no group`);
  return group;
}

/** The description of a check. Its code and name are public: never change or reuse them. */
export interface CheckMetadata {
  readonly code: CheckCode;
  readonly name: string;
  readonly severity: Severity;
  /** What it finds, in a few words. */
  readonly title: string;
  /** The first check that may find what follows from this: the cause is told before that. */
  readonly leadsTo?: CheckCode;
}

/** A check of the interconnection databases, and of whatever else is known. */
export interface FleetCheck extends CheckMetadata {
  /** Without these it can't tell. */
  readonly requires: readonly ("icNb" | "icSb")[];
  /** Why it can't tell, though all could be read; null if it can. */
  readonly skipReason?: (fleet: FleetState) => string | null;
  /** `rawFleet` also has views of the zones that `findInconsistentZones` excludes from `fleet`. */
  readonly find: (fleet: FleetState, rawFleet: FleetState) => Iterable<Finding>;
}

/** A check of one zone, made of each whose databases could be read. */
export interface ZoneCheck extends CheckMetadata {
  readonly findIn: (zone: LoadedZone, planned: ZoneDryRun, fleet: FleetState) => Iterable<Finding>;
}

export type DoctorCheck = FleetCheck | ZoneCheck;

export function isFleetCheck(check: DoctorCheck): check is FleetCheck {
  return "find" in check;
}
