import { datumEquals } from "ovsdb-client-ts";
import { listTransitSwitchPorts } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import {
  AGGREGATE_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
  ROUTE_TAG_OPTION,
  TAG_RULES_OPTION,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import { suggestArgv } from "#core/util/suggested-commands";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import { applyGatewayDrains } from "../gateway/gateway-drain.ts";
import type { AddressPool } from "../ipam/address-pool.ts";
import { describeDeniedReservations, isReservationDenied } from "../ipam/denied-reservations.ts";
import { requireAddressPool } from "../ipam/reservations.ts";
import type { ChangeRequest } from "../pipeline/index.ts";
import { chooseAddresses } from "./addresses.ts";
import type { AttachmentPorts, AttachmentSpec } from "./attach.ts";
import { ensureAttachment, ensureLocalSwitch, mayRequestKey } from "./attach.ts";
import {
  findChassisGroupErrors,
  findRouteOptionWarnings,
  findRouterAggregateWarnings,
  findTagRuleErrors,
} from "./attach-checks.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { listRouterAddresses, readAttachment } from "./attachment-context.ts";
import { findAgreedMtu } from "./gateway-mtu.ts";
import { copyGatewayOrders } from "./gateway-order.ts";
import { readLinkNetworks } from "./link-networks.ts";
import { getDefaultPortNames } from "./port-names.ts";
import { buildReservationEdit, getReservationOwner } from "./reservation-edit.ts";
import type { AttachRouterSpec } from "./router-spec.ts";

/**
 * Plans the attachment of a router to a transit switch.
 *
 * @throws PreconditionError if the options are invalid
 */
export async function planSwitchAttach(
  context: AttachmentContext,
  ts: string,
  options: AttachRouterSpec,
): Promise<ChangeRequest> {
  const { zone, nb, session } = context;
  const isDenied = await isReservationDenied(session);
  const { pool } = requireAddressPool(context, ts, listWithdrawnAddresses(context, ts));
  const { router, ports: allPorts } = readAttachment(context, ts);
  const ports = selectPorts(context, ts, allPorts, options);
  const defaults = getDefaultPortNames(zone, router, ts);
  const routerPort = ports?.router.name ?? options.routerPort ?? defaults.routerPort;
  const switchPort = options.switchPort ?? defaults.switchPort;
  // Port names are shared by all routing domains.
  await session.refresh({ names: [routerPort, switchPort] });
  // The router port can exist without a switch port, for example after the transit switch was recreated.
  const existing = nb.table("Logical_Router_Port").index(["name"]).get(routerPort);
  const { addresses = [], mac = null, gateways = [], routes = true } = options;
  const networks =
    addresses.length > 0 ? addresses : (existing?.networks ?? (await allocate(context, ts, pool)));
  // The reservations of a withdrawn port were deleted with its switch.
  const isWithdrawn = WITHDRAWN_KEY.has(ports?.switch);
  const isUnchanged =
    !isWithdrawn && existing !== undefined && datumEquals([...networks].sort(), existing.networks);
  const routeWarnings =
    routes && (ports === undefined || isWithdrawn) ? await findRouteOptionWarnings(context) : [];
  const state = session.deployment().loadedZones.get(zone);
  const desired: AttachmentSpec = {
    router: router.name,
    transitSwitch: ts,
    routerPort,
    isNamed: ports !== undefined,
    switchPort,
    networks: addresses.length === 0 && existing !== undefined ? null : networks,
    mac,
    gateways: gateways.length > 0 ? gateways : null,
    suggested: session.suggestGateways(zone),
    mtu: findAgreedMtu(session.deployment(), ts),
    options: buildRouteOptions(options),
    routes: routes && routeWarnings.length === 0,
    requestsKey: state !== undefined && mayRequestKey(state, ts),
  };
  const port = { zone, transitSwitch: ts, routerPort, gateways: desired.suggested };
  const copied = await copyGatewayOrders(session, gateways.length > 0 ? [] : [port], [
    createAttachEdit(zone, desired),
  ]);
  const attachEdit = createAttachEdit(zone, { ...desired, suggested: copied.get(port) ?? desired.suggested });
  const errors = [
    ...findChassisGroupErrors(context, existing, options),
    ...findTagRuleErrors(state, existing, desired.options.get(TAG_RULES_OPTION.name)),
  ];
  const warnings = [...routeWarnings, ...findRouterAggregateWarnings(zone, router, options)];
  if (isUnchanged) return { edits: [attachEdit], errors, warnings };
  const kept = allPorts.flatMap((other) => (other === ports ? [] : other.router.networks));
  // Reserve the addresses first, so that a concurrent command cannot allocate them.
  const reservation = buildReservationEdit(context, ts, { wanted: networks, kept, port: ports?.switch.name });
  if (!isDenied) return { edits: [reservation, attachEdit], errors, warnings };
  const planned = context.icNb.draft();
  reservation.fill(planned);
  const denied = describeDeniedReservations(session, planned, () => addresses.length > 0);
  return { edits: [attachEdit], errors, warnings: [...warnings, ...denied] };
}

async function allocate(
  context: AttachmentContext,
  transitSwitch: string,
  pool: AddressPool,
): Promise<string[]> {
  const addresses = chooseAddresses(pool, { transitSwitch, owner: getReservationOwner(context) });
  if (addresses.length > 0) return addresses;
  return [(await readLinkNetworks(context.session)).chooseAddress(listRouterAddresses(context))];
}

function createAttachEdit(zone: string, spec: AttachmentSpec): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone,
    // The zone's controller normally creates the logical switch that represents the transit switch.
    prerequisite: (txn) => ensureLocalSwitch(txn, spec.transitSwitch),
    fill: (txn) => {
      ensureAttachment(txn, spec);
      applyGatewayDrains(txn);
    },
  };
}

/**
 * Lists the addresses of the withdrawn ports on a switch. A new port with such an address could derive the same MAC,
 * for which the zone of the withdrawn port has a flow that drops packets.
 */
function listWithdrawnAddresses({ session }: AttachmentContext, ts: string): string[] {
  return [...session.deployment().loadedZones.values()].flatMap(({ view }) =>
    listTransitSwitchPorts(view, ts)
      .filter((port) => WITHDRAWN_KEY.has(port))
      .flatMap(({ name }) => findConnectedRouterPort(view, name)?.networks ?? []),
  );
}

/**
 * Selects the existing ports that match the options. Returns undefined if the router is not attached.
 *
 * @throws PreconditionError if the router is attached through other ports, or if several ports match
 */
function selectPorts(
  { zone, router }: AttachmentContext,
  ts: string,
  all: readonly AttachmentPorts[],
  { routerPort, switchPort }: AttachRouterSpec,
): AttachmentPorts | undefined {
  const matches = all.filter(
    (ports) =>
      (routerPort ?? ports.router.name) === ports.router.name &&
      (switchPort ?? ports.switch.name) === ports.switch.name,
  );
  const listNames = (list: readonly AttachmentPorts[]) =>
    [...new Set(list.map((ports) => ports.router.name))].sort();
  if (listNames(matches).length > 1)
    throw new PreconditionError(`${router} has several ports on ${ts}: ${listNames(matches).join(", ")}`, {
      code: "invalid-argument",
      hints: [{ parts: ["select one with ", { option: "routerPort" }] }],
    });
  const [first] = all;
  if (first !== undefined && matches.length === 0)
    throw new PreconditionError(
      `the router is already attached with port ${first.router.name} and switch port ${first.switch.name}`,
      { code: "already-exists", hints: [{ argv: suggestArgv("detach", `${zone}/${router}`, ts) }] },
    );
  return matches[0];
}

/** Returns the router port options to set. A null value removes the option. */
function buildRouteOptions({
  advertise,
  learn,
  aggregate,
  tag,
  learnTags,
}: AttachRouterSpec): Map<string, string | null> {
  const join = (items: readonly string[] | null | undefined) => (items === null ? null : items?.join(","));
  const requested = [
    [FILTER_ADVERTISE_OPTION.name, join(advertise)],
    [FILTER_LEARN_OPTION.name, join(learn)],
    [AGGREGATE_OPTION.name, join(aggregate)],
    [ROUTE_TAG_OPTION.name, tag],
    [TAG_RULES_OPTION.name, join(learnTags) && `allow:${join(learnTags)}`],
  ] as const;
  return new Map(requested.flatMap(([option, value]) => (value === undefined ? [] : [[option, value]])));
}
