/**
 * Follows the links from some rows to the rest of their routing domains.
 *
 * It follows every link that `logical-links.ts` defines, and also the relations by which a fault in one
 * domain can involve another: equal port names, equal tunnel keys, address reservations and addresses on an external
 * network. Each router and switch that is found brings its own domain, so the result consists of whole domains.
 */

import type { AnyRow, TableSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName, TableOf } from "#core/model/index";
import { getDatapathNbUuid, listReservations, SCHEMAS } from "#core/model/index";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { parsePortGroupSetName } from "#core/model/workloads/generated-address-sets";
import {
  PORT_ROUTER_KEY,
  REQUESTED_CHASSIS_OPTION,
  ROUTE_TAG_KEY,
  ROUTER_PORT_OPTION,
  SWITCH_TUNNEL_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { listExternalNeighbors } from "./external-neighbors.ts";
import type { ExternalNetwork, ExternalNetworkFinder } from "./external-network.ts";
import { listDetachedRouters, listFormerTransits, listStrandedSwitches } from "./former-links.ts";
import { selectBindings, selectSbGroup } from "./sb-rows.ts";
import type { ScopedDatabase } from "./scoped-database.ts";
import { isDomainTable, PARENT_COLUMNS } from "./scoped-database.ts";
import type { ScopedDeployment } from "./scoped-deployment.ts";
import { findRouters, listDatabases, UUID_PATTERN } from "./scoped-deployment.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { hasAllPorts, hasNoRouter, isDisconnected, listDatapaths, listPorts } from "./scoped-zone.ts";

/** Matches the address sets and port groups in a match expression (ovn-sb(5), "Logical_Flow"). */
const SET_PATTERN = /[$@][\w.]+/g;

/** Selects whole routing domains. The `add` methods queue the starting rows, and `followLinks` finds the others. */
export class LinkFollower {
  /**
   * The transit switches and routers that are selected only because an assertion names a router in their
   * domain. The search does not follow the assertions that are stored on them, because it could otherwise
   * spread from tenant to tenant until all are selected.
   */
  readonly assertedTransits = new Set<string>();
  /** The `ZONE/ROUTER` ends of the assertions that have yet to be followed; null after that. */
  #assertedEnds: string[] | null = [];
  /** The steps of the search. A queue instead of recursion allows domains of any depth. */
  readonly #steps: (() => void)[] = [];
  /** The names or UUIDs for which each kind of step was queued. */
  readonly #queued = new Map<string, Set<string>>();
  /** The steps that read SB. They come last, so that its large tables are scanned as rarely as possible. */
  readonly #bindingSteps: (() => void)[] = [];
  readonly #selector: DomainSelector;
  readonly #findExternalNetwork: ExternalNetworkFinder;
  readonly #databases: ScopedDeployment;

  constructor(
    databases: ScopedDeployment,
    selector: DomainSelector,
    findExternalNetwork: ExternalNetworkFinder,
  ) {
    this.#databases = databases;
    this.#selector = selector;
    this.#findExternalNetwork = findExternalNetwork;
  }

  /** Runs the queued steps, each of which can queue further steps, until none is left. */
  followLinks(): void {
    let finished = 0;
    let endOfLevel = 0;
    // Iteration over an array also visits the elements that are added meanwhile.
    for (const step of this.#steps) {
      if (finished === endOfLevel) {
        endOfLevel = this.#steps.length;
        for (const { source } of listDatabases(this.#databases)) source.depth++;
      }
      step();
      finished++;
      // External neighbors can add steps. Assertions are followed only if the queue is still empty afterwards.
      if (finished === this.#steps.length) this.#addExternalNeighbors();
      if (finished === this.#steps.length) this.#addAssertedRouters();
    }
  }

  /** Selects the SB rows of the switches and routers that `followLinks` has found. */
  selectSbRows(): void {
    for (const step of this.#bindingSteps) step();
  }

  /** Lists the selected switches of a zone that are external networks. */
  listExternalNetworks(zone: ScopedZone): ExternalNetwork[] {
    return zone.nb
      .listSelectedIn("Logical_Switch")
      .flatMap((row) => this.#findExternalNetwork(zone, row) ?? []);
  }

  /** Adds the transit switch or router with a name, and its copies in the zones. */
  addTransit(name: string): void {
    this.#enqueue("transit", name, () => {
      const { icNb, icSb } = this.#databases;
      if (this.#assertedEnds === null) this.assertedTransits.add(name);
      const datapaths = [...icSb.list("Datapath_Binding", "transit_switch", name)];
      const switches = icNb.list("Transit_Switch", "name", name);
      for (const row of switches) {
        this.selectWithReferences(icNb, "Transit_Switch", row);
        for (const port of icNb.follow("Transit_Switch_Port", row.ports))
          for (const portName of [port.name, port.peer]) this.addPortName(portName);
        for (const { assertions } of listStoredAssertions(row.external_ids))
          for (const { from, to } of assertions) this.#assertedEnds?.push(from, to);
        // A reservation is the remaining evidence of a router that has lost its port on the switch.
        for (const { owner } of listReservations(row.external_ids))
          if (owner.includes("/")) this.addNamedRouters(owner);
      }
      for (const row of icNb.list("Transit_Router", "name", name)) {
        this.selectWithReferences(icNb, "Transit_Router", row);
        for (const port of icNb.follow("Transit_Router_Port", row.ports)) {
          this.addPortName(port.name);
          // The controllers delete their copies of a port that has no gateway, but its links remain.
          for (const zone of this.#databases.zones) this.#addLinksTo(zone, port.name);
        }
        for (const datapath of icSb.list("Datapath_Binding", "nb_ic_uuid", row._uuid))
          datapaths.push(datapath);
      }
      for (const row of datapaths)
        if (icSb.select("Datapath_Binding", row)) this.#addTunnelKey(row.tunnel_key);
      const routes = icSb.list("Route", "transit_switch", name);
      for (const row of routes) icSb.select("Route", row);
      // On a shared switch, the routers of the others remain when one tenant has lost its port.
      const isShared = switches.some(isSharedTransit) || routes.some((row) => ROUTE_TAG_KEY.has(row));
      for (const row of icSb.list("Port_Binding", "transit_switch", name)) {
        icSb.select("Port_Binding", row);
        this.addPortName(row.logical_port);
        this.#addRouterId(PORT_ROUTER_KEY.get(row));
      }
      for (const zone of this.#databases.zones) {
        const copies = zone.nb.list("Logical_Switch", "other_config", name, TRANSIT_SWITCH_KEY.name);
        for (const row of [...copies, ...zone.nb.list("Logical_Switch", "name", name)])
          this.addSwitch(zone, row);
        for (const row of zone.nb.list("Logical_Router", "options", name, TRANSIT_ROUTER_OPTION.name))
          this.addRouter(zone, row);
        if (isShared || copies.some((copy) => hasNoRouter(zone, copy)))
          for (const row of listDetachedRouters(this.#databases, zone, name)) this.addRouter(zone, row);
      }
    });
  }

  /** Adds a router, and the routers and switches behind its ports. */
  addRouter(zone: ScopedZone, router: LogicalRouter): void {
    this.#enqueue(`router in ${zone.name}`, router._uuid, () => {
      const { nb } = zone;
      this.selectWithReferences(nb, "Logical_Router", router);
      this.#addRouterId(router._uuid);
      this.#bindingSteps.push(() => selectBindings(zone, router, this.#findExternalNetwork));
      // A suggested command can refer to a router by name only if the name is unique.
      if (this.#selector.isInterconnection && router.name !== "")
        for (const other of nb.list("Logical_Router", "name", router.name)) this.addRouter(zone, other);
      const transit = TRANSIT_ROUTER_OPTION.get(router);
      if (transit !== undefined) this.#addTransitOfCopy(zone, router, transit);
      for (const port of nb.follow("Logical_Router_Port", router.ports)) {
        for (const peer of port.peer === null ? [] : nb.list("Logical_Router_Port", "name", port.peer))
          this.addRouterOf(zone, peer);
        this.#addLinksTo(zone, port.name);
        this.#bindingSteps.push(() => selectSbGroup(zone, port));
        if (!isDisconnected(zone, port) || REQUESTED_CHASSIS_OPTION.has(port)) continue;
        for (const row of listStrandedSwitches(zone, port)) this.addSwitch(zone, row);
        for (const name of listFormerTransits(this.#databases, zone, router, port)) this.addTransit(name);
      }
    });
  }

  /** Adds the router that has a port. */
  addRouterOf(zone: ScopedZone, { _uuid }: LogicalRouterPort): void {
    for (const router of zone.nb.list("Logical_Router", "ports", _uuid)) this.addRouter(zone, router);
  }

  /** Adds the routers that match `[ZONE/]ROUTER`. */
  addNamedRouters(text: string): void {
    for (const [zone, router] of findRouters(this.#databases.zones, text)) this.addRouter(zone, router);
  }

  /** Adds a switch, and the routers and switches behind its ports. */
  addSwitch(zone: ScopedZone, row: LogicalSwitch): void {
    this.#enqueue(`switch in ${zone.name}`, row._uuid, () => {
      this.selectWithReferences(zone.nb, "Logical_Switch", row);
      this.#bindingSteps.push(() => selectBindings(zone, row, this.#findExternalNetwork));
      const transit = TRANSIT_SWITCH_KEY.get(row);
      if (transit !== undefined) this.#addTransitOfCopy(zone, row, transit);
      const network = this.#findExternalNetwork(zone, row);
      // Until all ports are read, it is unknown whether the switch is an external network.
      if (!(network?.hasAllPorts ?? hasAllPorts(zone, row))) return;
      for (const group of network?.linkGroups ?? []) this.selectWithReferences(zone.nb, "Port_Group", group);
      for (const port of network?.commonPorts ?? listPorts(zone, row)) {
        this.#addSwitchPort(zone, port);
        if (transit !== undefined) this.addPortName(port.name);
      }
    });
  }

  /** Adds every port with a name. The name of a transit port must be unique in all databases. */
  addPortName(name: string, zones = this.#databases.zones): void {
    if (name === "") return;
    this.#enqueue("port", name, () => {
      const { icNb, icSb } = this.#databases;
      for (const row of icSb.list("Port_Binding", "logical_port", name)) this.addTransit(row.transit_switch);
      for (const [table, parent] of [
        ["Transit_Switch_Port", "Transit_Switch"],
        ["Transit_Router_Port", "Transit_Router"],
      ] as const)
        for (const { _uuid } of icNb.list(table, "name", name))
          for (const row of icNb.list(parent, "ports", _uuid)) this.addTransit(row.name);
    });
    for (const zone of zones)
      this.#enqueue(`port in ${zone.name}`, name, () => {
        for (const port of zone.nb.list("Logical_Switch_Port", "name", name)) this.#addSwitchOf(zone, port);
        for (const port of zone.nb.list("Logical_Router_Port", "name", name)) this.addRouterOf(zone, port);
      });
  }

  /**
   * Adds a router or switch, or those that contain a row of one of the tables in `PARENT_COLUMNS`.
   *
   * @param onlyNew whether to skip the routers whose domains the earlier search has already selected
   */
  addOwners(zone: ScopedZone, table: string, uuid: string, { onlyNew = false } = {}): void {
    const { nb } = zone;
    if (onlyNew && table === "Logical_Router" && nb.wasSelected(table, uuid)) return;
    const parent = PARENT_COLUMNS[table];
    // A router's port on an external network is not selected together with its switch.
    if (table === "Logical_Switch_Port")
      for (const row of nb.list(table, "_uuid", uuid)) this.#addSwitchOf(zone, row);
    else if (parent !== undefined)
      for (const row of nb.list(...parent, uuid)) this.addOwners(zone, parent[0], row._uuid, { onlyNew });
    else if (table === "Logical_Router")
      for (const row of nb.list(table, "_uuid", uuid)) this.addRouter(zone, row);
    else if (table === "Logical_Switch")
      for (const row of nb.list(table, "_uuid", uuid)) this.addSwitch(zone, row);
    else if (table === "HA_Chassis_Group")
      for (const row of nb.list(table, "_uuid", uuid)) this.addNamesakes(row.name);
    else if (table === "Load_Balancer" || table === "Port_Group")
      for (const row of nb.list(table, "_uuid", uuid)) this.selectWithReferences(nb, table, row);
  }

  /**
   * Adds the ports, switches and HA chassis groups that have the given name. Also adds the routers that use
   * such a group, and the ports that already refer to a router port with that name.
   */
  addNamesakes(name: string): void {
    this.addPortName(name);
    for (const zone of this.#databases.zones) {
      this.#addLinksTo(zone, name);
      for (const row of zone.nb.list("Logical_Switch", "name", name)) this.addSwitch(zone, row);
      for (const group of zone.nb.list("HA_Chassis_Group", "name", name)) {
        this.selectWithReferences(zone.nb, "HA_Chassis_Group", group);
        for (const port of zone.nb.list("Logical_Router_Port", "ha_chassis_group", group._uuid))
          this.addRouterOf(zone, port);
      }
    }
  }

  /** Adds the rows that define `$ADDRESS_SET` or `@PORT_GROUP`. */
  addNamedSet({ name: zone, nb, sb }: ScopedZone, text: string): void {
    this.#enqueue(`set in ${zone}`, text, () => {
      const name = text.slice(1);
      const group = text.startsWith("@") ? name : parsePortGroupSetName(name);
      for (const row of group === undefined ? [] : nb.list("Port_Group", "name", group))
        this.selectWithReferences(nb, "Port_Group", row);
      if (text.startsWith("@")) return;
      for (const row of nb.list("Address_Set", "name", name)) nb.select("Address_Set", row);
      for (const row of sb.list("Address_Set", "name", name)) sb.select("Address_Set", row);
    });
  }

  /** Adds a monitored backend of a load balancer, which can be in another zone. */
  addBackend(port: string): void {
    this.#enqueue("backend", port, () => {
      this.addPortName(port);
      for (const row of this.#databases.icSb.list("Service_Monitor", "logical_port", port))
        this.#databases.icSb.select("Service_Monitor", row);
      for (const { sb } of this.#databases.zones)
        for (const row of sb.list("Service_Monitor", "logical_port", port)) sb.select("Service_Monitor", row);
    });
  }

  /** Selects a row and the rows to which it refers. Switch ports are selected by `addSwitch` instead. */
  selectWithReferences<D extends DatabaseName>(
    source: ScopedDatabase<D>,
    table: TableOf<D>,
    row: AnyRow,
  ): void {
    if (!source.select(table, row)) return;
    const { ip_port_mappings: mappings } = row;
    // The value of a mapping is PORT:SOURCE_IP[:ZONE] (ovn-nb(5)).
    if (mappings instanceof Map)
      for (const text of mappings.values()) this.addBackend(String(text).replace(/:.*/, ""));
    const sets = table === "Address_Set" ? [`$${row.name}`] : String(row.match).match(SET_PATTERN);
    const zone = this.#databases.zones.find(({ nb }) => Object.is(nb, source));
    if (zone !== undefined) for (const text of sets ?? []) this.addNamedSet(zone, text);
    for (const { column, target } of listFollowedColumns(source.name, table)) {
      const value = row[column] ?? [];
      for (const child of source.follow(target, Array.isArray(value) ? value : [String(value)]))
        this.selectWithReferences(source, target, child);
    }
  }

  #enqueue(kind: string, name: string, step: () => void): void {
    const names = getOrCreate(this.#queued, kind, () => new Set<string>());
    if (names.has(name)) return;
    names.add(name);
    this.#steps.push(step);
  }

  /** Adds everything that claims the tunnel key of a transit switch or router. */
  #addTunnelKey(key: number): void {
    for (const row of this.#databases.icSb.list("Datapath_Binding", "tunnel_key", key))
      this.addTransit(row.transit_switch);
    for (const zone of this.#databases.zones) {
      for (const row of zone.nb.list("Logical_Switch", "other_config", String(key), SWITCH_TUNNEL_KEY.name))
        this.addSwitch(zone, row);
      for (const row of zone.nb.list("Logical_Router", "options", String(key), TUNNEL_KEY_OPTION.name))
        this.addRouter(zone, row);
    }
  }

  /**
   * Adds the transit switch or router of a zone's copy, and those that have the copy's tunnel key in any SB. A zone
   * that is behind can use a key that IC-SB no longer has.
   */
  #addTransitOfCopy(zone: ScopedZone, copy: LogicalSwitch | LogicalRouter, transit: string): void {
    this.addTransit(transit);
    // The interconnection includes all copies anyway.
    if (this.#selector.isInterconnection) return;
    for (const { tunnel_key: key } of listDatapaths(zone, copy))
      this.#enqueue("key in SB", String(key), () => {
        for (const other of this.#databases.zones)
          for (const name of listTransitsWithKey(other, key)) this.addTransit(name);
      });
  }

  /** Adds a router by the UUID under which IC-SB lists its ports. Its zone need not be readable. */
  #addRouterId(uuid: string | undefined): void {
    if (uuid === undefined) return;
    this.#enqueue("router-id", uuid, () => {
      for (const row of this.#databases.icSb.list("Port_Binding", "external_ids", uuid, PORT_ROUTER_KEY.name))
        this.addTransit(row.transit_switch);
      for (const zone of UUID_PATTERN.test(uuid) ? this.#databases.zones : [])
        for (const row of zone.nb.list("Logical_Router", "_uuid", uuid)) this.addRouter(zone, row);
    });
  }

  /** Adds the routers and switches that have a port which refers to a router port. */
  #addLinksTo(zone: ScopedZone, name: string): void {
    for (const peer of zone.nb.list("Logical_Router_Port", "peer", name)) this.addRouterOf(zone, peer);
    for (const link of zone.nb.list("Logical_Switch_Port", "options", name, ROUTER_PORT_OPTION.name))
      this.#addSwitchOf(zone, link);
  }

  #addSwitchOf(zone: ScopedZone, port: LogicalSwitchPort): void {
    for (const row of zone.nb.list("Logical_Switch", "ports", port._uuid)) this.addSwitch(zone, row);
    this.#addSwitchPort(zone, port);
  }

  #addSwitchPort(zone: ScopedZone, port: LogicalSwitchPort): void {
    const { nb } = zone;
    if (!nb.select("Logical_Switch_Port", port)) return;
    for (const group of nb.list("Port_Group", "ports", port._uuid))
      this.selectWithReferences(nb, "Port_Group", group);
    const routerPort = ROUTER_PORT_OPTION.get(port);
    if (routerPort !== undefined)
      for (const row of nb.list("Logical_Router_Port", "name", routerPort)) this.addRouterOf(zone, row);
    if (port.type !== "switch") return;
    const peers = [
      ...(port.peer === null ? [] : nb.list("Logical_Switch_Port", "name", port.peer)),
      ...nb.list("Logical_Switch_Port", "peer", port.name),
    ];
    for (const peer of peers) this.#addSwitchOf(zone, peer);
  }

  #addExternalNeighbors(): void {
    for (const zone of this.#databases.zones)
      for (const port of listExternalNeighbors(
        zone,
        this.listExternalNetworks(zone),
        this.#databases.zones,
        this.#selector,
      ))
        this.addRouterOf(zone, port);
  }

  /**
   * Adds the routers that assertions name. Such a router can be in another routing domain, and still be
   * reachable through a physical network or a VM.
   */
  #addAssertedRouters(): void {
    for (const end of new Set(this.#assertedEnds)) this.addNamedRouters(end);
    this.#assertedEnds = null;
  }
}

const followedColumns = new Map<TableSchema | undefined, { column: string; target: string }[]>();

/** Lists the columns of a table that refer to rows of routing domains, other than switch ports. */
function listFollowedColumns<D extends DatabaseName>(database: D, table: TableOf<D>) {
  const schema = parseConstantSchema(SCHEMAS[database]).tables.get(table);
  const columns = getOrCreate(followedColumns, schema, () =>
    Array.from(schema?.columns.values() ?? [], ({ name, key }) => ({
      column: name,
      target: key.refTable ?? "",
    })).filter(({ target }) => target !== "Logical_Switch_Port" && isDomainTable(database, target)),
  );
  // The cast is safe because `isDomainTable` has checked the names.
  return columns as { column: string; target: TableOf<D> }[];
}

/** Lists the transit switches and routers that have a tunnel key in a zone's SB. */
function listTransitsWithKey({ nb, sb }: ScopedZone, key: number): string[] {
  const uuids = sb
    .list("Datapath_Binding", "tunnel_key", key)
    .flatMap((row) => getDatapathNbUuid(row) ?? [])
    .filter((uuid) => UUID_PATTERN.test(uuid));
  const switches = nb.follow("Logical_Switch", uuids);
  const routers = switches.length > 0 ? [] : nb.follow("Logical_Router", uuids);
  return [
    ...switches.flatMap((row) => TRANSIT_SWITCH_KEY.get(row) ?? []),
    ...routers.flatMap((row) => TRANSIT_ROUTER_OPTION.get(row) ?? []),
  ];
}
