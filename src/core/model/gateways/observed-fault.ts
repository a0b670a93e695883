/** The faults that only the gateways' records show. */

import type { FaultId } from "../diagnostics/faults.ts";
import type { TunnelCause } from "./tunnel-record.ts";

/** The names of the two gateways of a tunnel, sorted. */
export type GatewayPair = readonly [string, string];

/** One cause of failed probes. It refers to no row, and has no time of a record, so the monitor can compare it. */
export interface ObservedFault {
  readonly kind: "tunnel-down" | "large-packets-lost" | "hypervisors-unreachable" | "probes-dropped";
  readonly id: FaultId;
  /** The zone of the only suspect; null if there are several suspects. For dropped probes, the zone of the rule. */
  readonly zone: string | null;
  /** The gateway that the evidence points to, or else all ends of `tunnels`. */
  readonly suspects: readonly { readonly zone: string; readonly gateway: string }[];
  /** The names that identify the fault: both ends of a single tunnel, or else the suspects. */
  readonly gateways: readonly string[];
  readonly tunnels: readonly GatewayPair[];
  readonly text: string;
  /** The distinct reasons that the gateways have recorded. */
  readonly reasons: readonly {
    readonly zone: string;
    readonly gateway: string;
    readonly cause: TunnelCause;
  }[];
  /** The operations that move ports away from the only suspect. `gateway` is their argument. */
  readonly moves: readonly {
    readonly verb: "drain" | "undrain";
    readonly gateway: string;
    readonly from: string;
    /** The faults onto which the operation would move working traffic. It is refused unless all are muted. */
    readonly blockedBy: readonly Pick<ObservedFault, "kind" | "gateways">[];
  }[];
  readonly causedBy: readonly FaultId[];
  /** Set if the fault's finding is muted. The fault then breaks no path. */
  readonly isMuted?: true;
}
