/** Chooses the settings that manifests omit and that depend on the other ports: the gateways and `gateway_mtu`. */
import type { ZoneView } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { CREATOR_KEY, GATEWAY_MTU_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { findAgreedMtu } from "../attach/gateway-mtu.ts";
import type { UnassignedPort } from "../attach/gateway-order.ts";
import { copyGatewayOrders } from "../attach/gateway-order.ts";
import { listLocalRouterPorts } from "../attach/local-ports.ts";
import { getDefaultPortNames } from "../attach/port-names.ts";
import type { PlanningSession } from "../pipeline/index.ts";
import { SimulatedDeployment } from "../pipeline/index.ts";
import { findEarlierGateways, listsGateways } from "./apply-gateways.ts";
import type { DesiredAttachment, ZoneRequest } from "./apply-zone.ts";
import { findExistingPort, findRouter, findWithdrawnPort } from "./existing-ports.ts";
import { isOwnedOption } from "./ownership.ts";
import { findPortRecord } from "./saved-gateways.ts";

/** A port that a manifest lists. `row` is undefined if the change creates the router port. */
interface ListedPort extends DesiredAttachment {
  readonly zone: string;
  readonly name: string;
  readonly row: LogicalRouterPort | undefined;
}

type ListEdits = (requests: readonly ZoneRequest[]) => DatabaseEdit[];

/**
 * Completes the requests with the settings that their ports copy from other ports.
 *
 * @param listEdits returns the edits of the whole change, except for the deletions in IC-NB
 * @throws PreconditionError if an edit cannot be applied
 */
export async function addPortDefaults(
  session: PlanningSession,
  requests: readonly ZoneRequest[],
  listEdits: ListEdits,
): Promise<ZoneRequest[]> {
  const zones = requests.map((request) => inspectZone(session, request));
  const edits = listEdits(zones.map(({ request }) => request));
  const unassigned = zones.flatMap((zone) => zone.unassigned);
  const copied = groupByKeys(await copyGatewayOrders(session, unassigned, edits), ([{ zone }]) => [zone]);
  const listed = zones.flatMap((zone) => zone.listed);
  const copiedMtus = await copyMtus(session, listed, edits);
  return zones.map(({ request }) => ({
    ...request,
    copiedGateways: new Map(copied.get(request.zone)?.map(([port, order]) => [port.routerPort, order])),
    copiedMtus,
  }));
}

function inspectZone(session: PlanningSession, request: ZoneRequest) {
  const { zone } = request;
  const view = session.deployment().loadedZones.get(zone)?.view;
  if (view === undefined) return { request, listed: [], unassigned: [] };
  const listed = listPorts(view, request);
  const reset = listResetPorts(session, view, request, listed);
  const gateways = reset.size === 0 ? request.defaultGateways : session.suggestGateways(zone, reset);
  const bySwitch = groupByKeys(listed, ({ transitSwitch }) => [transitSwitch]);
  const added = listed
    .filter(({ name, spec }) => !listsGateways(spec) && !reset.has(name))
    .map(({ transitSwitch, name }): UnassignedPort => {
      const hasListedNeighbor = (bySwitch.get(transitSwitch)?.length ?? 0) > 1;
      return { zone, transitSwitch, routerPort: name, gateways, hasListedNeighbor };
    });
  const returned = [...reset].flatMap((routerPort): UnassignedPort[] => {
    const row = view.nbIndexes.routerPortByName.get(routerPort);
    const transitSwitch = row && findTransitSwitchOfRouterPort(view, row);
    return transitSwitch === undefined ? [] : [{ zone, transitSwitch, routerPort, gateways, isReset: true }];
  });
  return { request: { ...request, defaultGateways: gateways }, listed, unassigned: [...added, ...returned] };
}

function listPorts(view: ZoneView, { zone, attachments }: ZoneRequest): ListedPort[] {
  return attachments.flatMap((attachment) => {
    const router = findRouter(view, attachment.router);
    if (router === undefined) return [];
    const name =
      (findExistingPort(view, attachment) ?? findWithdrawnPort(view, attachment))?.routerPort.name ??
      attachment.spec.router_port ??
      getDefaultPortNames(zone, router, attachment.transitSwitch).routerPort;
    return { ...attachment, zone, name, row: view.nbIndexes.routerPortByName.get(name) };
  });
}

/** Returns the names of the ports whose gateways are no longer listed, and that have none to return to. */
function listResetPorts(
  session: PlanningSession,
  view: ZoneView,
  request: ZoneRequest,
  listed: readonly ListedPort[],
): Set<string> {
  const specs = new Map(listed.map(({ name, spec }) => [name, spec]));
  const returning = [...view.nb.Logical_Router_Port].filter((port) => {
    const owner = findPortRecord(port)?.owner;
    if (owner === undefined || !request.specs.has(owner)) return false;
    const spec = specs.get(port.name);
    // A manifest's own port keeps its gateways until it is pruned.
    return spec === undefined
      ? CREATOR_KEY.get(view.nbIndexes.switchPortByRouterPort.get(port.name)) !== owner
      : !listsGateways(spec);
  });
  if (returning.length === 0) return new Set();
  const txn = session.openZone("nb", request.zone).draft();
  return new Set(returning.flatMap((port) => (findEarlierGateways(txn, request, port) ? [] : port.name)));
}

/** Returns the `gateway_mtu` that new ports copy, by transit switch. The other ports count as they will be after the change. */
async function copyMtus(
  session: PlanningSession,
  listed: readonly ListedPort[],
  edits: readonly DatabaseEdit[],
): Promise<Map<string, string>> {
  const listsMtu = ({ spec }: ListedPort) => spec.options?.[GATEWAY_MTU_OPTION.name] !== undefined;
  const isCopying = (port: ListedPort) => port.row === undefined && !listsMtu(port);
  const bySwitch = [...groupByKeys(listed, ({ transitSwitch }) => [transitSwitch])].filter(([, ports]) =>
    ports.some(isCopying),
  );
  if (bySwitch.length === 0) return new Map();
  const deployment = await session.refresh({ switches: bySwitch.map(([name]) => name) });
  const mayHaveMtu = (port: LogicalRouterPort) =>
    GATEWAY_MTU_OPTION.has(port) || isOwnedOption(port.external_ids, GATEWAY_MTU_OPTION.name);
  // Most switches do not use the option, and need no simulation.
  const candidates = bySwitch.filter(
    ([name, ports]) =>
      ports.some(listsMtu) ||
      [...deployment.loadedZones.values()].some(({ view }) =>
        listLocalRouterPorts(view, name).some(mayHaveMtu),
      ),
  );
  if (candidates.length === 0) return new Map();
  const simulation = new SimulatedDeployment(deployment);
  for (const edit of edits) await simulation.apply(edit);
  const planned = simulation.getState();
  return new Map(
    candidates.flatMap(([name, ports]) => {
      const mtu = findAgreedMtu(planned, name, ports.filter(isCopying));
      return mtu === undefined ? [] : [[name, mtu]];
    }),
  );
}
