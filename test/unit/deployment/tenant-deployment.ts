/** Builds deployments with several tenants from in-memory rows. Rows are identified by name. */
import type { OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import type { DumpResult } from "#deployment/state/database-dump";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { PlatformName } from "#sandbox/layouts/index";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { toDatabaseDump } from "#test/harness/deployment/dumps";
import type { AnyColumns } from "#test/harness/memory/fixture-database";
import { FixtureDatabase, labelToUuid } from "#test/harness/memory/fixture-database";

const ZONES = ["az1", "az2"] as const;
export type Zone = (typeof ZONES)[number];

interface Datapath {
  readonly columns: AnyColumns;
  readonly ports: AnyColumns[];
}

/** Returns the UUID of a router. Routers with the same name have the same UUID in both zones. */
export const getRouterUuid = (name: string) => labelToUuid("nb", "Logical_Router", name);

/** The rows of two zones and of the IC databases. Routers and switches are created on first use. */
export class TenantDeployment {
  readonly #datapaths = { az1: new Map<string, Datapath>(), az2: new Map<string, Datapath>() };
  readonly #transitSwitches = new Set<string>();
  readonly #transitRouters = new Set<string>();
  #bindings: AnyColumns[] = [];

  /** Adds a router port. A router whose name starts with `tr-` is a transit router. */
  addRouterPort(zone: Zone, router: string, port: AnyColumns): this {
    if (router.startsWith("tr-")) this.#transitRouters.add(router);
    const options = router.startsWith("tr-") ? { "interconn-tr": router } : {};
    return this.#addPort(zone, `Logical_Router ${router}`, { name: router, options }, port);
  }

  /** Adds a switch port. A switch whose name starts with `ts-` is a transit switch. */
  addSwitchPort(zone: Zone, name: string, port: AnyColumns): this {
    if (name.startsWith("ts-")) this.#transitSwitches.add(name);
    const config = name.startsWith("ts-") ? { "interconn-ts": name } : {};
    return this.#addPort(zone, `Logical_Switch ${name}`, { name, other_config: config }, port);
  }

  /** Connects a router to a switch. A port on a transit switch is also registered in IC-SB. */
  connect(zone: Zone, router: string, ls: string): this {
    const [routerPort, name] = [`${router}-${ls}`, `${ls}-${router}-${zone}`];
    if (ls.startsWith("ts-")) this.register(zone, ls, name, router);
    this.addRouterPort(zone, router, { name: routerPort });
    return this.addSwitchPort(zone, ls, { name, type: "router", options: { "router-port": routerPort } });
  }

  /** Adds an IC-SB port. */
  register(zone: Zone, transitSwitch: string, name: string, router?: string): this {
    this.#bindings.push({
      logical_port: name,
      transit_switch: transitSwitch,
      availability_zone: zone,
      tunnel_key: this.#bindings.length + 1,
      external_ids: router === undefined ? {} : { "router-id": getRouterUuid(router) },
    });
    return this;
  }

  /** Connects two routers with ports that name each other as peers. */
  peer(zone: Zone, a: string, b: string): this {
    this.addRouterPort(zone, a, { name: `${a}-${b}`, peer: `${b}-${a}` });
    return this.addRouterPort(zone, b, { name: `${b}-${a}`, peer: `${a}-${b}` });
  }

  /** Gives a switch a localnet port, unless it has one. */
  addUplink(zone: Zone, ls: string): this {
    const ports = this.#datapaths[zone].get(`Logical_Switch ${ls}`)?.ports ?? [];
    if (ports.some(({ type }) => type === "localnet")) return this;
    return this.addSwitchPort(zone, ls, { name: `${ls}-provider`, type: "localnet" });
  }

  /** Deletes all routers, switches and ports that are not in a domain, including the external networks. */
  keepOnly({ routers, switches, transitSwitches }: RoutingDomain): void {
    const kept = new Set<unknown>([...[...routers, ...switches].map(({ name }) => name), ...transitSwitches]);
    for (const datapaths of Object.values(this.#datapaths))
      for (const [key, { columns }] of datapaths) if (!kept.has(columns.name)) datapaths.delete(key);
    for (const name of this.#transitSwitches) if (!kept.has(name)) this.#transitSwitches.delete(name);
    this.#bindings = this.#bindings.filter((binding) => kept.has(binding.transit_switch));
  }

  #addPort(zone: Zone, key: string, columns: AnyColumns, port: AnyColumns): this {
    const datapath = this.#datapaths[zone].get(key) ?? { columns, ports: [] };
    this.#datapaths[zone].set(key, datapath);
    datapath.ports.push(port);
    return this;
  }

  /** Loads the rows. The NB of each zone in `unread` and each IC database in `unread` are unreachable. */
  load(...unread: readonly (Zone | "icNb" | "icSb")[]): DeploymentState {
    const read = (id: (typeof unread)[number], database: DatabaseName, tables: [string, AnyColumns[]][]) =>
      unread.includes(id) ? toUnreachable(database) : buildDump(database, tables);
    const toRows = (names: Iterable<string>) => [...names].map((name) => ({ name }));
    return new DeploymentState({
      icNb: read("icNb", "icNb", [
        ["Transit_Switch", toRows(this.#transitSwitches)],
        ["Transit_Router", toRows(this.#transitRouters)],
      ]),
      icSb: read("icSb", "icSb", [
        ["Availability_Zone", toRows(ZONES)],
        ["Port_Binding", this.#bindings],
      ]),
      zones: ZONES.map((name) => ({
        name,
        nb: read(name, "nb", [["NB_Global", [{ name }]], ...this.#listTables(name)]),
        sb: buildDump("sb", []),
      })),
    });
  }

  #listTables(zone: Zone): [string, AnyColumns[]][] {
    return [...this.#datapaths[zone]].flatMap(([key, { columns, ports }]): [string, AnyColumns[]][] => {
      const [table = ""] = key.split(" ");
      return [
        [table, [{ ...columns, ports: ports.map(({ name }) => name) }]],
        [`${table}_Port`, ports],
      ];
    });
  }
}

function buildDump(database: DatabaseName, tables: readonly [string, AnyColumns[]][]): DumpResult {
  const memory = new FixtureDatabase<OvsSchema>(database, SCHEMAS[database]);
  memory.edit(tables.flatMap(([table, rows]) => rows.map((row) => ({ insert: table, row }))));
  return toDatabaseDump(memory);
}

function toUnreachable(database: DatabaseName): DumpResult {
  return {
    database,
    remote: "unix:missing.sock",
    kind: "unreachable" as const,
    reason: "connection refused",
  };
}

/** Returns the words after the first word of each command that starts with `name`. */
function listArguments(commands: readonly string[], name: string): string[][] {
  return commands.flatMap((command) => (command.startsWith(`${name} `) ? [command.split(" ").slice(1)] : []));
}

/** Adds the ports of a platform's layout to a zone. The router is named after the tenant. */
function addLayout(deployment: TenantDeployment, platform: PlatformName, zone: Zone, tenant: string): void {
  const layout = PLATFORM_LAYOUTS[platform];
  const { nbCommands, attachment, uplink } = layout.describeZone(zone, ZONES.indexOf(zone) + 1);
  const commands = [...nbCommands, ...attachment.nbCommands];
  const switchPorts = listArguments(commands, "lsp-add");
  // Neutron connects all projects to one provider switch, whereas Incus creates one for each network.
  const shared = platform === "neutron" && switchPorts.find(([, port]) => port === uplink.name)?.[0];
  for (const [, port, , ...networks] of listArguments(commands, "lrp-add"))
    deployment.addRouterPort(zone, tenant, { name: `${tenant}-${port}`, networks });
  for (const [original = "", port] of switchPorts) {
    const own = original === layout.transitSwitch ? `ts-${tenant}` : `${tenant}-${original}`;
    const ls = original === shared ? original : own;
    const settings =
      commands.find((command) => command.startsWith(`set Logical_Switch_Port ${port} type=`)) ?? "";
    const [, type = "", peer] = /type=(\w+)(?:.*router-port=(\S+))?/.exec(settings) ?? [];
    const options = peer === undefined ? {} : { "router-port": `${tenant}-${peer}` };
    if (type === "localnet") deployment.addUplink(zone, ls);
    else deployment.addSwitchPort(zone, ls, { name: `${tenant}-${port}`, type, options });
  }
  deployment.register(zone, `ts-${tenant}`, `${tenant}-${attachment.switchPort}`, tenant);
  if (platform !== "kube-ovn") return;
  // Extend the layout with a second router on the join switch, which leads to a shared external network.
  deployment.connect(zone, `${tenant}-gw`, `${tenant}-join`);
  deployment.connect(zone, `${tenant}-gw`, "external").addUplink(zone, "external");
}

/**
 * Builds a deployment in which each tenant has a copy of a platform's layout, with the same prefixes, and a
 * transit switch `ts-TENANT` between both zones.
 */
export function buildTenants(platform: PlatformName, tenants: readonly string[]): TenantDeployment {
  const deployment = new TenantDeployment();
  for (const tenant of tenants) for (const zone of ZONES) addLayout(deployment, platform, zone, tenant);
  return deployment;
}
