/** What a packet passes, and what is in its way. */

import type { Fix } from "../diagnostics/fixes.ts";
import type { RouteExplanation } from "../explain/index.ts";
import type { DecidingRow, RowRef } from "../model/index.ts";
import type { ForwardingChoice } from "./route-lookup.ts";

/** One end of a tunnel. */
export interface TunnelEnd {
  readonly chassis: string;
  readonly address: string;
}

type StepDetails = {
  /** It comes from a port of a switch. */
  readonly port: { readonly switch: string; readonly chassis: string | null };
  /** A router sends it on. */
  readonly router: {
    /** The router's port by which it came; null: it is the router's own. */
    readonly from: string | null;
    readonly route: ForwardingChoice["route"];
    readonly nexthop: string;
    readonly port: string;
    /** The greatest packet that the port lets through, if somebody has set that. */
    readonly mtu: number | null;
  };
  /** It crosses a transit switch, or a transit router, to another zone. */
  readonly transit: { readonly from: string; readonly port: string; readonly to: string };
  /** It is sent from one chassis to another. */
  readonly tunnel: {
    readonly type: string;
    readonly from: TunnelEnd;
    readonly to: TunnelEnd;
    /** The keys by which the other chassis knows what it is for. */
    readonly datapathKey: number | null;
    readonly portKey: number | null;
    /** By so many bytes what goes through the tunnel is longer than the packet. */
    readonly overhead: number;
  };
  /** Another address takes the place of one. */
  readonly nat: { readonly side: "source" | "destination"; readonly from: string; readonly to: string };
  readonly "load-balancer": { readonly from: string; readonly to: string };
  /** A rule lets it pass, or sends it elsewhere. */
  readonly acl: { readonly action: string };
  readonly policy: { readonly action: string };
  /** It has arrived at a port or a router. */
  readonly delivery: { readonly chassis: string | null };
};

export type TraceStepKind = keyof StepDetails;

/** A step, with the row that it is about. */
export type TraceStep = {
  readonly [K in TraceStepKind]: {
    readonly kind: K;
    readonly zone: string;
    readonly row: RowRef;
  } & StepDetails[K];
}[TraceStepKind];

/**
 * What can be in the way. Those about gateways are the words by which the zone's controller says the same of
 * the port.
 */
export const OBSTACLE_CAUSES = [
  "port-disabled",
  "port-not-bound",
  "router-disabled",
  "router-port-disabled",
  "no-router",
  "no-route",
  "discard-route",
  "no-neighbour",
  "neighbour-unknown",
  "no-switch-port",
  "no-backend",
  "acl",
  "arp-dropped",
  "port-security",
  "policy",
  "loop",
  "hop-limit",
  "too-many-paths",
  "no-southbound-port-binding",
  "gateway-router",
  "no-gateway-chassis",
  "gateway-not-bound",
  "gateway-not-interconn",
  "gateway-mismatch",
  "no-tunnel",
  "tunnel-key-mismatch",
  "mac-mismatch",
  "duplicate-mac",
  "remote-port-missing",
  "zone-unavailable",
  "leaves-ovn",
  "duplicate-address",
  "address-unknown",
] as const;
export type ObstacleCause = (typeof OBSTACLE_CAUSES)[number];

export interface TraceObstacle {
  readonly cause: ObstacleCause;
  /** false: the rows don't tell whether it is one for this packet. */
  readonly certain: boolean;
  /** null: anywhere. */
  readonly zone: string | null;
  /** How many steps it has made before. */
  readonly after: number;
  /** For people: what is in the way, as a sentence without its beginning and end. */
  readonly text: string;
  /** The row that decides. */
  readonly row?: DecidingRow;
  readonly fix?: Fix;
  /** Of a route that is missing: where it stops. */
  readonly explanation?: RouteExplanation;
}
