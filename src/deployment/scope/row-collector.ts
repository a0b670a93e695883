/**
 * Finds the rows on which the analysis of some routing domains depends.
 *
 * The search follows every link that `logical-links.ts` defines, and also the relations by which a fault in one
 * domain can involve another: equal port names, equal tunnel keys, address reservations and addresses on an external
 * network. Each router and switch that is found brings its own domain, so the result consists of whole domains.
 *
 * Every step is a `RowLookup`. The search therefore also runs on partly read databases, and then reports the
 * lookups that the servers must evaluate next.
 */

import type { AnyRow, TableSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName, TableOf } from "#core/model/index";
import { getDatapathNbUuid, hasGatewayChassis, listReservations, SCHEMAS } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { parsePortGroupSetName } from "#core/model/workloads/generated-address-sets";
import { listPortAddresses } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import {
  NEUTRON_PORT_NAME_KEY,
  NEUTRON_ROUTER_NAME_KEY,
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
import type { DatapathBinding } from "#core/schema/sb";
import { listLocalNames } from "#core/util/local-names";
import { getOrCreate } from "#core/util/maps";
import { listImpliedSwitchNames } from "../domains/port-naming.ts";
import { findTenantNameTransit } from "../names/tenant-names.ts";
import { expandTransitName, isRouterName } from "../names/transit-names.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { DeploymentState } from "../state/deployment-state.ts";
import type { ReadSet } from "../state/read-set.ts";
import { listExternalNeighbors } from "./external-neighbors.ts";
import type { ExternalNetwork, ExternalNetworkFinder } from "./external-network.ts";
import { createPrivateFinder, createSharedFinder } from "./external-network.ts";
import { listAttachedRows, listExchangedSetNames, listTransitNames } from "./interconnection.ts";
import type { PartialRows } from "./scoped-database.ts";
import { DATAPATH_TABLES, isDomainTable, PARENT_COLUMNS, ScopedDatabase } from "./scoped-database.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import {
  createScopedZone,
  hasAllPorts,
  hasNoRouter,
  isDisconnected,
  listDatapaths,
  listMacBindings,
  listPorts,
  listUnroutedSwitches,
} from "./scoped-zone.ts";

const UUID_PATTERN = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Matches the address sets and port groups in a match expression (ovn-sb(5), "Logical_Flow"). */
const SET_PATTERN = /[$@][\w.]+/g;

/** One search for the rows of the selected routing domains. */
export class RowCollector {
  readonly icNb: ScopedDatabase<"icNb">;
  readonly icSb: ScopedDatabase<"icSb">;
  /** In the order of `DeploymentDumps.zones`. */
  readonly zones: readonly ScopedZone[];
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

  /**
   * Searches for the rows of the routing domains that `selector` names. The databases of the returned
   * collector list the selected rows, and the lookups whose rows have yet to be read.
   *
   * @param partial the rows to search if `deployment` is not complete
   */
  static search(deployment: DeploymentState, selector: DomainSelector, partial?: PartialRows): RowCollector {
    const finder = partial === undefined ? createSharedFinder(deployment) : createPrivateFinder();
    return new RowCollector(deployment, selector, finder, partial);
  }

  /** Like `search`, but records in `reads` the lookups of the search, and later ones in a state that is built from it. */
  static searchTracked(deployment: DeploymentState, selector: DomainSelector, reads: ReadSet): RowCollector {
    const tracked = new DeploymentState(deployment.dumps, reads.track(deployment.rows));
    return new RowCollector(tracked, selector, createSharedFinder(deployment, reads));
  }

  private constructor(
    deployment: DeploymentState,
    selector: DomainSelector,
    findExternalNetwork: ExternalNetworkFinder,
    partial?: PartialRows,
  ) {
    const { rows } = partial ?? deployment;
    const names = new Map(
      [...deployment.zones.keys()].map((name) => [deployment.getConfigIndex(name), name]),
    );
    this.icNb = new ScopedDatabase("icNb", null, rows.icNb, partial);
    this.icSb = new ScopedDatabase("icSb", null, rows.icSb, partial);
    this.zones = rows.zones.map((own, i) => createScopedZone(names.get(i) ?? "", i, own, partial));
    this.#selector = selector;
    this.#findExternalNetwork = findExternalNetwork;

    const isIncremental = Boolean(partial?.earlier);
    this.#addStartingRows(deployment, isIncremental);
    this.#followLinks();
    if (this.#isComplete) this.#selectSbRows(isIncremental);
  }

  /** Adds the rows that the selector names. An incremental search also starts from the changed rows. */
  #addStartingRows(deployment: DeploymentState, isIncremental: boolean): void {
    const selector = this.#selector;
    if (isIncremental) this.#addChangedRows();
    else if (selector.isInterconnection) this.#addIcRows();
    if (selector.isInterconnection) this.#addAttachedRows();
    for (const { zone: name, table, uuid } of selector.rows ?? [])
      for (const zone of this.zones)
        if (zone.name === name) this.#addOwners(zone, table, uuid, { onlyNew: true });
    for (const text of selector.switches ?? []) {
      const transit = findTenantNameTransit(deployment, text);
      for (const name of transit ? [transit] : expandTransitName(deployment, text)) this.#addTransit(name);
      if (isRouterName(deployment, text)) this.#addNamedRouters(text);
    }
    const { routers = [], endpoints = [] } = selector;
    for (const text of [...routers, ...endpoints]) this.#addNamedRouters(text);
    for (const text of endpoints) this.#addNamedPorts(text);
    if (selector.network) this.#addNetworkOwners(selector.network);
    for (const { sb } of this.zones)
      for (const { _uuid } of selector.chassis?.flatMap((name) => sb.list("Chassis", "name", name)) ?? [])
        sb.request("Port_Binding", { column: "chassis", value: _uuid });
    for (const name of selector.names ?? []) this.#addNamesakes(name);
    for (const zone of this.zones)
      for (const name of listExchangedSetNames(this.icSb, zone)) this.#addNamedSet(zone, `$${name}`);
  }

  /** Runs the queued steps, each of which can queue further steps, until none is left. */
  #followLinks(): void {
    let finished = 0;
    let endOfLevel = 0;
    // Iteration over an array also visits the elements that are added meanwhile.
    for (const step of this.#steps) {
      if (finished === endOfLevel) {
        endOfLevel = this.#steps.length;
        for (const { source } of this.listDatabases()) source.depth++;
      }
      step();
      finished++;
      // External neighbors can add steps. Assertions are followed only if the queue is still empty afterwards.
      if (finished === this.#steps.length) this.#addExternalNeighbors();
      if (finished === this.#steps.length) this.#addAssertedRouters();
    }
  }

  /** Selects the SB rows of the switches and routers that were found. */
  #selectSbRows(isIncremental: boolean): void {
    for (const step of this.#bindingSteps) step();
    if (this.#isComplete && !isIncremental) for (const zone of this.zones) addForeignDatapaths(zone);
  }

  get #isComplete(): boolean {
    return this.listIncomplete().length === 0;
  }

  /** Lists the databases that lack some rows. */
  listIncomplete() {
    return this.listDatabases().filter(({ source }) => source.missing.length > 0);
  }

  /** Lists all databases. `zone` is an index into `zones`, or null for an IC database. */
  listDatabases() {
    return [
      ...[this.icNb, this.icSb].map((source) => ({ source, zone: null })),
      ...this.zones.flatMap(({ nb, sb }, zone) => [nb, sb].map((source) => ({ source, zone }))),
    ];
  }

  /** Lists the selected switches of a zone that are external networks. */
  listExternalNetworks(zone: ScopedZone): ExternalNetwork[] {
    return zone.nb
      .listSelectedIn("Logical_Switch")
      .flatMap((row) => this.#findExternalNetwork(zone, row) ?? []);
  }

  /** Finds the routers that match `[ZONE/]ROUTER`. */
  findRouters(text: string): (readonly [ScopedZone, LogicalRouter])[] {
    return this.#splitZone(text).flatMap(([zone, name]) => {
      const exact = zone.nb.list("Logical_Router", "name", name);
      const neutron = zone.nb.list("Logical_Router", "external_ids", name, NEUTRON_ROUTER_NAME_KEY.name);
      const byUuid = UUID_PATTERN.test(name) ? zone.nb.list("Logical_Router", "_uuid", name) : [];
      return (exact.length > 0 ? exact : [...neutron, ...byUuid]).map((router) => [zone, router] as const);
    });
  }

  #splitZone(text: string): (readonly [ScopedZone, string])[] {
    return this.zones.flatMap((zone) => listLocalNames(zone.name, text).map((name) => [zone, name] as const));
  }

  #enqueue(kind: string, name: string, step: () => void): void {
    const names = getOrCreate(this.#queued, kind, () => new Set<string>());
    if (names.has(name)) return;
    names.add(name);
    this.#steps.push(step);
  }

  #addIcRows(): void {
    for (const name of listTransitNames(this.icNb, this.icSb)) this.#addTransit(name);
    for (const row of this.icSb.listAll("Service_Monitor")) this.#addBackend(row.logical_port);
  }

  /** Adds the domains of the IC rows that have changed, and of the changed rows that the earlier search has selected. */
  #addChangedRows(): void {
    for (const { source } of this.listDatabases()) source.confirmDeletions();
    for (const { table, row } of this.icNb.listChanged())
      if (table.endsWith("_Port")) this.#addPortName(String(row.name));
      else this.#addTransit(String(row.name));
    for (const { table, row } of this.icSb.listChanged())
      if (table === "Service_Monitor") this.#addBackend(String(row.logical_port));
      else this.#addTransit(String(row.transit_switch));
    for (const zone of this.zones) {
      const { nb, sb } = zone;
      for (const { table, row } of nb.listChanged()) {
        if (!nb.wasSelected(table, row._uuid)) continue;
        this.#addOwners(zone, table, row._uuid);
        if (table === "Logical_Switch_Port") this.#addPortName(String(row.name), [zone]);
        else this.#selectWithReferences(nb, table, row);
      }
      // A group has no datapath. Its change is listed only if an earlier search has looked for its name.
      for (const { table, row } of sb.listChanged()) if (table === "HA_Chassis_Group") sb.select(table, row);
      const datapaths = sb
        .listChanged()
        .filter(({ table }) => table !== "HA_Chassis_Group")
        .filter(({ table, row }) => table === "Datapath_Binding" || !sb.wasSelected(table, row._uuid))
        .map(({ row }) => String(row.datapath ?? row._uuid));
      for (const uuid of sb.follow("Datapath_Binding", datapaths).map(getDatapathNbUuid))
        for (const table of DATAPATH_TABLES)
          if (uuid && nb.wasSelected(table, uuid)) this.#addOwners(zone, table, uuid);
    }
  }

  #addAttachedRows(): void {
    for (const zone of this.zones) {
      const { routers, switches, monitors, bindings } = listAttachedRows(zone);
      for (const row of routers) this.#addRouter(zone, row);
      for (const row of switches) this.#addSwitch(zone, row);
      for (const row of monitors) this.#addBackend(row.logical_port);
      for (const row of bindings) zone.sb.select("Port_Binding", row);
    }
  }

  /**
   * Adds a router or switch, or those that contain a row of one of the tables in `PARENT_COLUMNS`.
   *
   * @param onlyNew whether to skip the routers whose domains the earlier search has already selected
   */
  #addOwners(zone: ScopedZone, table: string, uuid: string, { onlyNew = false } = {}): void {
    const { nb } = zone;
    if (onlyNew && table === "Logical_Router" && nb.wasSelected(table, uuid)) return;
    const parent = PARENT_COLUMNS[table];
    // A router's port on an external network is not selected together with its switch.
    if (table === "Logical_Switch_Port")
      for (const row of nb.list(table, "_uuid", uuid)) this.#addSwitchOf(zone, row);
    else if (parent !== undefined)
      for (const row of nb.list(...parent, uuid)) this.#addOwners(zone, parent[0], row._uuid, { onlyNew });
    else if (table === "Logical_Router")
      for (const row of nb.list(table, "_uuid", uuid)) this.#addRouter(zone, row);
    else if (table === "Logical_Switch")
      for (const row of nb.list(table, "_uuid", uuid)) this.#addSwitch(zone, row);
    else if (table === "HA_Chassis_Group")
      for (const row of nb.list(table, "_uuid", uuid)) this.#addNamesakes(row.name);
    else if (table === "Load_Balancer" || table === "Port_Group")
      for (const row of nb.list(table, "_uuid", uuid)) this.#selectWithReferences(nb, table, row);
  }

  /**
   * Adds the ports, switches and HA chassis groups that have the given name. Also adds the routers that use
   * such a group, and the ports that already refer to a router port with that name.
   */
  #addNamesakes(name: string): void {
    this.#addPortName(name);
    for (const zone of this.zones) {
      this.#addLinksTo(zone, name);
      for (const row of zone.nb.list("Logical_Switch", "name", name)) this.#addSwitch(zone, row);
      for (const group of zone.nb.list("HA_Chassis_Group", "name", name)) {
        this.#selectWithReferences(zone.nb, "HA_Chassis_Group", group);
        for (const port of zone.nb.list("Logical_Router_Port", "ha_chassis_group", group._uuid))
          this.#addRouterOf(zone, port);
      }
    }
  }

  /** Adds the rows that define `$ADDRESS_SET` or `@PORT_GROUP`. */
  #addNamedSet({ name: zone, nb, sb }: ScopedZone, text: string): void {
    this.#enqueue(`set in ${zone}`, text, () => {
      const name = text.slice(1);
      const group = text.startsWith("@") ? name : parsePortGroupSetName(name);
      for (const row of group === undefined ? [] : nb.list("Port_Group", "name", group))
        this.#selectWithReferences(nb, "Port_Group", row);
      if (text.startsWith("@")) return;
      for (const row of nb.list("Address_Set", "name", name)) nb.select("Address_Set", row);
      for (const row of sb.list("Address_Set", "name", name)) sb.select("Address_Set", row);
    });
  }

  /**
   * Adds the routers that have a port whose network contains an address. Gateway ports do not count, because
   * all routers of a zone can have one on the same external network.
   */
  #addNetworkOwners({ address: text, minLength }: NonNullable<DomainSelector["network"]>): void {
    const address = parseAddress(text);
    if (address === null) return;
    const isMatch = (prefix: Prefix | null) =>
      prefix !== null && prefix.length >= minLength && prefixContains(prefix, address);
    for (const zone of this.zones)
      for (const port of zone.nb.listAll("Logical_Router_Port"))
        if (!hasGatewayChassis(port) && port.networks.some((network) => isMatch(parsePrefix(network))))
          this.#addRouterOf(zone, port);
  }

  #addNamedRouters(text: string): void {
    for (const [zone, router] of this.findRouters(text)) this.#addRouter(zone, router);
  }

  /**
   * Adds the routers that assertions name. Such a router can be in another routing domain, and still be
   * reachable through a physical network or a VM.
   */
  #addAssertedRouters(): void {
    for (const end of new Set(this.#assertedEnds)) this.#addNamedRouters(end);
    this.#assertedEnds = null;
  }

  #addNamedPorts(text: string): void {
    for (const [zone, name] of this.#splitZone(text)) {
      this.#addPortName(name, [zone]);
      const ports = zone.nb.list("Logical_Switch_Port", "external_ids", name, NEUTRON_PORT_NAME_KEY.name);
      // The lookup by Neutron name is dropped from later monitor conditions. Request the ports by their NB
      // names too, so that they stay in the replica.
      for (const port of ports) this.#addPortName(port.name, [zone]);
    }
  }

  #addTransit(name: string): void {
    this.#enqueue("transit", name, () => {
      const { icNb, icSb } = this;
      if (this.#assertedEnds === null) this.assertedTransits.add(name);
      const datapaths = [...icSb.list("Datapath_Binding", "transit_switch", name)];
      const switches = icNb.list("Transit_Switch", "name", name);
      for (const row of switches) {
        this.#selectWithReferences(icNb, "Transit_Switch", row);
        for (const port of icNb.follow("Transit_Switch_Port", row.ports))
          for (const portName of [port.name, port.peer]) this.#addPortName(portName);
        for (const { assertions } of listStoredAssertions(row.external_ids))
          for (const { from, to } of assertions) this.#assertedEnds?.push(from, to);
        // A reservation is the remaining evidence of a router that has lost its port on the switch.
        for (const { owner } of listReservations(row.external_ids))
          if (owner.includes("/")) this.#addNamedRouters(owner);
      }
      for (const row of icNb.list("Transit_Router", "name", name)) {
        this.#selectWithReferences(icNb, "Transit_Router", row);
        for (const port of icNb.follow("Transit_Router_Port", row.ports)) {
          this.#addPortName(port.name);
          // The controllers delete their copies of a port that has no gateway, but its links remain.
          for (const zone of this.zones) this.#addLinksTo(zone, port.name);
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
        this.#addPortName(row.logical_port);
        this.#addRouterId(PORT_ROUTER_KEY.get(row));
      }
      for (const zone of this.zones) {
        const copies = zone.nb.list("Logical_Switch", "other_config", name, TRANSIT_SWITCH_KEY.name);
        for (const row of [...copies, ...zone.nb.list("Logical_Switch", "name", name)])
          this.#addSwitch(zone, row);
        for (const row of zone.nb.list("Logical_Router", "options", name, TRANSIT_ROUTER_OPTION.name))
          this.#addRouter(zone, row);
        if (isShared || copies.some((copy) => hasNoRouter(zone, copy))) this.#addDetachedRouters(zone, name);
      }
    });
  }

  /**
   * Adds the routers with a disconnected port that was probably on a transit switch: the port is named after the
   * switch, or it is the zone's only port in the switch's subnet. This step reads all router ports of the zone.
   */
  #addDetachedRouters(zone: ScopedZone, name: string): void {
    const { nb } = zone;
    const ports = nb.listAll("Logical_Router_Port");
    const bindings = this.icSb.list("Port_Binding", "transit_switch", name);
    const peers = hostKeys(bindings.map(({ address }) => address)).flatMap((key) => parseAddress(key) ?? []);
    const inSubnet = ports.filter((port) => peers.some((peer) => isOnPortNetwork(port, peer)));
    const only = inSubnet.length === 1 ? inSubnet[0] : undefined;
    for (const port of ports) {
      if ((port !== only && !port.name.endsWith(name)) || !isDisconnected(zone, port)) continue;
      for (const router of nb.list("Logical_Router", "ports", port._uuid))
        if (port === only || listImpliedSwitchNames(port.name, [router.name, zone.name]).includes(name))
          this.#addRouter(zone, router);
    }
  }

  /** Adds everything that claims the tunnel key of a transit switch or router. */
  #addTunnelKey(key: number): void {
    for (const row of this.icSb.list("Datapath_Binding", "tunnel_key", key))
      this.#addTransit(row.transit_switch);
    for (const zone of this.zones) {
      for (const row of zone.nb.list("Logical_Switch", "other_config", String(key), SWITCH_TUNNEL_KEY.name))
        this.#addSwitch(zone, row);
      for (const row of zone.nb.list("Logical_Router", "options", String(key), TUNNEL_KEY_OPTION.name))
        this.#addRouter(zone, row);
    }
  }

  /**
   * Adds the transit switch or router of a zone's copy, and those that have the copy's tunnel key in any SB. A zone
   * that is behind can use a key that IC-SB no longer has.
   */
  #addTransitOfCopy(zone: ScopedZone, copy: LogicalSwitch | LogicalRouter, transit: string): void {
    this.#addTransit(transit);
    // The interconnection includes all copies anyway.
    if (this.#selector.isInterconnection) return;
    for (const { tunnel_key: key } of listDatapaths(zone, copy))
      this.#enqueue("key in SB", String(key), () => {
        for (const other of this.zones)
          for (const name of listTransitsWithKey(other, key)) this.#addTransit(name);
      });
  }

  /** Adds every port with a name. The name of a transit port must be unique in all databases. */
  #addPortName(name: string, zones = this.zones): void {
    if (name === "") return;
    this.#enqueue("port", name, () => {
      const { icNb, icSb } = this;
      for (const row of icSb.list("Port_Binding", "logical_port", name)) this.#addTransit(row.transit_switch);
      for (const [table, parent] of [
        ["Transit_Switch_Port", "Transit_Switch"],
        ["Transit_Router_Port", "Transit_Router"],
      ] as const)
        for (const { _uuid } of icNb.list(table, "name", name))
          for (const row of icNb.list(parent, "ports", _uuid)) this.#addTransit(row.name);
    });
    for (const zone of zones)
      this.#enqueue(`port in ${zone.name}`, name, () => {
        for (const port of zone.nb.list("Logical_Switch_Port", "name", name)) this.#addSwitchOf(zone, port);
        for (const port of zone.nb.list("Logical_Router_Port", "name", name)) this.#addRouterOf(zone, port);
      });
  }

  /** Adds a router by the UUID under which IC-SB lists its ports. Its zone need not be readable. */
  #addRouterId(uuid: string | undefined): void {
    if (uuid === undefined) return;
    this.#enqueue("router-id", uuid, () => {
      for (const row of this.icSb.list("Port_Binding", "external_ids", uuid, PORT_ROUTER_KEY.name))
        this.#addTransit(row.transit_switch);
      for (const zone of UUID_PATTERN.test(uuid) ? this.zones : [])
        for (const row of zone.nb.list("Logical_Router", "_uuid", uuid)) this.#addRouter(zone, row);
    });
  }

  #addRouterOf(zone: ScopedZone, { _uuid }: LogicalRouterPort): void {
    for (const router of zone.nb.list("Logical_Router", "ports", _uuid)) this.#addRouter(zone, router);
  }

  #addSwitchOf(zone: ScopedZone, port: LogicalSwitchPort): void {
    for (const row of zone.nb.list("Logical_Switch", "ports", port._uuid)) this.#addSwitch(zone, row);
    this.#addSwitchPort(zone, port);
  }

  #addRouter(zone: ScopedZone, router: LogicalRouter): void {
    this.#enqueue(`router in ${zone.name}`, router._uuid, () => {
      const { nb } = zone;
      this.#selectWithReferences(nb, "Logical_Router", router);
      this.#addRouterId(router._uuid);
      this.#addBindings(zone, router);
      // A suggested command can refer to a router by name only if the name is unique.
      if (this.#selector.isInterconnection && router.name !== "")
        for (const other of nb.list("Logical_Router", "name", router.name)) this.#addRouter(zone, other);
      const transit = TRANSIT_ROUTER_OPTION.get(router);
      if (transit !== undefined) this.#addTransitOfCopy(zone, router, transit);
      for (const port of nb.follow("Logical_Router_Port", router.ports)) {
        for (const peer of port.peer === null ? [] : nb.list("Logical_Router_Port", "name", port.peer))
          this.#addRouterOf(zone, peer);
        this.#addLinksTo(zone, port.name);
        this.#bindingSteps.push(() => selectSbGroup(zone, port));
        if (!isDisconnected(zone, port) || REQUESTED_CHASSIS_OPTION.has(port)) continue;
        this.#addStrandedSwitches(zone, port);
        this.#addFormerTransits(zone, router, port);
      }
    });
  }

  /**
   * Adds the transit switches to which a disconnected router port may have belonged. A switch qualifies if
   * the port is named after it, as `lrp-lr1-ts1` is after ts1, or if the router has an address reservation on
   * it. Unless a gateway port is named after a switch, the only switch that uses its subnet qualifies too.
   */
  #addFormerTransits(zone: ScopedZone, router: LogicalRouter, port: LogicalRouterPort): void {
    const implied = listImpliedSwitchNames(port.name, [router.name, zone.name]);
    const owner = `${zone.name}/${router.name}`;
    const linked = this.icNb
      .listAll("Transit_Switch")
      .filter(
        ({ name, external_ids }) => implied.includes(name) || [...external_ids.values()].includes(owner),
      );
    for (const { name } of linked) this.#addTransit(name);
    if (linked.some(({ name }) => implied.includes(name)) || !hasGatewayChassis(port)) return;
    const isInSubnet = (key: string) => {
      const address = parseAddress(key);
      return address !== null && isOnPortNetwork(port, address);
    };
    const bindings = this.icSb
      .listAll("Port_Binding")
      .filter(({ address }) => hostKeys([address]).some(isInSubnet));
    const [only, ...others] = new Set(bindings.map((binding) => binding.transit_switch));
    if (only !== undefined && others.length === 0) this.#addTransit(only);
  }

  /** Adds the routers and switches that have a port which refers to a router port. */
  #addLinksTo(zone: ScopedZone, name: string): void {
    for (const peer of zone.nb.list("Logical_Router_Port", "peer", name)) this.#addRouterOf(zone, peer);
    for (const link of zone.nb.list("Logical_Switch_Port", "options", name, ROUTER_PORT_OPTION.name))
      this.#addSwitchOf(zone, link);
  }

  #addExternalNeighbors(): void {
    for (const zone of this.zones)
      for (const port of listExternalNeighbors(
        zone,
        this.listExternalNetworks(zone),
        this.zones,
        this.#selector,
      ))
        this.#addRouterOf(zone, port);
  }

  /**
   * Adds the switches that a router port without a link may have lost: those with no router and with a VM on the
   * port's network. No row refers to such a switch, so this step reads the ports of all switches without a router.
   */
  #addStrandedSwitches(zone: ScopedZone, port: LogicalRouterPort): void {
    const isOnNetwork = (text: string) => {
      const address = parseAddress(text);
      return address !== null && isOnPortNetwork(port, address);
    };
    for (const row of listUnroutedSwitches(zone))
      if (
        listPorts(zone, row).some(
          (vmPort) => vmPort.type === "" && listPortAddresses(vmPort).some(isOnNetwork),
        )
      )
        this.#addSwitch(zone, row);
  }

  #addSwitch(zone: ScopedZone, row: LogicalSwitch): void {
    this.#enqueue(`switch in ${zone.name}`, row._uuid, () => {
      this.#selectWithReferences(zone.nb, "Logical_Switch", row);
      this.#addBindings(zone, row);
      const transit = TRANSIT_SWITCH_KEY.get(row);
      if (transit !== undefined) this.#addTransitOfCopy(zone, row, transit);
      const network = this.#findExternalNetwork(zone, row);
      // Until all ports are read, it is unknown whether the switch is an external network.
      if (!(network?.hasAllPorts ?? hasAllPorts(zone, row))) return;
      for (const group of network?.linkGroups ?? []) this.#selectWithReferences(zone.nb, "Port_Group", group);
      for (const port of network?.commonPorts ?? listPorts(zone, row)) {
        this.#addSwitchPort(zone, port);
        if (transit !== undefined) this.#addPortName(port.name);
      }
    });
  }

  #addSwitchPort(zone: ScopedZone, port: LogicalSwitchPort): void {
    const { nb } = zone;
    if (!nb.select("Logical_Switch_Port", port)) return;
    for (const group of nb.list("Port_Group", "ports", port._uuid))
      this.#selectWithReferences(nb, "Port_Group", group);
    const routerPort = ROUTER_PORT_OPTION.get(port);
    if (routerPort !== undefined)
      for (const row of nb.list("Logical_Router_Port", "name", routerPort)) this.#addRouterOf(zone, row);
    if (port.type !== "switch") return;
    const peers = [
      ...(port.peer === null ? [] : nb.list("Logical_Switch_Port", "name", port.peer)),
      ...nb.list("Logical_Switch_Port", "peer", port.name),
    ];
    for (const peer of peers) this.#addSwitchOf(zone, peer);
  }

  /** Adds the SB rows of a logical switch or router. */
  #addBindings(zone: ScopedZone, owner: LogicalSwitch | LogicalRouter): void {
    const { sb } = zone;
    this.#bindingSteps.push(() => {
      const datapaths = [...listDatapaths(zone, owner)];
      for (const datapath of datapaths) {
        sb.select("Datapath_Binding", datapath);
        for (const row of sb.list("Learned_Route", "datapath", datapath._uuid))
          sb.select("Learned_Route", row);
      }
      // An external network also has the ports of other domains.
      const network = "acls" in owner ? this.#findExternalNetwork(zone, owner) : null;
      const ports =
        network?.listPortBindings(zone) ??
        datapaths.flatMap(({ _uuid }) => sb.list("Port_Binding", "datapath", _uuid));
      for (const row of ports) sb.select("Port_Binding", row);
      const adjacent = "acls" in owner ? ports : ports.filter(({ type }) => type === "remote");
      for (const { table, row } of network?.macBindings ?? listMacBindings(zone, adjacent))
        sb.select(table, row);
    });
  }

  /** Adds a monitored backend of a load balancer, which can be in another zone. */
  #addBackend(port: string): void {
    this.#enqueue("backend", port, () => {
      this.#addPortName(port);
      for (const row of this.icSb.list("Service_Monitor", "logical_port", port))
        this.icSb.select("Service_Monitor", row);
      for (const { sb } of this.zones)
        for (const row of sb.list("Service_Monitor", "logical_port", port)) sb.select("Service_Monitor", row);
    });
  }

  /** Selects a row and the rows to which it refers. Switch ports are selected by `#addSwitch` instead. */
  #selectWithReferences<D extends DatabaseName>(
    source: ScopedDatabase<D>,
    table: TableOf<D>,
    row: AnyRow,
  ): void {
    if (!source.select(table, row)) return;
    const { ip_port_mappings: mappings } = row;
    // The value of a mapping is PORT:SOURCE_IP[:ZONE] (ovn-nb(5)).
    if (mappings instanceof Map)
      for (const text of mappings.values()) this.#addBackend(String(text).replace(/:.*/, ""));
    const sets = table === "Address_Set" ? [`$${row.name}`] : String(row.match).match(SET_PATTERN);
    const zone = this.zones.find(({ nb }) => Object.is(nb, source));
    if (zone !== undefined) for (const text of sets ?? []) this.#addNamedSet(zone, text);
    for (const { column, target } of listFollowedColumns(source.name, table)) {
      const value = row[column] ?? [];
      for (const child of source.follow(target, Array.isArray(value) ? value : [String(value)]))
        this.#selectWithReferences(source, target, child);
    }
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

/** Selects the HA chassis group that ovn-northd creates for a port with several gateways. */
function selectSbGroup({ nb, sb }: ScopedZone, port: LogicalRouterPort): void {
  const [group] =
    port.ha_chassis_group === null ? [] : nb.list("HA_Chassis_Group", "_uuid", port.ha_chassis_group);
  if (group === undefined && port.gateway_chassis.length < 2) return;
  for (const row of sb.list("HA_Chassis_Group", "name", (group ?? port).name))
    sb.select("HA_Chassis_Group", row);
}

/** Adds the datapaths of an SB that was not generated from the zone's NB, as evidence of the mismatch. */
function addForeignDatapaths({ nb, sb }: ScopedZone): void {
  if (sb.listSelectedIn("Datapath_Binding").length > 0 || nb.listSelectedIn("Logical_Switch").length === 0)
    return;
  const owners = [...nb.listAll("Logical_Switch"), ...nb.listAll("Logical_Router")];
  const datapaths = sb.listAll("Datapath_Binding");
  const known = new Set<unknown>(owners.map(({ _uuid }) => _uuid));
  const isOwn = ({ nb_uuid, external_ids }: DatapathBinding) =>
    [nb_uuid, ...external_ids.values()].some((uuid) => known.has(uuid));
  if (!datapaths.some(isOwn)) for (const row of datapaths) sb.select("Datapath_Binding", row);
}
