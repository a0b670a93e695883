// Finds the pairs of local and remote transit ports that a gateway can test.

import type { MonitoredSchema, OvsdbClient, Replica } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import type { EchoEndpoint } from "#core/net/echo-request";
import { pairEchoEndpoints } from "#core/net/echo-request";
import { findUpperPeer } from "#core/net/point-to-point";
import type { Address, Prefix } from "#core/net/prefix";
import { DATAPATH_TRANSIT_SWITCH_KEY, DISTRIBUTED_PORT_OPTION, PEER_OPTION } from "#core/schema/keys/index";
import type { PortBinding } from "#core/schema/sb";
import { groupByKeys } from "#core/util/group-by";
import { ProblemError } from "#core/util/problem";
import { CHASSIS_NAME_HINT } from "./chassis-name.ts";
import type { LocalGateway } from "./local-gateway.ts";

/** A transit port that is active on this gateway. */
export interface ActiveTransitPort {
  readonly transitSwitch: string;
  readonly switchKey: number;
  /** The switch's side of the port. */
  readonly switchPort: PortBinding;
  /** The connection tracking zone of the switch's side, or 0 if it has none. */
  readonly conntrackZone: number;
  /** The router's side of the port. */
  readonly routerPort: PortBinding;
  readonly routerKey: number;
  /** The port's gateway in IC-SB: empty if there is none, and null if IC-SB is unreadable. */
  readonly publishedGateway: string | null;
}

/** The router port at one end of a path. */
export interface PathEnd {
  readonly name: string;
  /** The manifest that owns the port, if the port was read from NB. */
  readonly manifest: string | undefined;
  /** `options:gateway_mtu`, or null if it has no effect. */
  readonly gatewayMtu: number | null;
}

/** A local port, a remote port on the same transit switch, and their addresses in one family. */
export interface PingTarget {
  readonly local: ActiveTransitPort;
  readonly remotePort: string;
  /** The remote zone, or null if IC-SB is unreadable or lacks the port. */
  readonly zone: string | null;
  /** False if the remote port is in IC-SB but not in this zone's SB. */
  readonly isInSb: boolean;
  /** The remote gateway, or null if the remote port is not bound. */
  readonly gateway: string | null;
  /** The manifest that owns the local port, if the NB of this zone was read. */
  readonly localManifest?: string | undefined;
  /** Present if the NB of the remote zone was read. */
  readonly remoteRouterPort?: PathEnd | undefined;
  /** The transit addresses and the remote port's tunnel key, or null if the ports have no common subnet. */
  readonly addresses: {
    readonly source: EchoEndpoint;
    readonly destination: EchoEndpoint;
    readonly remoteKey: number;
    /** The end that has the lower address, if the subnet is a /31. */
    readonly lowerEnd?: "local" | "remote";
  } | null;
}

/** The zone names in IC-SB, and the transit switch, zone and gateway of each port. */
export interface ZoneDirectory {
  readonly zones: readonly string[];
  readonly ports: ReadonlyMap<
    string,
    { readonly transitSwitch: string; readonly zone: string | null; readonly gateway: string }
  >;
}

const ZONE_TABLES = {
  Availability_Zone: { columns: ["name"] },
  Port_Binding: { columns: ["logical_port", "transit_switch", "gateway", "availability_zone"] },
} as const;

/** A replica of the zones and their ports in IC-SB. */
type ZoneReplica = Replica<Schemas["icSb"], MonitoredSchema<Schemas["icSb"], typeof ZONE_TABLES>>;

/** Replicates the columns that `buildZoneDirectory` reads. */
export function replicateZones(icSb: OvsdbClient<Schemas["icSb"]>): ZoneReplica {
  return icSb.replica(ZONE_TABLES);
}

/** Returns the zones and their ports. */
export function buildZoneDirectory(icSb: ZoneReplica): ZoneDirectory {
  const [zones, ports] = [[...icSb.table("Availability_Zone")], [...icSb.table("Port_Binding")]];
  const names = new Map(zones.map(({ _uuid, name }) => [_uuid, name]));
  return {
    zones: [...names.values()],
    ports: new Map(
      ports.map((port) => [
        port.logical_port,
        {
          transitSwitch: port.transit_switch,
          gateway: port.gateway,
          zone: names.get(port.availability_zone) ?? null,
        },
      ]),
    ),
  };
}

const REPLICATED_PORT_TYPES = ["patch", "l3gateway", "chassisredirect", "remote"];
const TRANSIT_PORT_TABLES = {
  Chassis: { columns: ["name"] },
  Datapath_Binding: {},
  HA_Chassis_Group: { columns: ["ref_chassis"] },
  Port_Binding: { where: REPLICATED_PORT_TYPES.map((type) => ["type", "==", type] as const) },
} as const;

/** A replica of the chassis, datapaths and transit ports in a zone's SB. */
export type TransitPortReplica = Replica<
  Schemas["sb"],
  MonitoredSchema<Schemas["sb"], typeof TRANSIT_PORT_TABLES>
>;

/** Replicates the rows that `findPingTargets` and `Hypervisors` read. VM ports are excluded. */
export function replicateTransitPorts(sb: OvsdbClient<Schemas["sb"]>): TransitPortReplica {
  return sb.replica(TRANSIT_PORT_TABLES);
}

/**
 * Returns the targets of a gateway, or null if the gateway has no active transit port.
 *
 * @throws ProblemError if the gateway is not registered
 */
export function findPingTargets(
  sb: TransitPortReplica,
  gateway: LocalGateway,
  directory: ZoneDirectory | null,
): PingTarget[] | null {
  const [chassis, datapaths] = [[...sb.table("Chassis")], [...sb.table("Datapath_Binding")]];
  const self = chassis.find(({ name }) => name === gateway.name);
  if (self === undefined)
    throw new ProblemError(`chassis ${gateway.name} is not registered in the zone's SB`, {
      code: "unknown-gateway",
      hints: ["check that ovn-controller is running on this host", CHASSIS_NAME_HINT],
    });
  const ports = [...sb.table("Port_Binding")].sort((a, b) =>
    a.logical_port.localeCompare(b.logical_port, "en"),
  );
  const portsByName = new Map(ports.map((port) => [port.logical_port, port]));
  const datapathsByUuid = new Map(datapaths.map((datapath) => [datapath._uuid, datapath]));
  // A patch port can still refer to a chassis to which its router was previously pinned.
  const activeRouterPorts = new Set(
    ports
      .filter((port) => port.chassis === self._uuid && port.type !== "patch")
      .map((port) => DISTRIBUTED_PORT_OPTION.get(port) ?? port.logical_port),
  );
  const active = ports.flatMap((switchPort): ActiveTransitPort[] => {
    const datapath = datapathsByUuid.get(switchPort.datapath);
    const transitSwitch = DATAPATH_TRANSIT_SWITCH_KEY.get(datapath);
    const routerPort = portsByName.get(PEER_OPTION.get(switchPort) ?? "");
    if (datapath === undefined || transitSwitch === undefined || routerPort === undefined) return [];
    if (!activeRouterPorts.has(routerPort.logical_port)) return [];
    const routerKey = Number(datapathsByUuid.get(routerPort.datapath)?.tunnel_key);
    const publishedGateway = directory && (directory.ports.get(switchPort.logical_port)?.gateway ?? "");
    return [
      {
        transitSwitch,
        switchKey: Number(datapath.tunnel_key),
        switchPort,
        conntrackZone: gateway.getConntrackZone(switchPort.logical_port),
        routerPort,
        routerKey,
        publishedGateway,
      },
    ];
  });
  if (active.length === 0) return null;
  const chassisNames = new Map(chassis.map(({ _uuid, name }) => [_uuid, name]));
  const remotePorts = groupByKeys(ports, ({ type, datapath }) => (type === "remote" ? [datapath] : []));
  const missingPorts = groupByKeys(directory?.ports ?? [], ([name, { transitSwitch }]) =>
    portsByName.has(name) ? [] : [transitSwitch],
  );
  return active.flatMap((local): PingTarget[] => {
    const localZone = directory?.ports.get(local.switchPort.logical_port)?.zone;
    const present = (remotePorts.get(local.switchPort.datapath) ?? []).flatMap((remote) => {
      const pairs = pairEchoEndpoints(local.routerPort.mac, remote.mac).map((pair) => ({
        ...pair,
        remoteKey: Number(remote.tunnel_key),
        ...locateLowerEnd(pair.source.address, pair.destination.address),
      }));
      return (pairs.length > 0 ? pairs : [null]).map((addresses) => ({
        local,
        remotePort: remote.logical_port,
        zone: directory?.ports.get(remote.logical_port)?.zone ?? null,
        isInSb: true,
        gateway: (remote.chassis && chassisNames.get(remote.chassis)) ?? null,
        addresses,
      }));
    });
    const missing = (missingPorts.get(local.transitSwitch) ?? [])
      .filter(([, { zone }]) => zone !== localZone)
      .map(([remotePort, { zone }]) => ({
        local,
        remotePort,
        zone,
        isInSb: false,
        gateway: null,
        addresses: null,
      }));
    return [...present, ...missing];
  });
}

function locateLowerEnd(source: Prefix, destination: Address) {
  if (findUpperPeer(source) !== undefined) return { lowerEnd: "local" } as const;
  return findUpperPeer({ ...destination, length: source.length }) && ({ lowerEnd: "remote" } as const);
}

/** Returns the other zones that have no target, such as a zone that is attached only to a transit router. */
export function listUntestedZones(directory: ZoneDirectory, targets: readonly PingTarget[]): string[] {
  const covered = new Set(
    targets.flatMap(({ zone, local }) => [zone, directory.ports.get(local.switchPort.logical_port)?.zone]),
  );
  return directory.zones.filter((zone) => !covered.has(zone)).sort();
}
