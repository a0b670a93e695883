/** The steps of a packet trace, and the problems that can prevent delivery of the packet. */

import type { RouteExplanation } from "#analysis/explain/index";
import type { ChosenRoute } from "#analysis/routing/route-lookup";
import type { Fault } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import type { Fix } from "#core/util/problem";

/** One end of a tunnel. */
export interface TunnelEnd {
  readonly chassis: string;
  /** The encapsulation IPs that can be in use. The databases do not show which of them carries the packet. */
  readonly addresses: readonly string[];
}

/** The members that each kind of `TraceStep` adds. */
export type TraceStepDetails = {
  /** The packet enters from a switch port. */
  readonly port: { readonly switch: string; readonly chassis: string | null };
  /** A router forwards the packet. */
  readonly router: {
    /** The ingress port; null if the router is the source. */
    readonly from: string | null;
    readonly route: ChosenRoute | null;
    readonly nexthop: string;
    readonly port: string;
    /** The egress port's options:gateway_mtu, if set. */
    readonly mtu: number | null;
  };
  /** The packet enters a switch from another switch. `from` and `port` are the two ports of type `switch`. */
  readonly switch: { readonly from: string; readonly port: string };
  /** The packet crosses a transit switch or transit router to another zone. */
  readonly transit: { readonly from: string; readonly port: string; readonly to: string };
  /** The packet is tunneled between two chassis. */
  readonly tunnel: {
    readonly type: string;
    /** Whether the sender's end is configured for IPsec. */
    readonly ipsec: boolean;
    readonly from: TunnelEnd;
    readonly to: TunnelEnd;
    /** The tunnel keys of the logical datapath and egress port. */
    readonly datapathKey: number | null;
    readonly portKey: number | null;
    /** Encapsulation overhead, in bytes. If both address families can be in use, this is the larger value. */
    readonly overhead: number;
  };
  /** NAT rewrites an address. */
  readonly nat: { readonly side: "source" | "destination"; readonly from: string; readonly to: string };
  readonly "load-balancer": { readonly from: string; readonly to: string };
  /** An ACL matches the packet. */
  readonly acl: { readonly action: string };
  readonly policy: { readonly action: string };
  /** The packet is delivered to a port or router. */
  readonly delivery: { readonly chassis: string | null };
};

/** The `kind` of a `TraceStep`. */
export type TraceStepKind = keyof TraceStepDetails;

/** One step of a packet's path, together with the corresponding database row. */
export type TraceStep = {
  readonly [K in TraceStepKind]: {
    readonly kind: K;
    readonly zone: string;
    readonly row: RowRef;
  } & TraceStepDetails[K];
}[TraceStepKind];

/** A fault that stops a traced packet, or that may stop it. */
export interface TraceObstacle extends Fault {
  /**
   * True if the problem definitely affects the traced packet. False if the databases do not contain enough
   * information to decide.
   */
  readonly certain: boolean;
  /** The number of trace steps that were completed before the problem occurred. */
  readonly after: number;
  /** The fix or the next step. Every certain obstacle has one, unless it is deliberate. */
  readonly fix?: Fix;
  /** If the problem is a missing route, this field explains why the route was not learned. */
  readonly explanation?: RouteExplanation;
}
