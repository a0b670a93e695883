/**
 * Attaches a switch or router to a transit router. This creates a Transit_Router_Port in IC-NB and a peer
 * port in the NB of the attached zone. Each controller then copies the Transit_Router_Port to its own zone.
 */
import type { Transaction } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import { parsePrefix, prefixesOverlap } from "#core/net/prefix";
import { ROUTER_PORT_OPTION, TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { applyGatewayDrains } from "../gateway/gateway-drain.ts";
import { deriveMac } from "../ipam/address-pool.ts";
import { addSwitchPort, setPortGateways } from "./attach.ts";

type IcNbTransaction = Transaction<Schemas["icNb"]>;
type NbTransaction = Transaction<Schemas["nb"]>;

export interface TransitRouterPortSpec {
  readonly transitRouter: string;
  /** The port's name, which is the same in all databases. */
  readonly name: string;
  /** The port's addresses; null to keep the current ones. */
  readonly networks: readonly string[] | null;
  /**
   * Whether `networks` was allocated automatically. If so, the caller can retry with other addresses after a
   * conflict.
   */
  readonly isAnyNetwork: boolean;
  readonly mac: string | null;
  /**
   * A gateway chassis of the attached zone. If null, an existing port keeps its chassis and a new port uses
   * `suggested`.
   */
  readonly chassis: string | null;
  readonly suggested: string | null;
}

/**
 * Creates or updates a transit router port. @throws PreconditionError if `spec` is incomplete or conflicts.
 */
export function addTransitRouterPort(txn: IcNbTransaction, spec: TransitRouterPortSpec): void {
  const { transitRouter, name, networks, mac, chassis, suggested } = spec;
  const [router] = txn.find("Transit_Router", "name", transitRouter);
  if (router === undefined)
    throw new PreconditionError(`transit router ${transitRouter} not found`, {
      code: "unknown-transit-switch",
    });
  txn.verify("Transit_Router", router._uuid, ["ports"]);
  const [known] = txn.find("Transit_Router_Port", "name", name);
  const others = router.ports.flatMap((uuid) => txn.get("Transit_Router_Port", uuid) ?? []);
  for (const other of others) {
    const taken = networks?.find((text) => other.name !== name && overlaps(text, other.networks));
    // Retry only if the network was allocated automatically. If the user has specified an overlapping
    // network, the validation of the plan refuses it.
    if (taken !== undefined && spec.isAnyNetwork)
      throw new ConflictError(`${taken} was just allocated to port ${other.name} on ${transitRouter}`);
  }
  if (known !== undefined) {
    if (!router.ports.includes(known._uuid))
      throw new PreconditionError(
        `port ${name} already exists but is not on ${transitRouter}; choose another name`,
        { code: "already-exists" },
      );
    if (networks !== null) txn.update("Transit_Router_Port", known._uuid, { networks });
    if (mac !== null) txn.update("Transit_Router_Port", known._uuid, { mac });
    if (chassis !== null) txn.update("Transit_Router_Port", known._uuid, { chassis });
    return;
  }
  const [first] = networks ?? [];
  const home = chassis ?? suggested;
  if (networks === null || first === undefined)
    throw new PreconditionError(`${transitRouter} needs an address in the switch's subnet`, {
      code: "invalid-argument",
      hints: [{ parts: ["for example, use ", { option: "addresses", values: ["10.0.1.1/24"] }] }],
    });
  // A transit router port needs a chassis, because the chassis determines which zone owns the port.
  if (home === null)
    throw new PreconditionError("the zone has no interconnection gateway", {
      code: "failed-precondition",
      hints: [{ parts: ["specify a chassis with ", { option: "gateways" }] }],
    });
  const port = txn.insert("Transit_Router_Port", {
    name,
    networks,
    mac: mac ?? deriveMac(first),
    chassis: home,
    tr_uuid: router._uuid,
  });
  txn.mutate("Transit_Router", router._uuid, "ports", "insert", [port]);
}

function overlaps(text: string, networks: readonly string[]): boolean {
  const prefix = parsePrefix(text);
  return networks.some((network) => {
    const other = parsePrefix(network);
    return prefix !== null && other !== null && prefixesOverlap(prefix, other);
  });
}

export function removeTransitRouterPort(txn: IcNbTransaction, transitRouter: string, name: string): void {
  const [router] = txn.find("Transit_Router", "name", transitRouter);
  const [port] = txn.find("Transit_Router_Port", "name", name);
  if (router !== undefined && port !== undefined && router.ports.includes(port._uuid))
    txn.mutate("Transit_Router", router._uuid, "ports", "delete", [port._uuid]);
}

/** Connects a switch to a transit router port. @throws PreconditionError if a name is unknown or in use. */
export function connectSwitch(txn: NbTransaction, name: string, switchPort: string, port: string): void {
  const [own, other] = [...txn.find("Logical_Switch", "name", name)];
  if (own === undefined || other !== undefined)
    throw new PreconditionError(
      own === undefined ? `switch ${name} not found` : `more than one switch is named ${name}`,
      { code: own === undefined ? "not-found" : "failed-precondition" },
    );
  txn.verify("Logical_Switch", own._uuid, ["ports"]);
  addSwitchPort(txn, own, switchPort, port);
}

export function disconnectSwitch(txn: NbTransaction, name: string, port: string): void {
  for (const { _uuid, ports } of txn.find("Logical_Switch", "name", name)) {
    const left = ports.filter(
      (uuid) => ROUTER_PORT_OPTION.get(txn.get("Logical_Switch_Port", uuid)) === port,
    );
    if (left.length > 0) txn.mutate("Logical_Switch", _uuid, "ports", "delete", left);
  }
}

export interface RouterPeerSpec {
  readonly router: string;
  /** The name of the router's port. */
  readonly name: string;
  /** The name of the transit router's port. */
  readonly peer: string;
  readonly networks: readonly string[] | null;
  readonly mac: string | null;
  readonly gateways: readonly GatewayPriority[] | null;
  readonly suggested: readonly GatewayPriority[];
}

/** Creates the zone's copy of a transit router port, if the controller has not done so. */
export function ensureLocalTransitRouterPort(txn: NbTransaction, transitRouter: string, name: string): void {
  if ([...txn.find("Logical_Router_Port", "name", name)].length > 0) return;
  const copy = [...txn.rows("Logical_Router")].find(
    (row) => TRANSIT_ROUTER_OPTION.get(row) === transitRouter,
  );
  const router =
    copy?._uuid ??
    txn.insert("Logical_Router", {
      name: transitRouter,
      options: { [TRANSIT_ROUTER_OPTION.name]: transitRouter },
    });
  const port = txn.insert("Logical_Router_Port", { name, options: { [TRANSIT_ROUTER_OPTION.name]: name } });
  txn.mutate("Logical_Router", router, "ports", "insert", [port]);
}

/** Peers a router with a transit router port. @throws PreconditionError if a name is unknown or in use. */
export function connectRouter(txn: NbTransaction, spec: RouterPeerSpec): void {
  const { router: routerName, name, peer, networks, mac } = spec;
  const [router] = txn.find("Logical_Router", "name", routerName);
  const [copy] = txn.find("Logical_Router_Port", "name", peer);
  if (router === undefined || copy === undefined)
    throw new PreconditionError(
      router === undefined ? `router ${routerName} not found` : `port ${peer} not found`,
      { code: router === undefined ? "unknown-router" : "not-found" },
    );
  txn.verify("Logical_Router", router._uuid, ["ports"]);
  const [known] = txn.find("Logical_Router_Port", "name", name);
  if (known !== undefined && (known.peer !== peer || !router.ports.includes(known._uuid)))
    throw new PreconditionError(`router port ${name} already exists; choose another name`, {
      code: "already-exists",
    });
  if (
    copy.peer !== null &&
    copy.peer !== name &&
    [...txn.find("Logical_Router_Port", "name", copy.peer)].length > 0
  )
    throw new PreconditionError(`transit router port ${peer} is already connected to its peer ${copy.peer}`, {
      code: "already-exists",
    });
  const [first = ""] = networks ?? [];
  const port =
    known?._uuid ??
    txn.insert("Logical_Router_Port", { name, networks: networks ?? [], mac: mac ?? deriveMac(first), peer });
  if (known === undefined) txn.mutate("Logical_Router", router._uuid, "ports", "insert", [port]);
  else {
    if (networks !== null) txn.update("Logical_Router_Port", port, { networks });
    if (mac !== null) txn.update("Logical_Router_Port", port, { mac });
  }
  setPortGateways(txn, router._uuid, port, spec);
  applyGatewayDrains(txn);
  txn.update("Logical_Router_Port", copy._uuid, { peer: name });
}

/** Removes the router's ports that peer with a transit router port. */
export function disconnectRouter(txn: NbTransaction, name: string, peer: string): void {
  for (const { _uuid, ports } of txn.find("Logical_Router", "name", name)) {
    const left = ports.filter((uuid) => txn.get("Logical_Router_Port", uuid)?.peer === peer);
    if (left.length > 0) txn.mutate("Logical_Router", _uuid, "ports", "delete", left);
  }
}
