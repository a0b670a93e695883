/**
 * What a check is: data, and a function that finds what is wrong.
 *
 * Its code and its name never change, and are never used again for something else. What planners know already
 * is taken from them (planned.ts): a check only says how bad it is, and what to do.
 */
import type { RowRef, ZoneView } from "../model/index.ts";
import type { FleetState, ZoneState } from "../state/fleet-state.ts";
import type { Severity } from "./severity.ts";
import type { ZoneDryRun } from "./zone-plan.ts";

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

/** A command that mends something, or a part of it. */
export interface Fix {
  /** The zone whose databases it is about; null: those of the interconnection. */
  readonly zone: string | null;
  readonly argv: readonly string[];
  /** Words in `argv`, in capitals, for which only the administrator has a value. */
  readonly placeholders?: readonly string[];
  /** What must be so for it to be right, where only the administrator can tell. */
  readonly condition?: string;
  /** Where it has to be typed, if it doesn't reach there by itself. */
  readonly host?: string;
}

export interface Finding {
  /** The zone that it was found in; null: in the interconnection databases. */
  readonly zone: string | null;
  /** One sentence, for people: what is. */
  readonly text: string;
  /** What it is about, the row to blame first. */
  readonly rows: readonly RowRef[];
  /** In order. */
  readonly fix: readonly Fix[];
  /** By what it is known to be the same as what another zone shows of it; default: its first row. */
  readonly key?: string;
}

export interface CheckMetadata {
  readonly code: CheckCode;
  readonly name: string;
  readonly severity: Severity;
  /** What it finds, in a few words. */
  readonly title: string;
  /** The first check that may find what follows from this: the cause is told before that. */
  readonly leadsTo?: CheckCode;
  /** What people are told instead of each finding, unless they want to see all. */
  readonly brief?: string;
}

/** A check of the interconnection databases, and of whatever else is known. */
export interface FleetCheck extends CheckMetadata {
  /** Without these it can't tell. */
  readonly requires: readonly ("icNb" | "icSb")[];
  /** Why it can't tell, though all could be read; null if it can. */
  readonly skipReason?: (fleet: FleetState) => string | null;
  /** `rawFleet`: with the databases that are not to be relied on, too (mixed.ts). */
  readonly find: (fleet: FleetState, rawFleet: FleetState) => Iterable<Finding>;
}

/** A zone all of whose databases could be read. */
export type LoadedZone = ZoneState & { readonly view: ZoneView };

/** A check of one zone, made of each whose databases could be read. */
export interface ZoneCheck extends CheckMetadata {
  readonly findIn: (zone: LoadedZone, planned: ZoneDryRun, fleet: FleetState) => Iterable<Finding>;
}

export type DoctorCheck = FleetCheck | ZoneCheck;

export function isFleetCheck(check: DoctorCheck): check is FleetCheck {
  return "find" in check;
}
