/** How far a packet has come on one of its ways. Nothing in it changes: ways part, and go on from there. */

import { chassisSettingFix, setGatewayFix } from "../diagnostics/fixes.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import { routerPortRef } from "../model/index.ts";
import type { Address } from "../net/prefix.ts";
import { findGatewayMisconfiguration } from "../reconcilers/index.ts";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { Chassis, PortBinding } from "../schema/sb.ts";
import type { LoadedZone } from "../state/fleet-state.ts";
import type { TracePacket } from "./packet.ts";
import type { TraceObstacle, TraceStep } from "./steps.ts";
import { findBoundChassis, findTunnel, getTunnelKeys } from "./tunnels.ts";
import type { OpenZoneSegment, ZoneSegment } from "./zone-segments.ts";
import { buildMicroflow, closeSegment } from "./zone-segments.ts";

/** An address that took the place of another one: an answer gets the old one back there. */
export interface AddressRewrite {
  /** The uuid of the router or switch that does it. */
  readonly place: string;
  readonly row: RowRef;
  readonly side: "source" | "destination";
  readonly from: Address;
  readonly to: Address;
}

export interface TraceState {
  readonly zone: LoadedZone;
  readonly packet: TracePacket;
  /** Where it is; null if that isn't known. */
  readonly chassis: Chassis | null;
  readonly steps: readonly TraceStep[];
  readonly obstacles: readonly TraceObstacle[];
  readonly rewritten: readonly AddressRewrite[];
  /** What was done to the question, if this is the answer. */
  readonly requestRewrites: readonly AddressRewrite[];
  /** What it has done in each zone. */
  readonly segments: readonly ZoneSegment[];
  readonly openSegment: OpenZoneSegment | null;
  /** Where it has been, to find out that it goes round in a circle. */
  readonly visited: readonly string[];
  /** The port or router where it has arrived. */
  readonly deliveredTo: RowRef | null;
}

/** Where a packet goes next. */
export type NextStage =
  | {
      readonly to: "switch";
      readonly trail: TraceState;
      readonly ls: LogicalSwitch;
      /** By which it comes in. */
      readonly port: LogicalSwitchPort;
      readonly nexthop: Address;
    }
  | { readonly to: "router"; readonly trail: TraceState; readonly port: LogicalRouterPort }
  | { readonly to: "end"; readonly trail: TraceState };

export function endTrace(trail: TraceState): NextStage[] {
  return [{ to: "end", trail }];
}

export function addSteps(trail: TraceState, ...steps: readonly TraceStep[]): TraceState {
  return { ...trail, steps: [...trail.steps, ...steps] };
}

/** What is in the way, in the zone where the packet is. It is followed further all the same, if it can be. */
export function addObstacle(
  trail: TraceState,
  {
    certain = true,
    ...obstacle
  }: Omit<TraceObstacle, "certain" | "zone" | "after"> & { readonly certain?: boolean },
  zone: string | null = trail.zone.name,
): TraceState {
  const { openSegment, obstacles, steps } = trail;
  const met = { ...obstacle, zone, after: steps.length, certain };
  const isKnown = obstacles.some(({ cause, row }) => cause === met.cause && row?.uuid === met.row?.uuid);
  return {
    ...trail,
    obstacles: isKnown ? obstacles : [...obstacles, met],
    openSegment: openSegment && { ...openSegment, obstacles: [...openSegment.obstacles, met] },
  };
}

/**
 * The packet comes into a zone by a port of a switch.
 *
 * @param from the MAC that it comes from, if that is known
 */
export function enterZone(
  trail: TraceState,
  port: string,
  from: string | undefined,
  to: string | undefined,
): TraceState {
  const { zone, packet, rewritten } = trail;
  const microflow = buildMicroflow(packet, port, from, to);
  if (microflow === null) return trail;
  const begun = { zone: zone.name, microflow, isReply: packet.isReply, obstacles: [] };
  return { ...trail, openSegment: { ...begun, rewritten: rewritten.length } };
}

/** @param port by which it leaves, or arrives; null: it gets to none */
export function leaveZone(trail: TraceState, port: string | null): TraceState {
  const { openSegment, segments, rewritten } = trail;
  if (openSegment === null) return trail;
  const ended = closeSegment(openSegment, rewritten.length, port);
  return { ...trail, openSegment: null, segments: [...segments, ended] };
}

/** The packet goes to another chassis of the zone, or stays where it is. */
export function moveToChassis(
  trail: TraceState,
  chassis: Chassis,
  binding: PortBinding | undefined,
): TraceState {
  const { zone, chassis: from } = trail;
  const there = { ...trail, chassis };
  if (from === null || from._uuid === chassis._uuid) return there;
  const row: RowRef = { database: "sb", table: "Chassis", uuid: chassis._uuid, name: chassis.name };
  const tunnel = findTunnel(zone.view, from, chassis);
  if (tunnel === null)
    return addObstacle(there, {
      cause: "no-tunnel",
      text: `chassis ${from.name} and ${chassis.name} have no type of tunnel in common`,
      row,
    });
  return addSteps(there, {
    kind: "tunnel",
    zone: zone.name,
    row,
    type: tunnel.type,
    from: { chassis: from.name, address: tunnel.from },
    to: { chassis: chassis.name, address: tunnel.to },
    overhead: tunnel.overhead,
    ...getTunnelKeys(zone.view, binding),
  });
}

/** What is wrong with the gateway of a router's port on a transit switch, if anything is. */
export function checkPortGateway(
  trail: TraceState,
  zone: LoadedZone,
  port: LogicalRouterPort,
  bound = true,
): TraceState {
  const { view, name } = zone;
  const mistake = findGatewayMisconfiguration(view, port, bound);
  if (mistake === null) return trail;
  const row = routerPortRef(port);
  const chassis = findGatewayChassis(view, port);
  const fix =
    mistake.reason === "gateway-not-interconn" && chassis !== undefined
      ? { fix: chassisSettingFix(name, chassis, "ovn-is-interconn=true") }
      : mistake.reason === "no-gateway-chassis"
        ? { fix: setGatewayFix(zone, row) }
        : mistake.reason === "gateway-not-bound"
          ? { fix: { zone: null, argv: ["ovn-ic", "doctor", "--explain", "IC0404"] } }
          : {};
  const text = `port ${port.name} of a router: ${mistake.text}`;
  return addObstacle(trail, { cause: mistake.reason, text, row, ...fix }, name);
}

/** The chassis that has a router's port for all others. */
export function findGatewayChassis(view: ZoneView, { name }: LogicalRouterPort): Chassis | undefined {
  return findBoundChassis(view, view.sbIndexes.portByName.get(`cr-${name}`));
}
