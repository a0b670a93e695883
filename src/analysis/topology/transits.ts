import { listOtherGateways, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { getNeutronRouterName, hasGatewayDrainRecord } from "#core/model/index";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import type { PortBinding } from "#core/schema/ic-sb";
import { getOrCreate } from "#core/util/maps";
import { findTransitTenants } from "#deployment/domains/tenants";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { listFailedComponents } from "#deployment/liveness/zone-components";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { FindingIndex } from "./finding-index.ts";
import type { PortGateway, TopologyPort, TransitDatapath } from "./model.ts";
import { getRouterId } from "./router-ids.ts";
import { listPortTenantNames } from "./tenant-names.ts";

/**
 * Builds the transit switches, the transit routers and their ports. Objects that exist only in IC-SB are
 * included.
 */
export function buildTransits(deployment: DeploymentState, findingIndex: FindingIndex): TransitDatapath[] {
  const { icNb, icSb, icNbIndexes, icSbIndexes } = deployment.ic;
  const ports = new Map<string, TopologyPort[]>();
  for (const binding of icSb.Port_Binding) {
    const resolved = resolveRegisteredPort(deployment, binding);
    if (getTenantSelection(deployment)?.excludesPort(resolved.zone?.name ?? null, resolved.name)) continue;
    const key = transitKey(resolved.kind === "Transit_Router_Port" ? "router" : "switch", resolved.transit);
    getOrCreate(ports, key, () => []).push(buildPort(deployment, resolved, binding, findingIndex));
  }
  const views = [...deployment.loadedZones.values()].map(({ view }) => view);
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
      findings: findingIndex.forRows(row?._uuid, datapath?._uuid, ...own),
    };
  };
  const keys = new Set([
    ...[...icNb.Transit_Switch].map(({ name }) => transitKey("switch", name)),
    ...[...icNb.Transit_Router].map(({ name }) => transitKey("router", name)),
    ...ports.keys(),
  ]);
  return [...keys]
    .map((key) => make(key.startsWith("s") ? "switch" : "router", key.slice(1)))
    .filter(({ name }) => !getTenantSelection(deployment)?.excludesTransit(name));
}

/**
 * Returns the map key for a transit switch or transit router. The key includes the kind, because a switch and
 * a router may have the same name.
 */
function transitKey(kind: TransitDatapath["kind"], name: string): string {
  return `${kind === "switch" ? "s" : "r"}${name}`;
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

function buildPort(
  deployment: DeploymentState,
  port: ResolvedTransitPort,
  binding: PortBinding,
  findingIndex: FindingIndex,
): TopologyPort {
  const { name, zone, mac, addresses, published, active } = port;
  const view = findView(zone);
  // The routers behind declared ports exchange no routes, so the diagrams omit them.
  const behind = port.kind === "router" ? port : undefined;
  const neutronName = behind?.router && getNeutronRouterName(behind.router);
  const routerId = view && behind?.router && getRouterId(view, behind.router);
  const failed = [...(zone ? listFailedComponents(zone) : []), ...listDownGateways(deployment)];
  const describe = (chassis: string, isPublished: boolean): PortGateway => ({
    name: chassis,
    drained: view === undefined ? null : hasGatewayDrainRecord(view, chassis),
    published: isPublished,
    ...(failed.some((other) => other.zone === zone?.name && other.chassis === chassis) && { failed: true }),
  });
  const others =
    view && behind?.routerPort ? listOtherGateways(resolvePortGateways(view, behind.routerPort)) : [];
  const shared = findTransitTenants(deployment, port.transit)?.ports.get(name);
  const tenants = shared && listPortTenantNames(deployment, shared);
  const findings = findingIndex.forPort(
    zone?.name ?? "",
    binding._uuid,
    port.declaration?._uuid,
    view?.nbIndexes.switchPortByName.get(name)?._uuid,
    behind?.routerPort?._uuid,
    behind?.router?._uuid,
  );
  return {
    name,
    zone: zone?.name ?? "",
    router: behind?.router?.name ?? behind?.routerId ?? null,
    ...(routerId && { routerId }),
    ...(neutronName && { neutronName }),
    routerPort: behind?.routerPort?.name ?? null,
    mac,
    addresses,
    key: Number(binding.tunnel_key),
    ...(isPortInEveryZone(view ?? deployment.ic, name) && { inEveryZone: true }),
    gateway: published,
    active: active === null ? null : describe(active, active === published),
    standby:
      view === undefined
        ? null
        : others.map(({ chassis }) => describe(chassis, view.icSbIndexes.gatewayByName.has(chassis))),
    ...(tenants && { tenants }),
    findings: tenants ? findingIndex.omitOtherTenants(findings, tenants) : findings,
  };
}
