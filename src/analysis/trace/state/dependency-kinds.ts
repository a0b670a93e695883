/** The ways in which a trace can depend on a chassis. `chassis-dependencies.ts` records them. */

import type { Chassis, PortBinding } from "#core/schema/sb";
import type { LoadedZone, ZoneState } from "#deployment/state/deployment-state";

/** The place of a packet, a port or a connection. */
export interface ChassisLocation {
  /** null if unknown. */
  readonly chassis: Chassis | null;
  /** The binding that has selected the chassis. Without one, the location cannot move. */
  readonly binding: PortBinding | undefined;
}

/** A packet is sent from one location to another. It needs a tunnel unless both are on one chassis. */
export interface TunnelDependency {
  readonly on: "tunnel";
  readonly zone: LoadedZone;
  readonly receiver: ZoneState;
  readonly from: ChassisLocation;
  readonly to: ChassisLocation;
}

/** The reason why a trace compares two locations. */
export type ColocationSubject = "connection" | "load-balancer" | "delivery" | "remote-port";

/** The reason why a trace reads the settings of a chassis. */
export type SettingsSubject =
  | "peer"
  | "localnet"
  | "packet-mark"
  | "bridged-redirect"
  | "gateway-access"
  | "tunnel-return"
  | "recirculation";

export type ChassisDependency =
  | TunnelDependency
  /** Whether two locations are on one chassis. */
  | {
      readonly on: "colocation";
      readonly subject: ColocationSubject;
      readonly from: ChassisLocation;
      readonly to: ChassisLocation;
    }
  /** Any other property, such as the datapath type or the bridge mappings. Only a new trace can evaluate it. */
  | { readonly on: "settings"; readonly subject: SettingsSubject };
