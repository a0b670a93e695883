// `ovn-ic attach ROUTER TR` and `attach SWITCH TR`: a transit router has a port that leads to a switch of the
// zone, as any router has, or to a port of a router there.

import type { DatabaseEdit } from "#core/admin/index";
import {
  addTransitRouterPort,
  connectRouter,
  connectSwitch,
  disconnectRouter,
  disconnectSwitch,
  ensureLocalTransitRouterPort,
  PreconditionError,
  removeTransitRouterPort,
} from "#core/admin/index";
import { findLowestFreeAddress } from "#core/net/address-allocation";
import { clearHostBits, formatPrefix, isSameAddress, parsePrefix } from "#core/net/prefix";
import type { TransitRouterPort } from "#core/schema/ic-nb";
import type { EditStep } from "../shared/admin/confirm-and-apply.ts";
import { createEditStep } from "../shared/admin/confirm-and-apply.ts";
import { findUnusedNetworkAddress } from "./addresses.ts";
import type { Opened, Options } from "../shared/admin/attachment.ts";
import { suggested } from "../shared/admin/attachment.ts";

export function isTransitRouter({ icNb }: Opened, name: string): boolean {
  return (
    icNb.table("Transit_Switch").index(["name"]).get(name) === undefined &&
    icNb.table("Transit_Router").index(["name"]).get(name) !== undefined
  );
}

/** Whether it is a router of the zone that is meant, and no switch. @throws Refusal */
function isLogicalRouter({ zone, router: name, nb }: Opened): boolean {
  const [isOne, isOther] = [
    nb.table("Logical_Router").index(["name"]).count(name) > 0,
    nb.table("Logical_Switch").index(["name"]).count(name) > 0,
  ];
  if (isOne !== isOther) return isOne;
  throw new PreconditionError(
    isOne
      ? `zone ${zone} has a router and a switch called ${name}: one of them needs another name`
      : `zone ${zone} has neither a router nor a switch called ${name}`,
  );
}

function listTransitRouterPorts({ icNb }: Opened, tr: string): TransitRouterPort[] {
  const router = icNb.table("Transit_Router").index(["name"]).get(tr);
  return (router?.ports ?? []).flatMap((uuid) => icNb.table("Transit_Router_Port").get(uuid) ?? []);
}

/** @throws Refusal */
export function planTransitRouterAttach(context: Opened, tr: string, options: Options): EditStep[] {
  const { advertise, learn, tag, wait, gateway = [] } = options;
  if ([advertise, learn, tag].some((one) => one !== undefined) || wait === true)
    throw new PreconditionError(
      "nobody advertises or learns routes over a transit router: --advertise, --learn, --tag and --wait are for transit switches",
    );
  if (gateway.length > 1)
    throw new PreconditionError("a port of a transit router is on one chassis: name one --gateway");
  return isLogicalRouter(context)
    ? planRouterLink(context, tr, options)
    : planSwitchLink(context, tr, options);
}

export function planTransitRouterDetach(context: Opened, tr: string, options: Options): EditStep[] {
  const { zone, router: name, nb, icNb } = context;
  const isOne = isLogicalRouter(context);
  const port = isOne ? choosePeerPortName(context, tr) : choosePortForSwitch(context, tr, options);
  const leave = isOne ? disconnectRouter : disconnectSwitch;
  const own: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => leave(txn, name, port) };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => removeTransitRouterPort(txn, tr, port),
  };
  return [createEditStep(own, nb), createEditStep(icEdit, icNb)];
}

/** The port that a switch leads to already, or the name of a new one, which all zones are to have. */
function choosePortForSwitch(context: Opened, tr: string, { routerPort }: Options): string {
  const { zone, router: name, nb } = context;
  const ports = listTransitRouterPorts(context, tr).map((port) => port.name);
  const known = (nb.table("Logical_Switch").index(["name"]).find(name)[0]?.ports ?? [])
    .map((uuid) => nb.table("Logical_Switch_Port").get(uuid)?.options.get("router-port"))
    .find((port) => port !== undefined && ports.includes(port));
  return routerPort ?? known ?? `trp-${tr}-${zone}-${name}`;
}

function normalizeAttachOptions({ address = [], mac = "", gateway = [] }: Options) {
  return { address: address.length > 0 ? address : null, mac: mac === "" ? null : mac, gateway };
}

function planSwitchLink(context: Opened, tr: string, options: Options): EditStep[] {
  const { zone, router: name, nb, icNb } = context;
  const { address, mac, gateway } = normalizeAttachOptions(options);
  const port = choosePortForSwitch(context, tr, options);
  const existing = [...nb.table("Logical_Switch_Port")].find(
    (one) => one.options.get("router-port") === port,
  );
  const switchPort = options.switchPort ?? existing?.name ?? `lsp-${name}-${tr}`;
  const desired = {
    transitRouter: tr,
    name: port,
    networks: address,
    isAnyNetwork: false,
    mac,
    chassis: gateway[0]?.chassis ?? null,
    suggested: suggested(context)[0]?.chassis ?? null,
  };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => addTransitRouterPort(txn, desired),
  };
  const own: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => connectSwitch(txn, name, switchPort, port),
  };
  return [createEditStep(icEdit, icNb), createEditStep(own, nb)];
}

/** The transit router's port that a router leads to already, or the name of a new one. */
function choosePeerPortName(context: Opened, tr: string): string {
  const { zone, router: name } = context;
  return findPeeredRouterPort(context, tr)?.peer ?? `trp-${tr}-${zone}-${name}`;
}

function findPeeredRouterPort(context: Opened, tr: string) {
  const { router: name, nb } = context;
  const peers = new Set<string | null>(listTransitRouterPorts(context, tr).map((port) => port.name));
  return (nb.table("Logical_Router").index(["name"]).get(name)?.ports ?? [])
    .flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid) ?? [])
    .find(({ peer }) => peers.has(peer));
}

function planRouterLink(context: Opened, tr: string, options: Options): EditStep[] {
  const { zone, router, nb, icNb } = context;
  const { address, mac, gateway } = normalizeAttachOptions(options);
  const own = findPeeredRouterPort(context, tr);
  const peer = choosePeerPortName(context, tr);
  const name = options.routerPort ?? own?.name ?? `lrp-${router}-${tr}`;
  const existing = listTransitRouterPorts(context, tr).find((port) => port.name === peer);
  // It may have been cut off after the first step.
  const chosen =
    own !== undefined
      ? null
      : existing === undefined
        ? [findUnusedNetworkAddress(context)]
        : existing.networks.map(choosePeerAddress);
  const networks = address ?? chosen;
  const chassis = gateway[0]?.chassis ?? null;
  const home = chassis ?? existing?.chassis ?? suggested(context)[0]?.chassis ?? null;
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
    // Packets come in where the transit router's port is.
    gateways: chassis === null ? null : [{ chassis, priority: DEFAULT_GATEWAY_PRIORITY }],
    suggested: home === null ? [] : [{ chassis: home, priority: DEFAULT_GATEWAY_PRIORITY }],
  };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => addTransitRouterPort(txn, port),
  };
  const edit: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    prerequisite: (txn) => ensureLocalTransitRouterPort(txn, tr, peer),
    prerequisiteError: `the controller of ${zone} has not made port ${peer} yet: run it again once it has`,
    fill: (txn) => connectRouter(txn, link),
  };
  return [createEditStep(icEdit, icNb), createEditStep(edit, nb)];
}

const DEFAULT_GATEWAY_PRIORITY = 20;

/** The other end of a link: the lowest address of the same network. @throws Refusal */
function choosePeerAddress(text: string): string {
  const address = parsePrefix(text);
  const other =
    address && findLowestFreeAddress(clearHostBits(address), (one) => isSameAddress(one, address));
  if (other === null)
    throw new PreconditionError(`the network of ${text} has no second address, for the transit router`);
  return formatPrefix(other);
}
