import { FIRST_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import { findLowestFreeAddress } from "#core/net/address-allocation";
import { clearHostBits, formatPrefix, isSameAddress, parsePrefix } from "#core/net/prefix";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { ChangeRequest } from "../pipeline/index.ts";
import { findChassisGroupErrors } from "./attach-checks.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { listRouterAddresses } from "./attachment-context.ts";
import { readLinkNetworks } from "./link-networks.ts";
import { getDefaultPortNames } from "./port-names.ts";
import type { AttachRouterSpec } from "./router-spec.ts";
import type { TransitRouterPortSpec } from "./transit-router.ts";
import {
  addTransitRouterPort,
  connectRouter,
  connectSwitch,
  ensureLocalTransitRouterPort,
} from "./transit-router.ts";
import {
  choosePeerPortName,
  choosePortForSwitch,
  findPeeredRouterPort,
  isLogicalRouter,
  listTransitRouterPorts,
  rejectForeignPort,
} from "./transit-router-ports.ts";

/**
 * Plans a link from a transit router to a zone's logical switch or logical router.
 *
 * @throws PreconditionError if the options are invalid
 */
export async function planTransitRouterAttach(
  context: AttachmentContext,
  tr: string,
  options: AttachRouterSpec,
): Promise<ChangeRequest> {
  const { advertise, learn, aggregate, tag, learnTags, awaitsRoutes, gateways = [] } = options;
  if (
    [advertise, learn, aggregate, tag, learnTags].some((candidate) => candidate !== undefined) ||
    awaitsRoutes === true
  )
    throw new PreconditionError(
      "route filters, aggregates, tags and waiting for routes require a transit switch: transit routers do not exchange routes",
      { code: "invalid-argument" },
    );
  if (gateways.length > 1)
    throw new PreconditionError("a transit router port accepts only one gateway", {
      code: "invalid-argument",
    });
  return isLogicalRouter(context)
    ? {
        edits: await planRouterLink(context, tr, options),
        errors: findChassisGroupErrors(context, findPeeredRouterPort(context, tr), options),
      }
    : { edits: await planSwitchLink(context, tr, options) };
}

function normalizeSpec({ addresses = [], mac, gateways = [] }: AttachRouterSpec) {
  return { address: addresses.length > 0 ? addresses : null, mac: mac ?? null, gateway: gateways };
}

async function planSwitchLink(
  context: AttachmentContext,
  tr: string,
  options: AttachRouterSpec,
): Promise<DatabaseEdit[]> {
  const { zone, router: name, nb } = context;
  const { address, mac, gateway } = normalizeSpec(options);
  const port = choosePortForSwitch(context, tr, options);
  rejectForeignPort(context, tr, port, { parts: ["choose another name with ", { option: "routerPort" }] });
  const existing = [...nb.table("Logical_Switch_Port")].find(
    (candidate) => ROUTER_PORT_OPTION.get(candidate) === port,
  );
  const switchPort = options.switchPort ?? existing?.name ?? `lsp-${name}-${tr}`;
  await context.session.refresh({ names: [switchPort] });
  const desired = {
    transitRouter: tr,
    name: port,
    networks: address,
    isAnyNetwork: false,
    mac,
    chassis: gateway[0]?.chassis ?? null,
    suggested: suggestChassis(context),
  };
  const own: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => connectSwitch(txn, name, switchPort, port),
  };
  return [createPortEdit(desired), own];
}

async function planRouterLink(
  context: AttachmentContext,
  tr: string,
  options: AttachRouterSpec,
): Promise<DatabaseEdit[]> {
  const { zone, router, nb } = context;
  const { address, mac, gateway } = normalizeSpec(options);
  const own = findPeeredRouterPort(context, tr);
  const peer = choosePeerPortName(context, tr);
  const hint =
    own === undefined
      ? `rename ${router}, because the port is named after its zone and router`
      : `detach ${router} first`;
  rejectForeignPort(context, tr, peer, hint);
  const [row, duplicate] = nb.table("Logical_Router").index(["name"]).find(router);
  if (row === undefined || duplicate !== undefined)
    throw new PreconditionError(`expected exactly one router named ${router} in zone ${zone}`, {
      code: "failed-precondition",
    });
  const name = options.routerPort ?? own?.name ?? getDefaultPortNames(zone, row, tr).routerPort;
  const existing = listTransitRouterPorts(context, tr).find((port) => port.name === peer);
  // The transit router port may exist without its peer port if an earlier run was interrupted. In that case,
  // choose addresses in the networks of the existing port.
  const chosen =
    own !== undefined || address !== null
      ? null
      : existing === undefined
        ? [(await readLinkNetworks(context.session)).chooseAddress(listRouterAddresses(context))]
        : existing.networks.map(choosePeerAddress);
  const networks = address ?? chosen;
  const chassis = gateway[0]?.chassis ?? null;
  const home = chassis ?? existing?.chassis ?? suggestChassis(context);
  const port = {
    transitRouter: tr,
    name: peer,
    networks: existing === undefined || address !== null ? (networks ?? []).map(choosePeerAddress) : null,
    isAnyNetwork: address === null,
    mac: null,
    chassis,
    suggested: home,
  };
  const link = {
    router,
    name,
    peer,
    networks,
    mac,
    // Traffic enters the zone on the chassis of the transit router port.
    gateways: chassis === null ? null : [{ chassis, priority: FIRST_GATEWAY_PRIORITY }],
    suggested: home === null ? [] : [{ chassis: home, priority: FIRST_GATEWAY_PRIORITY }],
  };
  const edit: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    prerequisite: (txn) => ensureLocalTransitRouterPort(txn, tr, peer),
    prerequisiteError: `the controller of ${zone} has not created port ${peer} yet; retry after the port is created`,
    fill: (txn) => connectRouter(txn, link),
  };
  return [createPortEdit(port), edit];
}

function suggestChassis({ session, zone }: AttachmentContext): string | null {
  return session.suggestGateways(zone)[0]?.chassis ?? null;
}

function createPortEdit(port: TransitRouterPortSpec): DatabaseEdit<"icNb"> {
  return { database: "icNb", zone: null, fill: (txn) => addTransitRouterPort(txn, port) };
}

/**
 * Chooses the peer port's address. The result is the lowest address in the same network as `text`, excluding
 * `text` itself.
 *
 * @throws PreconditionError if the network is too small
 */
function choosePeerAddress(text: string): string {
  const address = parsePrefix(text);
  const other =
    address &&
    findLowestFreeAddress(clearHostBits(address), (candidate) => isSameAddress(candidate, address));
  if (other === null)
    throw new PreconditionError(`the network of ${text} has no free address for the transit router`, {
      code: "resource-exhausted",
    });
  return formatPrefix(other);
}
