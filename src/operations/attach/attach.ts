/**
 * Attaches a router to a transit switch in the zone's NB, with a router port, a switch port and gateway
 * chassis. Settings that the caller does not specify are left unchanged.
 */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import { setHas } from "ovsdb-client-ts/internal";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { findFormerSwitchUuid, groupByKeys, hasDynamicRouting, memoizeByIdentity } from "#core/model/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import {
  ADVERTISE_OPTION,
  GATEWAY_MTU_OPTION,
  LEARN_OPTION,
  NO_DYNAMIC_LEARNING_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getInitialPortKey } from "#core/sync/plan/index";
import { detectController } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { setConfiguredPriority } from "../gateway/gateway-drain.ts";
import { deriveMac } from "../ipam/address-pool.ts";
import { diffGateways } from "./gateways.ts";
import { pinNatRules } from "./nat-rules.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

export interface AttachmentSpec {
  readonly router: string;
  readonly transitSwitch: string;
  /** Names for new ports. Existing ports are not renamed. */
  readonly routerPort: string;
  readonly switchPort: string;
  /**
   * If true, only the router port named `routerPort` counts as an existing attachment. Otherwise, any port
   * that connects the router to the transit switch counts.
   */
  readonly isNamed?: boolean;
  /** Addresses in CIDR notation; null to keep the current ones. */
  readonly networks: readonly string[] | null;
  /**
   * The router port's MAC. If null, an existing port keeps its MAC and a new port gets a MAC derived from its
   * address.
   */
  readonly mac: string | null;
  /**
   * The gateway chassis. If null, the port keeps its current gateways, or uses `suggested` if it has none.
   */
  readonly gateways: readonly GatewayPriority[] | null;
  /** The zone's interconnection gateways, in order of preference. */
  readonly suggested: readonly GatewayPriority[];
  /** The `gateway_mtu` of a new router port; see `findAgreedMtu`. Default: none. */
  readonly mtu?: string | undefined;
  /** Router port options, such as route filters. A null value removes the option. */
  readonly options: ReadonlyMap<string, string | null>;
  /** Whether a new attachment enables route advertising and learning, unless the zone already sets these options. */
  readonly routes: boolean;
  /** Whether a new port requests its tunnel key; see `mayRequestKey`. */
  readonly requestsKey?: boolean;
}

/** A router, a transit switch and the ports that connect them. */
export interface RouterAttachment {
  readonly router: LogicalRouter;
  /** The logical switch that represents the transit switch in this zone. */
  readonly localSwitch: LogicalSwitch;
  /**
   * The pairs of router port and switch port that connect the router to the transit switch. There is usually
   * one pair, and none if the router is not attached.
   */
  readonly ports: readonly AttachmentPorts[];
}

export interface AttachmentPorts {
  readonly router: LogicalRouterPort;
  readonly switch: LogicalSwitchPort;
}

/**
 * Indexes for lookups that a transaction does not provide. Scanning the tables instead would be too slow for
 * a manifest with thousands of attachments.
 */
interface TransitLinkIndex {
  /** Logical switches by transit switch name. */
  readonly localSwitches: Map<string, Uuid<"Logical_Switch">>;
  /** Switch ports by the name of their peer router port. */
  readonly peers: Map<string, Pick<LogicalSwitchPort, "_uuid">[]>;
}

/**
 * Returns the index, which is built once per transaction. Functions that insert a switch or a switch port
 * must update the index.
 */
const getLinkIndex = memoizeByIdentity((txn: NbTransaction): TransitLinkIndex => {
  const ends: TransitLinkIndex["localSwitches"] = new Map();
  for (const ls of txn.rows("Logical_Switch")) {
    const name = TRANSIT_SWITCH_KEY.get(ls);
    if (name !== undefined && !ends.has(name)) ends.set(name, ls._uuid);
  }
  const peers = groupByKeys(txn.rows("Logical_Switch_Port"), (port) =>
    [ROUTER_PORT_OPTION.get(port) ?? []].flat(),
  );
  return { localSwitches: ends, peers };
});

function findLocalSwitch(txn: NbTransaction, transitSwitch: string): LogicalSwitch | undefined {
  return txn.get("Logical_Switch", getLinkIndex(txn).localSwitches.get(transitSwitch) ?? "");
}

/**
 * Returns the switch ports that may be connected to the router. The caller must check whether each port is
 * actually connected. For speed, the search iterates over the ports of either the switch or the router,
 * whichever has fewer.
 */
function findCandidatePorts(
  txn: NbTransaction,
  end: LogicalSwitch,
  router: LogicalRouter,
): LogicalSwitch["ports"] {
  if (end.ports.length <= router.ports.length) return end.ports;
  return router.ports
    .flatMap((uuid) => getLinkIndex(txn).peers.get(txn.get("Logical_Router_Port", uuid)?.name ?? "") ?? [])
    .map(({ _uuid }) => _uuid)
    .filter((uuid) => setHas(end.ports, uuid))
    .sort();
}

/**
 * Finds the ports between a router and a transit switch.
 *
 * @throws PreconditionError if the router or the switch does not exist, or the router name is ambiguous.
 */
export function findAttachment(txn: NbTransaction, name: string, transitSwitch: string): RouterAttachment {
  const [router, other] = [...txn.find("Logical_Router", "name", name)];
  if (router === undefined)
    throw new PreconditionError(`router ${name} not found`, { code: "unknown-router" });
  if (other !== undefined)
    throw new PreconditionError(`more than one router is named ${name}`, { code: "failed-precondition" });
  const end = findLocalSwitch(txn, transitSwitch);
  if (end === undefined)
    throw new PreconditionError(
      `transit switch ${transitSwitch} not found in the zone's NB; check the name, and that the zone's controller is running`,
      { code: "unknown-transit-switch" },
    );
  const ports = findCandidatePorts(txn, end, router).flatMap((uuid): AttachmentPorts[] => {
    const port = txn.get("Logical_Switch_Port", uuid);
    const [routerPort] = txn.find("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? "");
    return port !== undefined && routerPort !== undefined && router.ports.includes(routerPort._uuid)
      ? [{ router: routerPort, switch: port }]
      : [];
  });
  return { router, localSwitch: end, ports };
}

/** Creates the zone's logical switch for a transit switch, if the controller has not done so. */
export function ensureLocalSwitch(txn: NbTransaction, name: string): void {
  if (findLocalSwitch(txn, name) !== undefined) return;
  const made = txn.insert("Logical_Switch", { name, other_config: { [TRANSIT_SWITCH_KEY.name]: name } });
  getLinkIndex(txn).localSwitches.set(name, made);
}

export interface AttachResult {
  readonly router: Uuid<"Logical_Router">;
  readonly routerPort: Uuid<"Logical_Router_Port">;
  readonly switchPort: Uuid<"Logical_Switch_Port">;
  readonly isNew: boolean;
}

/**
 * Creates or updates an attachment. A withdrawn port becomes a new attachment that reuses the rows. The caller must
 * call `applyGatewayDrains` later in the same transaction.
 *
 * @throws PreconditionError if the attachment conflicts with the zone's rows
 */
export function ensureAttachment(txn: NbTransaction, spec: AttachmentSpec): AttachResult {
  const attachment = findAttachment(txn, spec.router, spec.transitSwitch);
  // Verify the router's ports, so that a concurrent client cannot create a duplicate attachment.
  txn.verify("Logical_Router", attachment.router._uuid, ["ports"]);
  txn.verify("Logical_Switch", attachment.localSwitch._uuid, ["ports"]);
  const known = attachment.ports.find(
    ({ router: { name } }) => spec.isNamed !== true || name === spec.routerPort,
  );
  const routerPort = known?.router._uuid ?? addRouterPort(txn, attachment, spec);
  const switchPort = known?.switch._uuid ?? addTransitSwitchPort(txn, attachment, spec);
  const isWithdrawn = WITHDRAWN_KEY.has(known?.switch);
  if (isWithdrawn) {
    txn.removeKey("Logical_Switch_Port", switchPort, "external_ids", WITHDRAWN_KEY.name);
    txn.update("Logical_Switch_Port", switchPort, { enabled: null });
  }
  const isNew = known === undefined || isWithdrawn;
  if (spec.networks !== null) txn.update("Logical_Router_Port", routerPort, { networks: spec.networks });
  if (spec.mac !== null) txn.update("Logical_Router_Port", routerPort, { mac: spec.mac });
  for (const [option, value] of spec.options)
    if (value === null) txn.removeKey("Logical_Router_Port", routerPort, "options", option);
    else txn.setKey("Logical_Router_Port", routerPort, "options", option, value);
  setPortGateways(txn, attachment.router._uuid, routerPort, spec);
  // A router that is already attached may deliberately use only static routes.
  if (spec.routes && isNew)
    for (const { _uuid, options } of txn.rows("NB_Global"))
      for (const option of [ADVERTISE_OPTION.name, LEARN_OPTION.name])
        if (!options.has(option)) txn.setKey("NB_Global", _uuid, "options", option, "true");
  return { router: attachment.router._uuid, routerPort, switchPort, isNew };
}

function addRouterPort(
  txn: NbTransaction,
  { router }: RouterAttachment,
  spec: AttachmentSpec,
): Uuid<"Logical_Router_Port"> {
  const { routerPort: name, networks, mac } = spec;
  const [known] = txn.find("Logical_Router_Port", "name", name);
  if (known !== undefined && known.peer !== null)
    throw new PreconditionError(
      `router port ${name} is already connected to its peer ${known.peer}; choose another name`,
      { code: "already-exists" },
    );
  // Reuse a router port whose switch port was deleted manually.
  const isFree = !getLinkIndex(txn).peers.has(name);
  if (known !== undefined && isFree && router.ports.includes(known._uuid)) return known._uuid;
  const [first] = networks ?? [];
  if (networks === null || first === undefined)
    throw new PreconditionError(
      `an address is required: ${spec.router} has no port on ${spec.transitSwitch} yet`,
      { code: "invalid-argument" },
    );
  if (known !== undefined)
    throw new PreconditionError(
      `router port ${name} already exists but is not on ${spec.transitSwitch}; choose another name`,
      { code: "already-exists" },
    );
  // Disable dynamic route learning on the new port. Otherwise, ovn-controller would learn the uplink's BGP
  // routes at this port too, and about half of the flows to those routes would be lost.
  const options = new Map<string, string>(
    hasDynamicRouting(router) ? [[NO_DYNAMIC_LEARNING_OPTION.name, "true"]] : [],
  );
  if (spec.mtu !== undefined) options.set(GATEWAY_MTU_OPTION.name, spec.mtu);
  const port = txn.insert("Logical_Router_Port", { name, networks, mac: mac ?? deriveMac(first), options });
  txn.mutate("Logical_Router", router._uuid, "ports", "insert", [port]);
  return port;
}

/**
 * Checks whether a new port on a transit switch can request its final tunnel key. OVN's controller ignores the
 * request, and counts from 1 like ovn-northd. On the copy of a deleted switch, this project's controller would
 * mistake a port with a key for a leftover, and withdraw it.
 */
export function mayRequestKey(zone: LoadedZone, transitSwitch: string): boolean {
  return (
    detectController(zone).kind === "ovn-ic-tools" &&
    findFormerSwitchUuid(zone.view, transitSwitch) === undefined
  );
}

/**
 * Adds the switch port, so that its tunnel key need not change: ovn-controller before 24.03.2 would keep the old key.
 */
function addTransitSwitchPort(
  txn: NbTransaction,
  { localSwitch }: RouterAttachment,
  { transitSwitch, switchPort, routerPort, requestsKey }: AttachmentSpec,
): Uuid<"Logical_Switch_Port"> {
  const key = String(getInitialPortKey(transitSwitch, switchPort));
  const isTaken = localSwitch.ports.some(
    (uuid) => TUNNEL_KEY_OPTION.get(txn.get("Logical_Switch_Port", uuid)) === key,
  );
  const options = requestsKey === true && !isTaken ? { [TUNNEL_KEY_OPTION.name]: key } : {};
  return addSwitchPort(txn, localSwitch, switchPort, routerPort, options);
}

/** Connects a switch to a router port, unless it is connected. @throws PreconditionError if the name is in use */
export function addSwitchPort(
  txn: NbTransaction,
  end: LogicalSwitch,
  name: string,
  routerPort: string,
  otherOptions: Readonly<Record<string, string>> = {},
): Uuid<"Logical_Switch_Port"> {
  const [known] = txn.find("Logical_Switch_Port", "name", name);
  if (known !== undefined && ROUTER_PORT_OPTION.get(known) === routerPort && end.ports.includes(known._uuid))
    return known._uuid;
  if (known !== undefined)
    throw new PreconditionError(`switch port ${name} already exists; choose another name`, {
      code: "already-exists",
    });
  const options = { [ROUTER_PORT_OPTION.name]: routerPort, ...otherOptions };
  const port = txn.insert("Logical_Switch_Port", { name, type: "router", addresses: ["router"], options });
  const { peers } = getLinkIndex(txn);
  peers.set(routerPort, [...(peers.get(routerPort) ?? []), { _uuid: port }]);
  txn.mutate("Logical_Switch", end._uuid, "ports", "insert", [port]);
  return port;
}

/**
 * Sets a router port's gateway chassis to `gateways`. If `gateways` is null and the port has neither gateway
 * chassis nor an HA chassis group, `suggested` is used instead. Setting gateway chassis clears the HA chassis
 * group, which would otherwise take precedence. The router's NAT rules stay on their current ports. The
 * caller must call `applyGatewayDrains` later in the same transaction.
 */
export function setPortGateways(
  txn: NbTransaction,
  router: Uuid<"Logical_Router">,
  uuid: Uuid<"Logical_Router_Port">,
  spec: Pick<AttachmentSpec, "gateways" | "suggested">,
): void {
  const port = txn.get("Logical_Router_Port", uuid);
  if (port === undefined) return;
  const now = port.gateway_chassis.flatMap((gatewayUuid) => txn.get("Gateway_Chassis", gatewayUuid) ?? []);
  const hasSome = now.length > 0 || (port.ha_chassis_group ?? null) !== null;
  const gateways = spec.gateways ?? (hasSome ? null : spec.suggested);
  if (gateways === null) return;
  if (gateways.length > 0) pinNatRules(txn, router, uuid);
  const { left, kept, missing } = diffGateways(now, gateways);
  if (left.length > 0) txn.mutate("Logical_Router_Port", uuid, "gateway_chassis", "delete", left);
  for (const [gateway, priority] of kept) setConfiguredPriority(txn, "Gateway_Chassis", gateway, priority);
  for (const { chassis, priority } of missing) {
    const columns = { name: `${port.name}-${chassis}`, chassis_name: chassis, priority };
    const made = txn.insert("Gateway_Chassis", columns);
    txn.mutate("Logical_Router_Port", uuid, "gateway_chassis", "insert", [made]);
  }
  if ((port.ha_chassis_group ?? null) !== null)
    txn.update("Logical_Router_Port", uuid, { ha_chassis_group: null });
}

/**
 * Removes the ports that connect a router to a transit switch. Also removes the rows that belong to these
 * ports.
 * @param port removes only this router port
 * @throws PreconditionError if the router or the switch does not exist.
 */
export function removeAttachment(
  txn: NbTransaction,
  router: string,
  transitSwitch: string,
  port?: string,
): void {
  const attachment = findAttachment(txn, router, transitSwitch);
  for (const ports of attachment.ports) {
    if (port !== undefined && ports.router.name !== port) continue;
    txn.mutate("Logical_Router", attachment.router._uuid, "ports", "delete", [ports.router._uuid]);
    txn.mutate("Logical_Switch", attachment.localSwitch._uuid, "ports", "delete", [ports.switch._uuid]);
  }
}
