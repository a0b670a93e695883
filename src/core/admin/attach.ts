/**
 * A router's place on a transit switch, in its zone's northbound database: a router port, a switch port, and
 * the gateways that packets take. What nobody asks about stays as somebody has set it.
 */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import { setHas } from "ovsdb-client-ts";
import type { Schemas } from "../model/index.ts";
import { groupByKeys, memoizeByRow } from "../model/index.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import { deriveMac } from "./address-pool.ts";
import { PreconditionError } from "./edit.ts";
import type { GatewayPriority } from "./gateways.ts";
import { diffGateways } from "./gateways.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

export interface AttachmentSpec {
  readonly router: string;
  readonly transitSwitch: string;
  /** Names of new ports; those that are there keep theirs. */
  readonly routerPort: string;
  readonly switchPort: string;
  /** Whether it is the router port of that name that is meant, and no other one that it has there. */
  readonly isNamed?: boolean;
  /** Addresses, each with the length of its network; null: as they are. */
  readonly networks: readonly string[] | null;
  /** null: as it is, or one that follows from the address. */
  readonly mac: string | null;
  /** null: as they are, or `suggested`. */
  readonly gateways: readonly GatewayPriority[] | null;
  /** The zone's interconnection gateways, the best one first. */
  readonly suggested: readonly GatewayPriority[];
  /** Options of the router port, which filter what goes over this switch; null: to be removed. */
  readonly options: ReadonlyMap<string, string | null>;
  /** Whether the zone is to advertise and learn routes, unless it says itself that it doesn't. */
  readonly routes: boolean;
}

/** What a router and a transit switch have of each other. */
export interface RouterAttachment {
  readonly router: LogicalRouter;
  /** The zone's end of the transit switch. */
  readonly localSwitch: LogicalSwitch;
  /** Mostly one, or none yet. */
  readonly ports: readonly AttachmentPorts[];
}

export interface AttachmentPorts {
  readonly router: LogicalRouterPort;
  readonly switch: LogicalSwitchPort;
}

/** What no index of a transaction finds. A file may have thousands of attachments. */
interface TransitLinkIndex {
  /** The zone's ends of transit switches, by the names of these. */
  readonly localSwitches: Map<string, Uuid<"Logical_Switch">>;
  /** Switch ports, by the name of the router port that they lead to. */
  readonly peers: Map<string, Pick<LogicalSwitchPort, "_uuid">[]>;
}

/** Looked for once in a transaction; what makes such rows here adds them. */
const getLinkIndex = memoizeByRow((txn: NbTransaction): TransitLinkIndex => {
  const ends: TransitLinkIndex["localSwitches"] = new Map();
  for (const { _uuid, other_config } of txn.rows("Logical_Switch")) {
    const name = other_config.get("interconn-ts");
    if (name !== undefined && !ends.has(name)) ends.set(name, _uuid);
  }
  const peers = groupByKeys(txn.rows("Logical_Switch_Port"), ({ options }) =>
    [options.get("router-port") ?? []].flat(),
  );
  return { localSwitches: ends, peers };
});

function findLocalSwitch(txn: NbTransaction, transitSwitch: string): LogicalSwitch | undefined {
  return txn.get("Logical_Switch", getLinkIndex(txn).localSwitches.get(transitSwitch) ?? "");
}

/** Those ports of a switch that lead to a router, and perhaps others: either may have thousands. */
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

/** @throws Refusal if there is no such router, or no such switch yet */
export function findAttachment(txn: NbTransaction, name: string, transitSwitch: string): RouterAttachment {
  const [router, other] = [...txn.find("Logical_Router", "name", name)];
  if (router === undefined)
    throw new PreconditionError(`there is no router ${name}: ovn-nbctl lr-add ${name} makes one`);
  if (other !== undefined) throw new PreconditionError(`there are several routers called ${name}`);
  const end = findLocalSwitch(txn, transitSwitch);
  if (end === undefined)
    throw new PreconditionError(
      `the zone has no end of transit switch ${transitSwitch}: its controller makes it, once ovn-ic-nbctl ts-add ${transitSwitch} has made the switch`,
    );
  const ports = findCandidatePorts(txn, end, router).flatMap((uuid): AttachmentPorts[] => {
    const port = txn.get("Logical_Switch_Port", uuid);
    const [routerPort] = txn.find("Logical_Router_Port", "name", port?.options.get("router-port") ?? "");
    return port !== undefined && routerPort !== undefined && router.ports.includes(routerPort._uuid)
      ? [{ router: routerPort, switch: port }]
      : [];
  });
  return { router, localSwitch: end, ports };
}

/** What a controller makes of a transit switch in its zone: here it is only done if none does. */
export function ensureLocalSwitch(txn: NbTransaction, name: string): void {
  if (findLocalSwitch(txn, name) !== undefined) return;
  const made = txn.insert("Logical_Switch", { name, other_config: { "interconn-ts": name } });
  getLinkIndex(txn).localSwitches.set(name, made);
}

export interface AttachResult {
  readonly routerPort: Uuid<"Logical_Router_Port">;
  readonly switchPort: Uuid<"Logical_Switch_Port">;
  readonly isNew: boolean;
}

/** @throws Refusal */
export function ensureAttachment(txn: NbTransaction, spec: AttachmentSpec): AttachResult {
  const attachment = findAttachment(txn, spec.router, spec.transitSwitch);
  // Whoever attaches it, too, must not do it twice.
  txn.verify("Logical_Router", attachment.router._uuid, ["ports"]);
  txn.verify("Logical_Switch", attachment.localSwitch._uuid, ["ports"]);
  const known = attachment.ports.find(
    ({ router: { name } }) => spec.isNamed !== true || name === spec.routerPort,
  );
  const routerPort = known?.router._uuid ?? addRouterPort(txn, attachment, spec);
  const switchPort = known?.switch._uuid ?? addSwitchPort(txn, attachment, spec);
  if (spec.networks !== null) txn.update("Logical_Router_Port", routerPort, { networks: spec.networks });
  if (spec.mac !== null) txn.update("Logical_Router_Port", routerPort, { mac: spec.mac });
  for (const [option, value] of spec.options)
    if (value === null) txn.removeKey("Logical_Router_Port", routerPort, "options", option);
    else txn.setKey("Logical_Router_Port", routerPort, "options", option, value);
  setPortGateways(txn, routerPort, spec);
  if (spec.routes)
    for (const { _uuid, options } of txn.rows("NB_Global"))
      for (const option of ["ic-route-adv", "ic-route-learn"])
        if (!options.has(option)) txn.setKey("NB_Global", _uuid, "options", option, "true");
  return { routerPort, switchPort, isNew: known === undefined };
}

function addRouterPort(
  txn: NbTransaction,
  { router }: RouterAttachment,
  spec: AttachmentSpec,
): Uuid<"Logical_Router_Port"> {
  const { routerPort: name, networks, mac } = spec;
  const [known] = txn.find("Logical_Router_Port", "name", name);
  // One of the two ports may have been deleted by hand.
  const isFree = !getLinkIndex(txn).peers.has(name);
  if (known !== undefined && isFree && router.ports.includes(known._uuid)) return known._uuid;
  const [first] = networks ?? [];
  if (networks === null || first === undefined)
    throw new PreconditionError(
      `${spec.router} has no port on ${spec.transitSwitch} yet: it needs an address`,
    );
  if (known !== undefined)
    throw new PreconditionError(
      `there is a router port ${name} that is not on ${spec.transitSwitch}: give this one another name`,
    );
  const port = txn.insert("Logical_Router_Port", { name, networks, mac: mac ?? deriveMac(first) });
  txn.mutate("Logical_Router", router._uuid, "ports", "insert", [port]);
  return port;
}

function addSwitchPort(
  txn: NbTransaction,
  { localSwitch: end }: RouterAttachment,
  { switchPort: name, routerPort }: AttachmentSpec,
): Uuid<"Logical_Switch_Port"> {
  const [known] = txn.find("Logical_Switch_Port", "name", name);
  if (known?.options.get("router-port") === routerPort && end.ports.includes(known._uuid)) return known._uuid;
  if (known !== undefined)
    throw new PreconditionError(`there is a switch port ${name} already: give this one another name`);
  const options = { "router-port": routerPort };
  const port = txn.insert("Logical_Switch_Port", { name, type: "router", addresses: ["router"], options });
  const { peers } = getLinkIndex(txn);
  peers.set(routerPort, [...(peers.get(routerPort) ?? []), { _uuid: port }]);
  txn.mutate("Logical_Switch", end._uuid, "ports", "insert", [port]);
  return port;
}

/**
 * Gives a router port its gateways: those that are wished for, or, if it has none, those suggested. A group
 * that it shares with other ports counts as some, and would be used before its own.
 */
export function setPortGateways(
  txn: NbTransaction,
  uuid: Uuid<"Logical_Router_Port">,
  spec: Pick<AttachmentSpec, "gateways" | "suggested">,
): void {
  const port = txn.get("Logical_Router_Port", uuid);
  if (port === undefined) return;
  const now = port.gateway_chassis.flatMap((one) => txn.get("Gateway_Chassis", one) ?? []);
  const hasSome = now.length > 0 || (port.ha_chassis_group ?? null) !== null;
  const gateways = spec.gateways ?? (hasSome ? null : spec.suggested);
  if (gateways === null) return;
  const { left, kept, missing } = diffGateways(now, gateways);
  if (left.length > 0) txn.mutate("Logical_Router_Port", uuid, "gateway_chassis", "delete", left);
  for (const [one, priority] of kept) txn.update("Gateway_Chassis", one, { priority });
  for (const { chassis, priority } of missing) {
    const columns = { name: `${port.name}-${chassis}`, chassis_name: chassis, priority };
    const made = txn.insert("Gateway_Chassis", columns);
    txn.mutate("Logical_Router_Port", uuid, "gateway_chassis", "insert", [made]);
  }
  if ((port.ha_chassis_group ?? null) !== null)
    txn.update("Logical_Router_Port", uuid, { ha_chassis_group: null });
}

/**
 * Takes a router's ports on a transit switch away, with all that hangs on them, and nothing else.
 *
 * @param port the router port, if it is only one of them
 * @throws Refusal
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
