/** The faults that stop packets, and their identity. */
import { isUuid } from "ovsdb-client-ts";
import type { DecidingRow } from "./diagnostic.ts";
import type { FAULT_KINDS } from "./fault-kinds.ts";
import type { ReasonCode } from "./reason-codes.ts";

/** The kind of a `Fault`. */
export type FaultKind = keyof typeof FAULT_KINDS;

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
export type FaultId =
  `${FaultKind | ReasonCode | "behind" | "cut-off" | "overlap" | "no-third-chassis"} ${string}`;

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

/** Returns the UUID in the subject of a fault, if the subject is a row or one of its options. */
export function findFaultRow(id: FaultId | undefined): string | undefined {
  return id?.split(" ").findLast(isUuid);
}

/** Builds the identity of the fault that a component of a zone has not applied its changes. */
export function createLagId(zone: string, component: "controller" | "northd" = "controller"): FaultId {
  return `behind ${zone} ${component}`;
}

/** Builds the identity of the fault that a zone has lost all of its paths. */
export function createCutOffId(zone: string): FaultId {
  return `cut-off ${zone}`;
}

/** Builds the identity of the fault that ports of a zone have no third chassis for a BFD session. */
export function createNoThirdChassisId(zone: string): FaultId {
  return `no-third-chassis ${zone}`;
}

/** Checks whether an identity is that of a kind of fault. The kind of `createLagId` is `behind`. */
export function isFaultOfKind(id: FaultId, kind: FaultKind | "behind" | "cut-off"): boolean {
  return id.startsWith(`${kind} `);
}

/** Builds the identity of the fault that a gateway is not registered in IC-SB, or that other zones cannot use it. */
export function createMissingGatewayId(gateway: string): FaultId {
  return createFaultId("gateway-unknown", null, gateway);
}
