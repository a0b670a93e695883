/**
 * A router's place on a transit switch, in its zone's northbound database: a router port, a switch port, and
 * the gateways that packets take. What nobody asks about stays as somebody has set it.
 */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import { setHas } from "ovsdb-client-ts";
import type { Schemas } from "../model/index.ts";
import { grouped, trait } from "../model/index.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import { Refusal } from "./edit.ts";
import type { Gateway } from "./gateways.ts";
import { compareGateways } from "./gateways.ts";
import { macFor } from "./pool.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

export interface Attachment {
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
  readonly gateways: readonly Gateway[] | null;
  /** The zone's interconnection gateways, the best one first. */
  readonly suggested: readonly Gateway[];
  /** Options of the router port, which filter what goes over this switch; null: to be removed. */
  readonly options: ReadonlyMap<string, string | null>;
  /** Whether the zone is to advertise and learn routes, unless it says itself that it doesn't. */
  readonly routes: boolean;
}

/** What a router and a transit switch have of each other. */
export interface Joint {
  readonly router: LogicalRouter;
  /** The zone's end of the transit switch. */
  readonly end: LogicalSwitch;
  /** Mostly one, or none yet. */
  readonly ports: readonly JointPorts[];
}

export interface JointPorts {
  readonly router: LogicalRouterPort;
  readonly switch: LogicalSwitchPort;
}

/** What no index of a transaction finds. A file may have thousands of attachments. */
interface Links {
  /** The zone's ends of transit switches, by the names of these. */
  readonly ends: Map<string, Uuid<"Logical_Switch">>;
  /** Switch ports, by the name of the router port that they lead to. */
  readonly peers: Map<string, Pick<LogicalSwitchPort, "_uuid">[]>;
}

/** Looked for once in a transaction; what makes such rows here adds them. */
const linksOf = trait((txn: NbTransaction): Links => {
  const ends: Links["ends"] = new Map();
  for (const { _uuid, other_config } of txn.rows("Logical_Switch")) {
    const name = other_config.get("interconn-ts");
    if (name !== undefined && !ends.has(name)) ends.set(name, _uuid);
  }
  const peers = grouped(txn.rows("Logical_Switch_Port"), ({ options }) =>
    [options.get("router-port") ?? []].flat(),
  );
  return { ends, peers };
});

function endOf(txn: NbTransaction, transitSwitch: string): LogicalSwitch | undefined {
  return txn.get("Logical_Switch", linksOf(txn).ends.get(transitSwitch) ?? "");
}

/** Those ports of a switch that lead to a router, and perhaps others: either may have thousands. */
function portsTowards(txn: NbTransaction, end: LogicalSwitch, router: LogicalRouter): LogicalSwitch["ports"] {
  if (end.ports.length <= router.ports.length) return end.ports;
  return router.ports
    .flatMap((uuid) => linksOf(txn).peers.get(txn.get("Logical_Router_Port", uuid)?.name ?? "") ?? [])
    .map(({ _uuid }) => _uuid)
    .filter((uuid) => setHas(end.ports, uuid))
    .sort();
}

/** @throws Refusal if there is no such router, or no such switch yet */
export function findJoint(txn: NbTransaction, name: string, transitSwitch: string): Joint {
  const [router, other] = [...txn.find("Logical_Router", "name", name)];
  if (router === undefined)
    throw new Refusal(`there is no router ${name}: ovn-nbctl lr-add ${name} makes one`);
  if (other !== undefined) throw new Refusal(`there are several routers called ${name}`);
  const end = endOf(txn, transitSwitch);
  if (end === undefined)
    throw new Refusal(
      `the zone has no end of transit switch ${transitSwitch}: its controller makes it, once ovn-ic-nbctl ts-add ${transitSwitch} has made the switch`,
    );
  const ports = portsTowards(txn, end, router).flatMap((uuid): JointPorts[] => {
    const port = txn.get("Logical_Switch_Port", uuid);
    const [routerPort] = txn.find("Logical_Router_Port", "name", port?.options.get("router-port") ?? "");
    return port !== undefined && routerPort !== undefined && router.ports.includes(routerPort._uuid)
      ? [{ router: routerPort, switch: port }]
      : [];
  });
  return { router, end, ports };
}

/** What a controller makes of a transit switch in its zone: here it is only done if none does. */
export function makeEnd(txn: NbTransaction, name: string): void {
  if (endOf(txn, name) !== undefined) return;
  const made = txn.insert("Logical_Switch", { name, other_config: { "interconn-ts": name } });
  linksOf(txn).ends.set(name, made);
}

export interface Attached {
  readonly routerPort: Uuid<"Logical_Router_Port">;
  readonly switchPort: Uuid<"Logical_Switch_Port">;
  readonly isNew: boolean;
}

/** @throws Refusal */
export function attach(txn: NbTransaction, wish: Attachment): Attached {
  const joint = findJoint(txn, wish.router, wish.transitSwitch);
  // Whoever attaches it, too, must not do it twice.
  txn.verify("Logical_Router", joint.router._uuid, ["ports"]);
  txn.verify("Logical_Switch", joint.end._uuid, ["ports"]);
  const known = joint.ports.find(({ router: { name } }) => wish.isNamed !== true || name === wish.routerPort);
  const routerPort = known?.router._uuid ?? addRouterPort(txn, joint, wish);
  const switchPort = known?.switch._uuid ?? addSwitchPort(txn, joint, wish);
  if (wish.networks !== null) txn.update("Logical_Router_Port", routerPort, { networks: wish.networks });
  if (wish.mac !== null) txn.update("Logical_Router_Port", routerPort, { mac: wish.mac });
  for (const [option, value] of wish.options)
    if (value === null) txn.removeKey("Logical_Router_Port", routerPort, "options", option);
    else txn.setKey("Logical_Router_Port", routerPort, "options", option, value);
  setGateways(txn, routerPort, wish);
  if (wish.routes)
    for (const { _uuid, options } of txn.rows("NB_Global"))
      for (const option of ["ic-route-adv", "ic-route-learn"])
        if (!options.has(option)) txn.setKey("NB_Global", _uuid, "options", option, "true");
  return { routerPort, switchPort, isNew: known === undefined };
}

function addRouterPort(txn: NbTransaction, { router }: Joint, wish: Attachment): Uuid<"Logical_Router_Port"> {
  const { routerPort: name, networks, mac } = wish;
  const [known] = txn.find("Logical_Router_Port", "name", name);
  // One of the two ports may have been deleted by hand.
  const isFree = !linksOf(txn).peers.has(name);
  if (known !== undefined && isFree && router.ports.includes(known._uuid)) return known._uuid;
  const [first] = networks ?? [];
  if (networks === null || first === undefined)
    throw new Refusal(`${wish.router} has no port on ${wish.transitSwitch} yet: it needs an address`);
  if (known !== undefined)
    throw new Refusal(
      `there is a router port ${name} that is not on ${wish.transitSwitch}: give this one another name`,
    );
  const port = txn.insert("Logical_Router_Port", { name, networks, mac: mac ?? macFor(first) });
  txn.mutate("Logical_Router", router._uuid, "ports", "insert", [port]);
  return port;
}

function addSwitchPort(
  txn: NbTransaction,
  { end }: Joint,
  { switchPort: name, routerPort }: Attachment,
): Uuid<"Logical_Switch_Port"> {
  const [known] = txn.find("Logical_Switch_Port", "name", name);
  if (known?.options.get("router-port") === routerPort && end.ports.includes(known._uuid)) return known._uuid;
  if (known !== undefined)
    throw new Refusal(`there is a switch port ${name} already: give this one another name`);
  const options = { "router-port": routerPort };
  const port = txn.insert("Logical_Switch_Port", { name, type: "router", addresses: ["router"], options });
  const { peers } = linksOf(txn);
  peers.set(routerPort, [...(peers.get(routerPort) ?? []), { _uuid: port }]);
  txn.mutate("Logical_Switch", end._uuid, "ports", "insert", [port]);
  return port;
}

/**
 * Gives a router port its gateways: those that are wished for, or, if it has none, those suggested. A group
 * that it shares with other ports counts as some, and would be used before its own.
 */
export function setGateways(
  txn: NbTransaction,
  uuid: Uuid<"Logical_Router_Port">,
  wish: Pick<Attachment, "gateways" | "suggested">,
): void {
  const port = txn.get("Logical_Router_Port", uuid);
  if (port === undefined) return;
  const now = port.gateway_chassis.flatMap((one) => txn.get("Gateway_Chassis", one) ?? []);
  const hasSome = now.length > 0 || (port.ha_chassis_group ?? null) !== null;
  const gateways = wish.gateways ?? (hasSome ? null : wish.suggested);
  if (gateways === null) return;
  const { left, kept, missing } = compareGateways(now, gateways);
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
export function detach(txn: NbTransaction, router: string, transitSwitch: string, port?: string): void {
  const joint = findJoint(txn, router, transitSwitch);
  for (const ports of joint.ports) {
    if (port !== undefined && ports.router.name !== port) continue;
    txn.mutate("Logical_Router", joint.router._uuid, "ports", "delete", [ports.router._uuid]);
    txn.mutate("Logical_Switch", joint.end._uuid, "ports", "delete", [ports.switch._uuid]);
  }
}
