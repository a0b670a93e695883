/**
 * Simulates the SB port bindings that the reconcilers need. In a real zone, ovn-northd creates the bindings
 * and ovn-controller claims them. The simulated tunnel keys are arbitrary.
 */

import type { Transaction, Uuid } from "ovsdb-client-ts";
import { findRedirectBinding, isGatewayRouter } from "#core/deployment/chassis";
import { findPreferredGateway, listAssignedGateways, resolvePortGateways } from "#core/deployment/gateways";
import type { RowOf, Schemas, ZoneView } from "#core/model/index";
import { formatRedirectPortName, hasGatewayChassis } from "#core/model/index";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import type { SimulatedZone } from "./simulated-zone.ts";

/**
 * Creates the missing SB bindings for remote ports. If a planned change depends on a new binding, the
 * binding's creation is recorded as a precondition of the change. Returns whether any binding was created.
 */
export async function bindRemotePorts(zone: SimulatedZone): Promise<boolean> {
  const { view } = zone;
  const writer = new BindingWriter(zone);
  for (const { _uuid, name } of view.nbIndexes.switchPortByType.find("remote")) {
    const parent = view.nbIndexes.switchByPort.get(_uuid);
    if (parent === undefined || view.sbIndexes.portByName.has(name)) continue;
    const binding = writer.write(name, parent._uuid, "logical-switch", { type: "remote" });
    zone.preconditions.set(binding, "northd has bound the port");
  }
  return writer.commit();
}

/**
 * Updates the SB bindings of the transit ports whose NB rows differ from `original`, or that ovn-northd has not
 * processed yet. The bindings of all other ports stay as they are, so that existing faults remain visible.
 */
export async function bindChangedTransitPorts(zone: SimulatedZone, original: ZoneView): Promise<void> {
  const { view } = zone;
  const writer = new BindingWriter(zone);
  for (const { name } of listLocalTransitPorts(original))
    if (!view.nbIndexes.switchPortByName.has(name)) writer.remove(name);
  for (const { name } of original.nb.Logical_Router_Port)
    if (!view.nbIndexes.routerPortByName.has(name)) writer.remove(name, formatRedirectPortName(name));
  for (const port of listLocalTransitPorts(view)) {
    const peer = view.nbIndexes.routerPortByName.get(port.options.get("router-port") ?? "");
    const router = peer && view.nbIndexes.routerByPort.get(peer._uuid);
    const parent = view.nbIndexes.switchByPort.get(port._uuid);
    if (peer === undefined || router === undefined || parent === undefined) continue;
    if (isProcessed(view, peer) && serializeLink(view, port.name) === serializeLink(original, port.name))
      continue;
    if (router.enabled === false) continue;
    const mac = [[peer.mac, ...peer.networks].join(" ")];
    const datapath = [router._uuid, "logical-router"] as const;
    writer.write(port.name, parent._uuid, "logical-switch", { type: "patch", options: { peer: peer.name } });
    writer.write(peer.name, ...datapath, { type: "patch", options: { peer: port.name }, mac });
    if (hasGatewayChassis(peer) && !isGatewayRouter(router))
      writer.write(formatRedirectPortName(peer.name), ...datapath, {
        type: "chassisredirect",
        mac,
        chassis: selectActiveChassis(view, original, peer),
      });
    else writer.remove(formatRedirectPortName(peer.name));
  }
  await writer.commit();
}

/** Checks whether SB has a router port with its current addresses. ovn-northd copies them verbatim. */
function isProcessed({ sbIndexes }: ZoneView, { name, mac, networks }: LogicalRouterPort): boolean {
  const addresses = sbIndexes.portByName.get(name)?.mac[0]?.split(" ") ?? [];
  return [mac, ...networks].every((address) => addresses.includes(address));
}

function listLocalTransitPorts({ nbIndexes }: ZoneView): LogicalSwitchPort[] {
  return nbIndexes.switchPortByType.find("router").filter(({ _uuid }) => nbIndexes.switchByPort.has(_uuid));
}

/** Serializes the NB values that determine the bindings of a switch port and its router port. */
function serializeLink(view: ZoneView, switchPort: string): string {
  const { switchPortByName, routerPortByName, routerByPort } = view.nbIndexes;
  const port = routerPortByName.get(switchPortByName.get(switchPort)?.options.get("router-port") ?? "");
  if (port === undefined) return "";
  const router = routerByPort.get(port._uuid);
  const { name, mac, networks } = port;
  const gateways = listAssignedGateways(view, port).map(({ chassis, priority }) => [chassis, priority]);
  return JSON.stringify([name, mac, networks, gateways, router?.enabled, router?.options.get("chassis")]);
}

/**
 * Predicts which chassis will claim a gateway port. If the order of the gateways is unchanged, the current
 * chassis keeps the port. This holds even if another chassis has a higher priority, because that chassis may
 * be down.
 */
function selectActiveChassis(view: ZoneView, original: ZoneView, port: LogicalRouterPort) {
  const gateways = listAssignedGateways(view, port);
  const oldPort = original.nbIndexes.routerPortByName.get(port.name);
  const current = findRedirectBinding(view, port.name)?.chassis ?? null;
  const oldGateways = oldPort === undefined ? [] : listAssignedGateways(original, oldPort);
  const isUnchanged =
    oldGateways.length === gateways.length &&
    gateways.every(({ chassis }, i) => chassis === oldGateways[i]?.chassis);
  if (isUnchanged && current !== null) return current;
  const best = findPreferredGateway(resolvePortGateways(view, port));
  return view.sbIndexes.chassisByName.get(best?.chassis ?? "")?._uuid ?? null;
}

interface BindingColumns {
  readonly type: string;
  readonly options?: Readonly<Record<string, string>>;
  readonly mac?: readonly string[];
  readonly chassis?: Uuid<"Chassis"> | null;
}

/** Writes SB port bindings in one transaction, and creates the datapaths that they need. */
class BindingWriter {
  readonly #view: ZoneView;
  readonly #transaction: Transaction<Schemas["sb"]>;
  /** The datapaths, keyed by the NB UUID of their switch or router. */
  readonly #datapaths: Map<string, Uuid<"Datapath_Binding">>;
  readonly #datapathKeys: SequentialKeyAllocator;
  readonly #portKeys = new Map<Uuid, SequentialKeyAllocator>();
  readonly #inserted = new Map<string, Uuid<"Port_Binding">>();

  constructor({ view, databases }: SimulatedZone) {
    this.#view = view;
    this.#transaction = databases.sb.transaction();
    const getNbUuid = ({ nb_uuid, external_ids }: RowOf<"sb", "Datapath_Binding">) =>
      nb_uuid ?? external_ids.get("logical-switch") ?? external_ids.get("logical-router") ?? "";
    this.#datapaths = new Map([...view.sb.Datapath_Binding].map((row) => [getNbUuid(row), row._uuid]));
    this.#datapathKeys = new SequentialKeyAllocator(view.sb.Datapath_Binding);
  }

  /** Creates or updates a binding. `parent` is the NB UUID of the port's switch or router. */
  write(name: string, parent: Uuid, kind: DatapathKind, columns: BindingColumns): Uuid<"Port_Binding"> {
    const existing = this.#view.sbIndexes.portByName.get(name)?._uuid ?? this.#inserted.get(name);
    if (existing !== undefined) {
      this.#transaction.update("Port_Binding", existing, columns);
      return existing;
    }
    const datapath = this.#ensureDatapath(parent, kind);
    const keys =
      this.#portKeys.get(datapath) ??
      new SequentialKeyAllocator(this.#view.sbIndexes.portByDatapath.find(datapath));
    this.#portKeys.set(datapath, keys);
    const row = { ...columns, logical_port: name, datapath, tunnel_key: keys.take() };
    const uuid = this.#transaction.insert("Port_Binding", row);
    this.#inserted.set(name, uuid);
    return uuid;
  }

  remove(...names: readonly string[]): void {
    for (const name of names)
      for (const { _uuid } of this.#view.sbIndexes.portByName.find(name))
        this.#transaction.delete("Port_Binding", _uuid);
  }

  /** Returns whether any row changed. */
  async commit(): Promise<boolean> {
    return (await this.#transaction.commit()).status === "committed";
  }

  #ensureDatapath(parent: Uuid, kind: DatapathKind): Uuid<"Datapath_Binding"> {
    const datapath =
      this.#datapaths.get(parent) ??
      this.#transaction.insert("Datapath_Binding", {
        tunnel_key: this.#datapathKeys.take(),
        ...(this.#view.has("sb", "Datapath_Binding", "nb_uuid")
          ? { nb_uuid: parent }
          : { external_ids: { [kind]: parent } }),
      });
    this.#datapaths.set(parent, datapath);
    return datapath;
  }
}

type DatapathKind = "logical-switch" | "logical-router";

class SequentialKeyAllocator {
  readonly #taken: ReadonlySet<number>;
  #next = 1;

  constructor(rows: Iterable<{ readonly tunnel_key: number | bigint }>) {
    this.#taken = new Set([...rows].map((row) => Number(row.tunnel_key)));
  }

  take(): number {
    while (this.#taken.has(this.#next)) this.#next++;
    return this.#next++;
  }
}
