import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import type { ZoneView } from "#core/model/index";
import { hasGatewayDrainRecord, listPortGateways, resolveTransitPort } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { PortGateway, TopologyPort, TransitDatapath } from "./model.ts";
import type { ProblemIndex } from "./problem-index.ts";

/**
 * Builds the transit switches, the transit routers and their ports. Objects that exist only in IC-SB are
 * included.
 */
export function buildTransits(fleet: FleetState, problemIndex: ProblemIndex): TransitDatapath[] {
  const { icNb, icSb, icNbIndexes, icSbIndexes } = fleet.ic;
  const owners = indexZonesByUuid(fleet);
  const ports = new Map<string, TopologyPort[]>();
  for (const binding of icSb.Port_Binding) {
    const key = transitKey(getTransitKind(binding), binding.transit_switch);
    const port = buildPort(fleet, owners.get(binding.availability_zone), binding, problemIndex);
    const known = ports.get(key);
    if (known === undefined) ports.set(key, [port]);
    else known.push(port);
  }
  const views = [...fleet.zones.values()].flatMap(({ view }) => view ?? []);
  const make = (kind: TransitDatapath["kind"], name: string): TransitDatapath => {
    const row = (kind === "switch" ? icNbIndexes.transitSwitchByName : icNbIndexes.transitRouterByName).get(
      name,
    );
    const [datapath] =
      kind === "switch"
        ? icSbIndexes.datapathBySwitch.find(name)
        : icSbIndexes.datapathByTransitRouter.find(row?._uuid ?? "");
    const own = views.flatMap((view) => findLocalDatapathUuids(view, kind, name));
    return {
      kind,
      name,
      key: datapath === undefined ? null : Number(datapath.tunnel_key),
      ports: ports.get(transitKey(kind, name)) ?? [],
      problems: problemIndex.forRows(row?._uuid, datapath?._uuid, ...own),
    };
  };
  const keys = new Set([
    ...[...icNb.Transit_Switch].map(({ name }) => transitKey("switch", name)),
    ...[...icNb.Transit_Router].map(({ name }) => transitKey("router", name)),
    ...ports.keys(),
  ]);
  return [...keys].map((key) => make(key.startsWith("s") ? "switch" : "router", key.slice(1)));
}

/**
 * Returns the map key for a transit switch or transit router. The key includes the kind, because a switch and
 * a router may have the same name.
 */
function transitKey(kind: TransitDatapath["kind"], name: string): string {
  return `${kind === "switch" ? "s" : "r"}${name}`;
}

function getTransitKind({ type }: PortBinding): TransitDatapath["kind"] {
  return type === "transit-router-port" ? "router" : "switch";
}

/** Finds the logical switches or routers that represent a transit datapath in a zone's NB. */
function findLocalDatapathUuids(
  { nbIndexes }: ZoneView,
  kind: TransitDatapath["kind"],
  name: string,
): string[] {
  const rows = kind === "switch" ? nbIndexes.switchByTransitSwitch : nbIndexes.routerByTransitRouter;
  return [...rows.find(name)].map(({ _uuid }) => _uuid);
}

/**
 * Indexes zones by Availability_Zone UUID. A renamed zone is also indexed by the UUID of the row that still
 * has the zone's former name.
 */
function indexZonesByUuid({ zones }: FleetState): Map<string, ZoneState> {
  const owners = new Map<string, ZoneState>();
  for (const zone of zones.values())
    for (const uuid of [zone.view?.zone, zone.row?._uuid])
      if (uuid != null && !owners.has(uuid)) owners.set(uuid, zone);
  return owners;
}

function buildPort(
  fleet: FleetState,
  zone: ZoneState | undefined,
  binding: PortBinding,
  problemIndex: ProblemIndex,
): TopologyPort {
  const { logical_port: name, external_ids } = binding;
  const { transitSwitchPortByName, transitRouterPortByName } = fleet.ic.icNbIndexes;
  const view = zone?.view ?? null;
  const behind = view === null ? undefined : resolveTransitPort(view, binding);
  const ofRouter = transitRouterPortByName.get(name);
  // The chassis of a transit router port is configured in IC-NB and does not appear in IC-SB.
  const gateway = binding.gateway || (getTransitKind(binding) === "router" && ofRouter?.chassis) || null;
  const [mac = "", ...addresses] = binding.address.split(" ").filter((word) => word !== "");
  return {
    name,
    zone: zone?.name ?? "",
    router: behind?.router.name ?? external_ids.get("router-id") ?? null,
    routerPort: behind?.routerPort.name ?? null,
    mac: mac.includes(":") ? mac : null,
    addresses: addresses.length === 0 ? [...(ofRouter?.networks ?? [])] : addresses,
    key: Number(binding.tunnel_key),
    gateway,
    ...findPortGateways(fleet, view, behind?.routerPort, gateway),
    problems: problemIndex.forRows(
      binding._uuid,
      transitSwitchPortByName.get(name)?._uuid,
      ofRouter?._uuid,
      view?.nbIndexes.switchPortByName.get(name)?._uuid,
      behind?.routerPort._uuid,
      behind?.router._uuid,
    ),
  };
}

/**
 * Finds the active and standby gateways of a port. The zone's SB determines the active gateway, because
 * IC-SB is outdated after a failover until the zone's controller catches up.
 *
 * @param published the chassis to which other zones send the port's traffic
 */
function findPortGateways(
  fleet: FleetState,
  view: ZoneView | null,
  routerPort: LogicalRouterPort | undefined,
  published: string | null,
): Pick<TopologyPort, "active" | "standby"> {
  const describe = (name: string, isPublished: boolean): PortGateway => ({
    name,
    drained: view === null ? null : hasGatewayDrainRecord(view, name),
    published: isPublished,
  });
  const redirect = routerPort && view?.sbIndexes.portByName.get(`cr-${routerPort.name}`);
  const bound = redirect === undefined ? published : view?.sb.Chassis.get(redirect.chassis ?? "")?.name;
  const active = bound == null ? null : describe(bound, bound === published);
  if (view === null) return { active, standby: null };
  const standby = (routerPort === undefined ? [] : listPortGateways(view, routerPort))
    .filter(({ chassis }) => chassis !== bound)
    .map(({ chassis }) => describe(chassis, fleet.ic.icSbIndexes.gatewayByName.has(chassis)));
  return { active, standby };
}
