/**
 * Detects outdated copies of a transit switch port. The port's own zone copies its gateway and address to IC-SB, and
 * every other zone copies them from there. Traffic to the port is lost while the sender's copy is outdated.
 */

import type { Fault, FaultId, FaultKind } from "#core/model/diagnostics/faults";
import {
  createFaultId,
  createLagId,
  createMissingGatewayId,
  getFaultId,
} from "#core/model/diagnostics/faults";
import { findBoundChassis, findRedirectChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort, icPortRef, memoizePerPass } from "#core/model/index";
import type { FaultZone, PortFault } from "#core/model/routing/router-link-faults";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { hostKeys, isMacKey } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import { findRegistrationObstacle } from "#core/sync/reconcilers/index";
import { listPortFaults } from "../ports/port-faults.ts";
import { findReceivingChassis } from "../ports/receiving-chassis.ts";
import { findConnectedRouterPort } from "../ports/resolved-ports.ts";
import type { DeploymentState, ZoneState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";
import { getTunnelKeys } from "./tunnels.ts";

/** The location and address of a port in one place. An empty value is unset or unknown. */
interface PortLocation {
  readonly gateway: string;
  readonly tunnelAddresses: readonly string[];
  readonly mac: string;
}

/** Lists the differences between a zone's own router port and its row in IC-SB. `name` is that of the switch port. */
export function listUnpublishedChanges(owner: FaultZone, name: string): PortFault[] {
  const { view } = owner;
  const actual = readOwnLocation(view, name);
  if (actual === null) return [];
  const binding = view.icSbIndexes.portByName.get(name);
  const published = binding !== undefined && view.isOwnRow(binding) ? readIcLocation(view, name) : null;
  if (published === null) return [createUnregisteredFault(owner, name)];
  const declared = view.icNbIndexes.transitSwitchPortByName.get(name);
  // The controller publishes the declared chassis, even after the router port has moved.
  if (declared?.chassis === published.gateway && declared.chassis !== actual.gateway) {
    const row: RowRef = { database: "icNb", table: "Transit_Switch_Port", uuid: declared._uuid, name };
    const reason = `its Transit_Switch_Port in IC-NB has chassis ${declared.chassis}`;
    const text = `port ${name} is on gateway ${actual.gateway}, but ${reason}`;
    return [{ cause: "gateway-mismatch", zone: owner.name, row, reason, text }];
  }
  const faults = compareLocations(owner, name, actual, published, "IC-SB");
  return view.icSbIndexes.gatewayByZone.has(view.zone)
    ? faults
    : attributeToGateway(faults, actual, owner.name);
}

/**
 * Lists the faults that make the zone `sender` send a remote port's traffic to the wrong place.
 *
 * If only the sender's copy of the port is outdated, the fault belongs to the sender. If IC-SB is outdated
 * too, the fault belongs to `owner`, the port's own zone. If the owner's databases were not read, IC-SB is
 * assumed to be current.
 */
export function listOutdatedCopies(
  sender: FaultZone,
  owner: ZoneState | undefined,
  name: string,
): PortFault[] {
  const { view } = sender;
  const actual =
    (isLoaded(owner) ? readOwnLocation(owner.view, name) : null) ??
    readIcLocation(view, name) ??
    readChosenLocation(view, owner, name);
  // A port without a gateway has a fault in its own zone.
  if (actual === null || actual.gateway === "") return [];
  const port = view.nbIndexes.switchPortByName.get(name);
  if (port?.type !== "remote" || !view.sbIndexes.portByName.has(name))
    return [createMissingCopyFault(sender, name, `missing from zone ${sender.name}`)];
  const copy = readRemoteLocation(view, port);
  const differences = compareLocations(sender, name, actual, copy, `zone ${sender.name}`);
  if (differences.length === 0) return [];
  // The sender cannot copy a gateway that the owner has not registered.
  if (owner !== undefined && !isLoaded(owner) && !view.icSbIndexes.gatewayByName.has(actual.gateway)) {
    const reason = `gateway ${actual.gateway} is not registered in IC-SB`;
    const text = `port ${name}: ${reason}`;
    return [{ cause: "gateway-not-interconn", zone: owner.name, row: getPortRef(view, name), reason, text }];
  }
  const unpublished = isLoaded(owner) ? listUnpublishedChanges(owner, name) : [];
  const source = view.icSbIndexes.gatewayByName.has(actual.gateway) ? sender : (owner ?? sender);
  const own = view.sbIndexes.chassisByName.has(actual.gateway)
    ? differences
    : attributeToGateway(differences, actual, source.name);
  return own.map((fault) => unpublished.find(({ cause }) => cause === fault.cause) ?? fault);
}

/**
 * Sets the possible causes of a port's faults when a database lacks the port's gateway: the gateway is not
 * registered, or the controller of `zone` has not copied it yet.
 */
function attributeToGateway(
  faults: readonly PortFault[],
  { gateway }: PortLocation,
  zone: string,
): PortFault[] {
  return faults.map((fault) => ({
    ...fault,
    causedBy: [createMissingGatewayId(gateway), createLagId(zone)],
  }));
}

function createUnregisteredFault(owner: FaultZone, name: string): PortFault {
  const obstacle = findRegistrationObstacle(owner.view, name);
  const detail = obstacle === null ? "" : ` (${obstacle.reason})`;
  const fault = createMissingCopyFault(owner, name, `not registered in IC-SB${detail}`);
  return { ...fault, causedBy: [...listObstacleIds(owner, name), ...(fault.causedBy ?? [])] };
}

/** Lists the fault for which a zone's controller refuses a port, if there is one. */
function listObstacleIds({ name: zone, view }: FaultZone, port: string): FaultId[] {
  const obstacle = findRegistrationObstacle(view, port);
  return obstacle === null ? [] : [createFaultId(obstacle.reason, zone, obstacle.decidedBy.uuid)];
}

function createMissingCopyFault({ name: zone, view }: FaultZone, name: string, reason: string): PortFault {
  const causedBy = [createLagId(zone), createLagId(zone, "northd")];
  const text = `port ${name} is ${reason}`;
  return { cause: "remote-port-missing", zone, row: getPortRef(view, name), reason, text, causedBy };
}

function compareLocations(
  { name: zone, view }: FaultZone,
  name: string,
  actual: PortLocation,
  copy: PortLocation,
  place: string,
): PortFault[] {
  const faults: PortFault[] = [];
  const report = (cause: FaultKind, fact: string, current: string, copied: string) => {
    const text = `port ${name} ${fact} ${current}, but its copy in ${place} has ${copied}`;
    const reason = `its copy in ${place} has ${copied} instead of ${current}`;
    faults.push({ cause, zone, row: getPortRef(view, name), reason, text });
  };
  const [[address], [copiedAddress]] = [actual.tunnelAddresses, copy.tunnelAddresses];
  if (actual.gateway !== copy.gateway)
    report("gateway-mismatch", "is on gateway", actual.gateway, copy.gateway || "no gateway");
  else if (
    address &&
    copiedAddress &&
    !copy.tunnelAddresses.some((ip) => actual.tunnelAddresses.includes(ip))
  )
    report("gateway-mismatch", `is on gateway ${actual.gateway} with encap IP`, address, copiedAddress);
  if (actual.mac !== "" && copy.mac !== "" && actual.mac !== copy.mac)
    report("mac-mismatch", "has MAC address", actual.mac, copy.mac);
  return faults;
}

/** Refers to the row in IC-SB, which is the same for all zones, or else to the row in NB. */
function getPortRef({ icSbIndexes, nbIndexes }: ZoneView, name: string): RowRef {
  const binding = icSbIndexes.portByName.get(name);
  if (binding !== undefined) return icPortRef(binding);
  const uuid = nbIndexes.switchPortByName.get(name)?._uuid ?? "";
  return { database: "nb", table: "Logical_Switch_Port", uuid, name };
}

/**
 * Reads the location of a port from the databases of its own zone. Returns null if no interconnection gateway
 * has claimed the router port, or if every zone has its own instance of the port.
 */
const readOwnLocation = memoizePerPass((view: ZoneView, name: string): PortLocation | null => {
  if (isPortInEveryZone(view, name)) return null;
  const routerPort = findConnectedRouterPort(view, name);
  const chassis = routerPort && findRedirectChassis(view, routerPort.name);
  return routerPort && chassis && isIcGateway(chassis)
    ? readSbLocation(view, chassis, [routerPort.mac])
    : null;
});

/** Reads the location of a port without gateway chassis, which depends on the sending zone. */
function readChosenLocation(
  sender: ZoneView,
  owner: ZoneState | undefined,
  name: string,
): PortLocation | null {
  if (!isLoaded(owner)) return null;
  const chassis = findReceivingChassis(sender, owner.view, name);
  const routerPort = findConnectedRouterPort(owner.view, name);
  return chassis && routerPort ? readSbLocation(owner.view, chassis, [routerPort.mac]) : null;
}

const readRemoteLocation = memoizePerPass((view: ZoneView, { name, addresses }: LogicalSwitchPort) =>
  readSbLocation(view, findBoundChassis(view, name), addresses),
);

function readSbLocation(
  { sb }: ZoneView,
  chassis: Chassis | undefined,
  addresses: readonly string[],
): PortLocation {
  const tunnelAddresses = hostKeys(sb.Encap.follow(chassis?.encaps ?? []).map(({ ip }) => ip));
  return { gateway: chassis?.name ?? "", tunnelAddresses, mac: hostKeys(addresses).find(isMacKey) ?? "" };
}

function readIcLocation({ icSb, icSbIndexes }: ZoneView, name: string): PortLocation | null {
  const binding = icSbIndexes.portByName.get(name);
  if (binding === undefined) return null;
  const encaps = icSbIndexes.gatewayByName.get(binding.gateway)?.encaps ?? [];
  const tunnelAddresses = hostKeys(icSb.Encap.follow(encaps).map(({ ip }) => ip));
  return { gateway: binding.gateway, tunnelAddresses, mac: hostKeys([binding.address]).find(isMacKey) ?? "" };
}

/**
 * Checks that two zones have the same tunnel keys for a port. The zone that differs from IC-SB has the fault.
 *
 * @param owner null if the other zone was not read; it is then taken to use the keys in IC-SB
 */
export function findTunnelKeyFault(sender: FaultZone, owner: FaultZone | null, name: string): Fault | null {
  const getKeys = ({ view }: FaultZone) => getTunnelKeys(view, view.sbIndexes.portByName.get(name));
  const binding = sender.view.icSbIndexes.portByName.get(name);
  const [datapath] = sender.view.icSbIndexes.datapathBySwitch.find(binding?.transit_switch ?? "");
  const local = getKeys(sender);
  const published =
    binding && datapath ? { datapathKey: datapath.tunnel_key, portKey: binding.tunnel_key } : local;
  const remote = owner === null ? published : getKeys(owner);
  const isSameDatapath = local.datapathKey === remote.datapathKey;
  if (isSameDatapath && local.portKey === remote.portKey) return null;
  const [assigned, used] = isSameDatapath ? [binding, local.portKey] : [datapath, local.datapathKey];
  const zone = owner !== null && Number(assigned?.tunnel_key) === used ? owner.name : sender.name;
  const row: RowRef =
    isSameDatapath || datapath === undefined
      ? getPortRef(sender.view, name)
      : { database: "icSb", table: "Datapath_Binding", uuid: datapath._uuid, name: datapath.transit_switch };
  const text =
    `tunnel key mismatch for port ${name}: zone ${sender.name} uses datapath ${local.datapathKey}, port ${local.portKey}; ` +
    `${owner === null ? "IC-SB has" : `zone ${owner.name} uses`} datapath ${remote.datapathKey}, port ${remote.portKey}`;
  return {
    cause: "tunnel-key-mismatch",
    zone,
    row,
    text,
    causedBy: [createLagId(zone), createLagId(zone, "northd")],
  };
}

/** Lists the faults that would explain why a zone's copy of a transit switch has no port with an address. */
export function listMissingPortCauses(
  deployment: DeploymentState,
  sender: FaultZone,
  ls: LogicalSwitch,
  address: Address,
): FaultId[] {
  const transit = TRANSIT_SWITCH_KEY.get(ls);
  if (transit === undefined) return [];
  const key = formatAddress(address);
  const routes = sender.view.icSb.Route.index("nexthop")
    .find(key)
    .filter((route) => route.transit_switch === transit);
  const ofOwners = [...deployment.loadedZones.values()].flatMap(({ name, view, row }) => {
    const ports = view.nbIndexes.routerPortByAddress
      .find(key)
      .flatMap((port) => view.nbIndexes.switchPortByRouterPort.find(port.name))
      .filter((port) => findTransitSwitchOfPort(view, port) === transit);
    if (ports.length === 0 && !routes.some((route) => route.availability_zone === row?._uuid)) return [];
    return [
      ...ports.flatMap((port) => listPortFaults(deployment, { name, view }, port).map(getFaultId)),
      // The sender's own port can have the name of the missing one.
      ...ports.flatMap((port) =>
        [{ name, view }, sender].flatMap((zone) => listObstacleIds(zone, port.name)),
      ),
      createLagId(name),
    ];
  });
  return [...ofOwners, createLagId(sender.name)];
}
