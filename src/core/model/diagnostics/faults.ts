/** The faults that stop packets, and their identity. `analysis/faults/catalog.ts` describes each kind. */
import type { DecidingRow } from "./diagnostic.ts";
import type { ReasonCode } from "./reason-codes.ts";

/** The kind of a `Fault`. A kind that the controller also reports has the name of its reason code. */
export type FaultKind =
  | "port-disabled"
  | "port-not-bound"
  | "router-disabled"
  | "router-port-disabled"
  | "no-router"
  | "no-route"
  | "discard-route"
  | "no-neighbor"
  | "neighbor-unknown"
  | "wrong-mac-binding"
  | "no-switch-port"
  | "no-localnet-port"
  | "no-bridge-mapping"
  | "no-service"
  | "no-backend"
  | "not-translated"
  | "reply-mismatch"
  | "unsupported"
  | "acl"
  | "stateless-acl"
  | "untracked-reply"
  | "arp-dropped"
  | "port-security"
  | "policy"
  | "policy-diverts"
  | "loop"
  | "hop-limit"
  | "too-many-paths"
  | "no-southbound-port-binding"
  | "gateway-router"
  | "no-gateway-chassis"
  | "gateway-not-bound"
  | "gateway-not-interconn"
  | "gateway-mismatch"
  | "no-tunnel"
  | "vxlan-key-range"
  | "datapath-not-local"
  | "switch-port-unusable"
  | "tunnel-key-mismatch"
  | "mac-mismatch"
  | "router-mac-missing"
  | "duplicate-mac"
  | "multicast-mac"
  | "remote-port-missing"
  | "northd-not-working"
  | "gateway-not-working"
  | "not-advertised"
  | "zone-unavailable"
  | "leaves-ovn"
  | "duplicate-address"
  | "address-unknown";

/** A condition that stops packets. Its kind, its zone and its row identify it. */
export interface Fault {
  readonly cause: FaultKind;
  /** The zone that can repair the fault; null if it is not specific to a zone. */
  readonly zone: string | null;
  /** The subject: the row that must be changed, or that is out of date. */
  readonly row?: DecidingRow;
  /** A description that starts in lower case and has no final period. */
  readonly text: string;
  /**
   * The possible causes of this fault, the most specific first. A listed fault need not exist. For example,
   * if a zone lacks its copy of a port, the zone's controller may have stopped. The rows do not show that, so
   * a check must confirm it.
   */
  readonly causedBy?: readonly FaultId[];
}

/** The identity of a fault. Two analyses have found the same fault only if these strings are equal. */
export type FaultId = `${FaultKind | ReasonCode | "behind" | "cut-off" | "overlap"} ${string}`;

/**
 * Builds the identity of a fault.
 *
 * @param kind a kind of fault, or the reason for which a controller rejects a row
 * @param subject the UUID of a row, or the name of an object that has a row in several databases
 */
export function createFaultId(kind: FaultKind | ReasonCode, zone: string | null, subject: string): FaultId {
  return `${kind} ${zone ?? ""} ${subject}`;
}

export function getFaultId({ cause, zone, row, text }: Fault): FaultId {
  return createFaultId(cause, zone, row?.uuid ?? text);
}

/** Builds the identity of the fault that a component of a zone has not applied its changes. */
export function createLagId(zone: string, component: "controller" | "northd" = "controller"): FaultId {
  return `behind ${zone} ${component}`;
}

/** Builds the identity of the fault that a zone has lost all of its paths. */
export function createCutOffId(zone: string): FaultId {
  return `cut-off ${zone}`;
}

/** Checks whether an identity is that of a kind of fault. The kind of `createLagId` is `behind`. */
export function isFaultOfKind(id: FaultId, kind: FaultKind | "behind" | "cut-off"): boolean {
  return id.startsWith(`${kind} `);
}

/** Builds the identity of the fault that a gateway is not registered in IC-SB, or that other zones cannot use it. */
export function createMissingGatewayId(gateway: string): FaultId {
  return createFaultId("gateway-unknown", null, gateway);
}
