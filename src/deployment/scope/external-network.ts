/**
 * Indexes the switch of an external network. All tenants of a zone can have a port on that switch, so a search for a
 * few routing domains must not visit each port.
 */

import { groupByKeys, memoizeByIdentity } from "#core/model/index";
import { hostKeys } from "#core/net/port-addresses";
import { ROUTER_PORT_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort, PortGroup } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "../state/deployment-state.ts";
import { ReadSet } from "../state/read-set.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { createScopedZone, hasAllPorts, listDatapaths, listMacBindings, listPorts } from "./scoped-zone.ts";

/**
 * The rows of one external network. Each part is read when it is first needed, so that a search of partly read
 * databases requests no rows early. The methods take the zone of a search, and return rows in the switch's order.
 */
export class ExternalNetwork {
  readonly row: LogicalSwitch;
  /** Whether all ports of the switch were read. */
  readonly hasAllPorts: boolean;
  /** The ports that every domain on the switch selects: all except the links to other routers and switches. */
  readonly commonPorts: readonly LogicalSwitchPort[];
  /** The zone through which the rows are read. Its selection is not used. */
  readonly #source: ScopedZone;
  readonly #ports: ReadonlyMap<LogicalSwitchPort, number>;
  #routerPorts: ReturnType<typeof indexRouterPorts> | undefined;
  #linkGroups: readonly PortGroup[] | undefined;
  #bindings: ReturnType<typeof indexBindings> | undefined;

  constructor(source: ScopedZone, row: LogicalSwitch) {
    const ports = listPorts(source, row);
    this.commonPorts = ports.filter(isCommonPort);
    this.#source = source;
    this.row = row;
    this.hasAllPorts = hasAllPorts(source, row);
    this.#ports = numberRows(ports);
  }

  listSelectedPorts({ nb }: ScopedZone): LogicalSwitchPort[] {
    return nb.listSelectedAmong("Logical_Switch_Port", this.#ports);
  }

  /** Lists the selected router ports on the network. Returns null if all are selected. */
  listSelectedRouterPorts({ nb }: ScopedZone): LogicalRouterPort[] | null {
    const { positions } = this.#getRouterPorts();
    const selected = nb.listSelectedAmong("Logical_Router_Port", positions);
    return selected.length === positions.size ? null : selected;
  }

  /** Finds the router ports on the network by their UUID, or by the `hostKey` of an address. */
  findRouterPorts(key: string): readonly LogicalRouterPort[] {
    return this.#getRouterPorts().byKey.get(key) ?? [];
  }

  /** Lists the port bindings of the switch, except for those of unselected ports. */
  listPortBindings(zone: ScopedZone): PortBinding[] {
    const { positions, byPort } = this.#getBindings();
    const rows = [null, ...this.listSelectedPorts(zone)].flatMap((port) => byPort.get(port) ?? []);
    return rows.sort((left, right) => (positions.get(left) ?? 0) - (positions.get(right) ?? 0));
  }

  /** The MAC bindings of all router ports on the network. */
  get macBindings(): ReturnType<typeof listMacBindings> {
    return this.#getBindings().macBindings;
  }

  /** The groups with ACLs of the ports that only some domains select. Their ACLs apply to the whole switch. */
  get linkGroups(): readonly PortGroup[] {
    this.#linkGroups ??= [
      ...new Set(
        [...this.#ports.keys()]
          .filter((port) => !isCommonPort(port))
          .flatMap(({ _uuid }) => this.#source.nb.list("Port_Group", "ports", _uuid)),
      ),
    ].filter(({ acls }) => acls.length > 0);
    return this.#linkGroups;
  }

  #getRouterPorts() {
    this.#routerPorts ??= indexRouterPorts(this.#source, this.row);
    return this.#routerPorts;
  }

  #getBindings() {
    this.#bindings ??= indexBindings(this.#source, this.row);
    return this.#bindings;
  }
}

/** Returns null for a switch that is not an external network. */
export type ExternalNetworkFinder = (zone: ScopedZone, row: LogicalSwitch) => ExternalNetwork | null;

/** Returns a finder for one search of partly read databases. The search itself reads the rows, and reports missing ones. */
export function createPrivateFinder(): ExternalNetworkFinder {
  const networks = new Map<LogicalSwitch, ExternalNetwork>();
  return (zone, row) =>
    networks.get(row) ??
    (isExternalNetwork(zone, row) ? getOrCreate(networks, row, () => new ExternalNetwork(zone, row)) : null);
}

/**
 * Returns a finder whose indexes are shared by all searches of a state.
 *
 * @param reads receives the lookups on which the returned indexes depend
 */
export function createSharedFinder(deployment: DeploymentState, reads?: ReadSet): ExternalNetworkFinder {
  return (zone, row) => {
    const [networks, rows] = [getSharedNetworks(deployment)[zone.index], deployment.rows.zones[zone.index]];
    if (networks === undefined || rows === undefined) return null;
    if (!networks.has(row) && !isExternalNetwork(zone, row)) return null;
    const shared = getOrCreate(networks, row, () => {
      const own = new ReadSet();
      const source = createScopedZone(zone.name, zone.index, own.trackZone(zone.index, rows));
      return { network: new ExternalNetwork(source, row), reads: own };
    });
    reads?.include(shared.reads);
    return shared.network;
  };
}

interface SharedNetwork {
  readonly network: ExternalNetwork;
  readonly reads: ReadSet;
}

/** The networks of each configured zone that a search has reached. */
const getSharedNetworks = memoizeByIdentity(({ rows }: DeploymentState) =>
  rows.zones.map(() => new Map<LogicalSwitch, SharedNetwork>()),
);

function isExternalNetwork(zone: ScopedZone, row: LogicalSwitch): boolean {
  return listPorts(zone, row).some(({ type }) => type === "localnet") && !TRANSIT_SWITCH_KEY.has(row);
}

/** A port with the address `unknown` can receive the packets of every domain. */
function isCommonPort({ type, addresses }: LogicalSwitchPort): boolean {
  return (type !== "router" && type !== "switch") || addresses.includes("unknown");
}

function numberRows<Row>(rows: readonly Row[]): Map<Row, number> {
  return new Map(rows.map((row, i) => [row, i]));
}

function indexRouterPorts(zone: ScopedZone, row: LogicalSwitch) {
  const ports = listPorts(zone, row)
    .flatMap((port) => ROUTER_PORT_OPTION.get(port) ?? [])
    .flatMap((name) => zone.nb.list("Logical_Router_Port", "name", name));
  // A server cannot search `networks` for an address, because the prefix length and the IPv6 notation can vary.
  return { positions: numberRows(ports), byKey: groupByKeys(ports, getPortKeys) };
}

/** The `monitor` command indexes the network again for each new state, in which most rows are the same. */
const getPortKeys = memoizeByIdentity((port: LogicalRouterPort) => [port._uuid, ...hostKeys(port.networks)]);

/** In `byPort`, null has the bindings that no port of the switch owns. */
function indexBindings(zone: ScopedZone, row: LogicalSwitch) {
  const ports = new Map(listPorts(zone, row).map((port) => [port.name, port]));
  const bindings = [...listDatapaths(zone, row)].flatMap(({ _uuid }) =>
    zone.sb.list("Port_Binding", "datapath", _uuid),
  );
  return {
    positions: numberRows(bindings),
    byPort: groupByKeys(bindings, ({ logical_port: name }) => [ports.get(name) ?? null]),
    macBindings: listMacBindings(zone, bindings),
  };
}
