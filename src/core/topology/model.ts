/**
 * What zones have built between them, as plain data: one JSON text, that can be printed, sent, compared, and
 * drawn wherever it gets to. Whoever draws it needs nothing else, and no database.
 */

import type { DoctorProblem } from "../doctor/index.ts";
import type { ResourceDiff } from "../events/index.ts";
import type { RouteState, RuleResult } from "../explain/index.ts";
import type { StageResult, StageState } from "../status/status.ts";

/** What has become of a thing since an earlier look, if there was one. */
export type TopologyChangeKind = "added" | "removed" | "changed";

export interface TopologyElement {
  /** Findings about it, as places in `problems`. */
  readonly problems: readonly number[];
  readonly change?: TopologyChangeKind;
}

export interface TopologyGateway {
  readonly name: string;
  readonly hostname: string;
  /** @example "geneve 10.255.0.1" */
  readonly tunnels: readonly string[];
}

export interface TopologyZone extends TopologyElement {
  readonly name: string;
  /** Whether its own databases were read: what it learns, and why not, is known only then. */
  readonly loaded: boolean;
  readonly state: StageState;
  /** How far it has come; see `computeStatus`. */
  readonly steps: readonly StageResult[];
  readonly gateways: readonly TopologyGateway[];
}

export interface TopologyPort extends TopologyElement {
  /** Its name in the global database, which no other port there has. */
  readonly name: string;
  readonly zone: string;
  /** The router behind it: its name, or its uuid if its zone's databases were not read. */
  readonly router: string | null;
  /** That router's own port. */
  readonly routerPort: string | null;
  readonly mac: string | null;
  /** @example ["169.254.100.1/24"] */
  readonly addresses: readonly string[];
  readonly key: number;
  /** The chassis to which packets for it are sent; null: it is bound to none, and gets none. */
  readonly gateway: string | null;
}

/** A transit switch or a transit router. */
export interface TransitDatapath extends TopologyElement {
  readonly kind: "switch" | "router";
  readonly name: string;
  readonly key: number | null;
  readonly ports: readonly TopologyPort[];
}

/** What routers that could learn a route have made of it: those of which the same can be said. */
export interface LearnOutcome {
  readonly state: RouteState;
  readonly ruleChain: number;
  /** The names of their ports. */
  readonly ports: readonly string[];
}

/** A route of a router on one transit switch, whether it has got there or not. */
export interface TransitRoute {
  readonly prefix: string;
  readonly origin: string | null;
  readonly zone: string;
  readonly router: string | null;
  readonly transitSwitch: string;
  /** The port by which packets get to it; null if the router has none there. */
  readonly port: string | null;
  readonly state: RouteState;
  /** Its place in `ruleChains`; null if its zone's databases were not read. */
  readonly ruleChain: number | null;
  /** Of zones whose own databases were read. */
  readonly outcomes: readonly LearnOutcome[];
  readonly change?: TopologyChangeKind;
}

/** The rules that a route has to pass, in order, and how it fared. Many fare alike. */
export interface RuleChain {
  readonly checks: readonly RuleResult[];
  /** The rule that would reject the route after the first rejection is fixed. */
  readonly next?: string;
}

/** What is other than at an earlier time. */
export interface TopologyChanges {
  /** When that was. */
  readonly since: string | null;
  readonly differences: readonly ResourceDiff[];
  readonly unknown: readonly string[];
}

export interface Topology {
  /** When it was read, ISO 8601: the last of the databases; null if none could be. */
  readonly timestamp: string | null;
  /** Zones and transits are in an order that puts beside each other what has much in common. */
  readonly zones: readonly TopologyZone[];
  readonly transits: readonly TransitDatapath[];
  readonly routes: readonly TransitRoute[];
  readonly ruleChains: readonly RuleChain[];
  readonly problems: readonly DoctorProblem[];
  /** What could not be read, and so is no part of this. */
  readonly unavailable: readonly { readonly zone: string | null; readonly reason: string }[];
  readonly changes?: TopologyChanges;
}

export type { DoctorProblem, ResourceDiff, RouteState, RuleResult, StageResult, StageState };

/** Something that has happened, as people are told of it. */
export interface ActivityEntry {
  /** ISO 8601, UTC. */
  readonly at: string;
  /** What this zone's controller has written, or what was seen to change, whoever did it. */
  readonly kind: "committed" | "changed";
  readonly text: string;
  /** "" if it is not known. */
  readonly why: string;
}
