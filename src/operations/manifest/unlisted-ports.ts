/** Finds the transit ports that no manifest lists or owns. */

import type { ZoneView } from "#core/model/index";
import { joinKey, listRouterPorts } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { listTransitSwitchPorts } from "#core/model/transit/transit-ports";
import { ROUTER_PORT_OPTION, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalSwitchPort } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import type { Hint } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import type { Claim } from "./claims.ts";
import type { Drift, DriftContext } from "./drift.ts";
import { describeEntry } from "./drift.ts";
import { findRouter, listLivePorts } from "./existing-ports.ts";
import { findPlatform, getCreator } from "./ownership.ts";

type PortRow = Readonly<Record<string, unknown>> & { readonly _uuid: string };

/** Checks whether neither a manifest nor a platform is responsible for a port. */
type ForeignTest = (table: string, port: PortRow) => boolean;

/** Lists the unlisted ports on the private transits of the manifests and, for a directory, on their routers. */
export function findUnlistedPorts(context: DriftContext): Drift[] {
  const listed = new Set<string>(context.claims.map(({ row }) => row.uuid));
  // A port with an owner is listed, is obsolete, or belongs to a manifest that is missing as a whole.
  const isForeign: ForeignTest = (table, row) =>
    getCreator(table, row) === undefined && !listed.has(row._uuid) && findPlatform(row) === undefined;
  const isPrivateTransit = ({ row, name }: Claim) =>
    TRANSIT_KINDS.some(({ table }) => {
      const [transit] = table === row.table ? context.planned.find(table, "name", name) : [];
      return transit !== undefined && !isSharedTransit(transit);
    });
  const found = [
    ...context.owned.filter(isPrivateTransit).flatMap((claim) => findTransitPorts(context, claim, isForeign)),
    ...(context.isComplete ? findRouterPorts(context, isForeign) : []),
  ];
  return selectDistinct(found, ({ zone, port }) => joinKey(zone ?? "", port));
}

function findRouterPorts(context: DriftContext, isForeign: ForeignTest): Drift[] {
  return context.requests.flatMap(({ zone, specs }) => {
    const view = context.deployment.loadedZones.get(zone)?.view;
    if (view === undefined) return [];
    return [...specs].flatMap(([manifest, { routers = {} }]) =>
      Object.keys(routers).flatMap((router) =>
        listForeignLinks(view, findRouter(view, router), isForeign).map(
          ({ port, isDeclared, transit, routerPort }): Drift => ({
            kind: "unlisted-port",
            manifest,
            port,
            zone: isDeclared ? null : zone,
            text: `no manifest lists port ${port} on ${transit}, which attaches router ${zone}/${router} of manifest "${manifest}"`,
            hints: [
              suggestDetach(zone, router, transit, routerPort),
              isDeclared
                ? `to keep it, list it under the "ports" of ${transit} in manifest "${manifest}"`
                : `to keep it, list ${transit} under the router's "transit_switches" in ${describeEntry(context, [manifest, "zones", zone, "routers", router])}`,
            ],
          }),
        ),
      ),
    );
  });
}

/** Lists the foreign ports that connect a router to transit switches and transit routers. */
function listForeignLinks(view: ZoneView, router: LogicalRouter | undefined, isForeign: ForeignTest) {
  if (router === undefined) return [];
  const { icNb, icNbIndexes } = view;
  const onSwitches = listLivePorts(view, router).flatMap(({ transitSwitch, routerPort, switchPort }) => {
    const declared = icNbIndexes.transitSwitchPortByName.get(switchPort.name);
    if (!isForeign("Logical_Switch_Port", switchPort)) return [];
    if (declared !== undefined && !isForeign("Transit_Switch_Port", declared)) return [];
    const row = icNbIndexes.transitSwitchByName.get(transitSwitch);
    return {
      port: switchPort.name,
      isDeclared: declared !== undefined,
      transit: transitSwitch,
      row,
      routerPort,
    };
  });
  const onRouters = listRouterPorts(view, router).flatMap((routerPort) => {
    const declared = icNbIndexes.transitRouterPortByName.get(routerPort.peer ?? "");
    const row = declared && icNb.Transit_Router.get(declared.tr_uuid);
    if (declared === undefined || row === undefined || !isForeign("Transit_Router_Port", declared)) return [];
    return { port: declared.name, isDeclared: true, transit: row.name, row, routerPort };
  });
  // Incus and kube-ovn mark only the transit switch, not its ports.
  return [...onSwitches, ...onRouters].flatMap(({ row, routerPort, ...link }) =>
    (findPlatform(routerPort) ?? findPlatform(row ?? {})) ? [] : { ...link, routerPort: routerPort.name },
  );
}

function suggestDetach(zone: string, datapath: string, transit: string, routerPort: string): Hint {
  const argv = suggestArgv("detach", `${zone}/${datapath}`, transit, "--router-port", routerPort);
  return { text: "to remove it", argv };
}

/** A port on a transit switch or transit router, and the command that removes it. */
interface ForeignPort {
  readonly zone: string | null;
  readonly name: string;
  readonly detail?: string;
  readonly removal: Hint;
}

function findTransitPorts(context: DriftContext, transit: Claim, isForeign: ForeignTest): Drift[] {
  const { deployment, zones } = context;
  const isSelected = (zone: string) => zones?.includes(zone) !== false && !isPeer(deployment.zones.get(zone));
  const ports = [
    ...listDeclaredPorts(deployment, transit, isForeign, isSelected),
    ...[...deployment.zones.values()].flatMap((zone) => {
      if (transit.kind !== "switches" || !isSelected(zone.name)) return [];
      if (zone.kind !== "loaded") return listRegisteredPorts(deployment, zone.name, transit.name);
      return listLocalPorts(zone.view, transit.name)
        .filter((port) => isForeign("Logical_Switch_Port", port))
        .flatMap((port) => describeLocalPort(zone.name, zone.view, transit.name, port) ?? []);
    }),
  ];
  const { manifest } = transit;
  return ports.map(({ zone, name, detail = "", removal }) => ({
    kind: "unlisted-port",
    manifest,
    port: name,
    zone,
    text: `no manifest lists port ${name}${detail} on ${transit.name}, which is private to manifest "${manifest}"`,
    hints: [
      removal,
      `to keep it, list it in manifest "${manifest}", or set "shared: true" on ${transit.name}`,
    ],
  }));
}

/** Lists the foreign ports that IC-NB declares. */
function listDeclaredPorts(
  { ic, loadedZones }: DeploymentState,
  { row, name: transit }: Claim,
  isForeign: ForeignTest,
  isSelected: (zone: string) => boolean,
): ForeignPort[] {
  return TRANSIT_KINDS.flatMap(({ table, portTable, deleteCommand }) =>
    (ic.icNb[table].get(row.uuid)?.ports ?? []).flatMap((uuid) => {
      const port = ic.icNb[portTable].get(uuid);
      if (port === undefined || !isForeign(portTable, port)) return [];
      const gateway = ic.icSbIndexes.gatewayByName.get(port.chassis);
      const zone = ic.icSb.Availability_Zone.follow(gateway?.availability_zone)?.name;
      if (zone !== undefined && !isSelected(zone)) return [];
      // Deleting only the port of a transit router would leave its peer in the zone.
      const link = findLinkedDatapath(loadedZones.get(zone)?.view, port.name);
      const removal =
        link && zone !== undefined
          ? suggestDetach(zone, link.datapath, transit, link.routerPort)
          : { text: "to remove it", argv: ["ovn-ic-nbctl", deleteCommand, port.name] };
      return { zone: null, name: port.name, removal };
    }),
  );
}

/** Returns the switch or router that a transit router's port connects, and the router port by which `detach` selects it. */
function findLinkedDatapath(view: ZoneView | undefined, port: string) {
  if (view === undefined) return undefined;
  const { nb, nbIndexes } = view;
  const own = nbIndexes.routerPortByName.get(port);
  const ls = own && findAttachedSwitch(view, own);
  if (ls !== undefined) return { datapath: ls.name, routerPort: port };
  const peer = nb.Logical_Router_Port.index("peer").get(port);
  const router = nbIndexes.routerByPort.get(peer?._uuid);
  return peer && router && { datapath: router.name, routerPort: peer.name };
}

/** Lists a zone's ports on a transit switch, except for those that its controller has created or withdrawn. */
function listLocalPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  return listTransitSwitchPorts(view, transitSwitch).filter(
    (port) =>
      port.type !== "remote" &&
      !WITHDRAWN_KEY.has(port) &&
      !view.icNbIndexes.transitSwitchPortByName.has(port.name),
  );
}

/** Returns undefined for the port of a platform that marks only the router port. */
function describeLocalPort(
  zone: string,
  view: ZoneView,
  transitSwitch: string,
  port: LogicalSwitchPort,
): ForeignPort | undefined {
  const { name } = port;
  const routerPort = view.nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(port));
  const router = view.nbIndexes.routerByPort.get(routerPort?._uuid);
  if (routerPort === undefined || router === undefined)
    return { zone, name, removal: { text: "to remove it", argv: ["ovn-nbctl", "lsp-del", name] } };
  if (findPlatform(routerPort) !== undefined) return undefined;
  const label = router.name || router._uuid;
  const removal = suggestDetach(zone, label, transitSwitch, routerPort.name);
  return { zone, name, detail: ` of router ${label}`, removal };
}

/** Lists the ports of an unreadable zone. No manifest lists them, because its zone would have to be readable. */
function listRegisteredPorts({ ic, zones }: DeploymentState, zone: string, transit: string): ForeignPort[] {
  return ic.icSbIndexes.portBySwitch
    .find(transit)
    .filter((port) => port.availability_zone === zones.get(zone)?.row?._uuid)
    .filter((port) => !ic.icNbIndexes.transitSwitchPortByName.has(port.logical_port))
    .map(({ logical_port: name }) => ({
      zone,
      name,
      removal: "its owner is unknown, because the zone cannot be read; repeat the check when it is reachable",
    }));
}
