/**
 * The databases of the deployment benchmark: the IC databases, and the NB and SB of several zones that share one
 * transit switch. northd does not run, so the rows that it would write are included in the initial data.
 */
import type { OvsSchema, Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { Server } from "ovsdb-client-ts/testing";
import { startRelay, startStandalone } from "ovsdb-client-ts/testing";
import { SCHEMAS } from "#core/model/tables/databases";
import type { DatabaseName } from "#core/util/default-remotes";
import { SCHEMA_FILES } from "#test/harness/databases/names";
import type { Servers } from "../sync/databases.ts";
import { commit } from "../sync/databases.ts";

const TRANSIT_SWITCH = "ts1";

/** A database and its client. The client makes changes and observes their effects. */
export interface ServedDatabase {
  readonly server: Server;
  readonly client: OvsdbClient<OvsSchema>;
}

export interface DeploymentZone {
  readonly n: number;
  /** The servers that the zone's controller connects to. */
  readonly servers: Servers;
  readonly nb: OvsdbClient<OvsSchema>;
  readonly sb: OvsdbClient<OvsSchema>;
  /** UUIDs of the zone's rows. */
  readonly router: string;
  readonly gateway: string;
}

export class BenchDeployment {
  readonly icSb: ServedDatabase;
  readonly zones: readonly DeploymentZone[];
  readonly #icNb: ServedDatabase;
  readonly #all: readonly ServedDatabase[];
  readonly #relays: readonly Server[];

  private constructor(
    icNb: ServedDatabase,
    icSb: ServedDatabase,
    zones: readonly DeploymentZone[],
    all: readonly ServedDatabase[],
    relays: readonly Server[],
  ) {
    this.#icNb = icNb;
    this.icSb = icSb;
    this.zones = zones;
    this.#all = all;
    this.#relays = relays;
  }

  /**
   * @param schemas the schema directory of the program being measured
   * @param relayCount the number of IC-SB relays, assigned to zones round-robin
   */
  static async start(
    count: number,
    routes: number,
    schemas: string,
    relayCount = 0,
  ): Promise<BenchDeployment> {
    const all: ServedDatabase[] = [];
    const serve = async (name: DatabaseName): Promise<ServedDatabase> => {
      const server = await startStandalone({ schema: `${schemas}/${SCHEMA_FILES[name]}.ovsschema` });
      // Use a short backoff, so that this client reconnects before the controllers do after a server restart.
      const backoff = { min: 20, max: 20 };
      const client = await OvsdbClient.connect({
        remotes: server.remote,
        database: SCHEMAS[name].name,
        backoff,
      });
      all.push({ server, client });
      return { server, client };
    };
    const [icNb, icSb] = [await serve("icNb"), await serve("icSb")];
    await write(icNb, (txn) => {
      txn.insert("IC_NB_Global", {});
      txn.insert("Transit_Switch", { name: TRANSIT_SWITCH });
    });
    await write(icSb, (txn) => txn.insert("IC_SB_Global", {}));
    const relays: Server[] = [];
    for (let n = 0; n < relayCount; n++) relays.push(await startRelay({ of: icSb.server }));
    const zones: DeploymentZone[] = [];
    for (let n = 0; n < count; n++) {
      const [nb, sb] = [await serve("nb"), await serve("sb")];
      const icSbRelay = relays[n % relays.length];
      const servers = { nb: nb.server, sb: sb.server, icNb: icNb.server, icSb: icSb.server, icSbRelay };
      const rows = new ZoneRows(n);
      await write(nb, (txn) => rows.north(txn, routes));
      await write(sb, (txn) => rows.south(txn));
      zones.push({ n, servers, nb: nb.client, sb: sb.client, router: rows.router, gateway: rows.gateway });
    }
    return new BenchDeployment(icNb, icSb, zones, all, relays);
  }

  /** Sets every controller's probe interval for the IC databases. OVN 23.03.1 ignores the option. */
  async setProbeInterval(milliseconds: number): Promise<void> {
    const options = new Map([["ic_probe_interval", `${milliseconds}`]]);
    for (const { _uuid } of await this.#icNb.client.select("IC_NB_Global"))
      await write(this.#icNb, (txn) => txn.update("IC_NB_Global", _uuid, { options }));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#all.map(({ client }) => client.close()));
    await Promise.all(
      [...this.#relays, ...this.#all.map(({ server }) => server)].map((server) => server.stop()),
    );
  }
}

async function write(
  { client }: ServedDatabase,
  fill: (txn: Transaction<OvsSchema>) => unknown,
): Promise<void> {
  const txn = client.transaction();
  fill(txn);
  await commit(txn);
}

/** Adds a static route to a zone's router. */
export async function addRoute({ n, nb, router }: DeploymentZone, prefix: string): Promise<void> {
  const txn = nb.transaction();
  const route = txn.insert("Logical_Router_Static_Route", staticRoute(n, prefix));
  txn.mutate("Logical_Router", router, "static_routes", "insert", [route]);
  await commit(txn);
}

function staticRoute(n: number, prefix: string) {
  return { ip_prefix: prefix, nexthop: `192.168.${n}.2` };
}

export function getGatewayName({ n }: Pick<DeploymentZone, "n">): string {
  return `gateway${n}`;
}

export async function deleteGateway({ sb, gateway }: DeploymentZone): Promise<void> {
  const txn = sb.transaction();
  txn.delete("Chassis", gateway);
  await commit(txn);
}

export async function restoreGateway({ n, sb, gateway }: DeploymentZone): Promise<void> {
  const txn = sb.transaction();
  insertGateway(txn, n, gateway);
  await commit(txn);
}

function insertGateway(txn: Transaction<OvsSchema>, n: number, uuid: string): void {
  const name = getGatewayName({ n });
  const encap = txn.insert("Encap", { chassis_name: name, type: "geneve", ip: `10.255.0.${n + 1}` });
  const row = { name, hostname: name, encaps: [encap], other_config: new Map([["is-interconn", "true"]]) };
  txn.insert("Chassis", row, { uuid });
}

class ZoneRows {
  readonly #n: number;
  /** These UUIDs are generated in advance because both NB and SB refer to them. */
  readonly router = crypto.randomUUID();
  readonly gateway = crypto.randomUUID();
  readonly #switch = crypto.randomUUID();

  constructor(n: number) {
    this.#n = n;
  }

  get #address(): string {
    return `169.254.0.${this.#n + 1}/16`;
  }

  get #mac(): string {
    return `0a:00:00:00:00:${this.#n.toString(16).padStart(2, "0")}`;
  }

  north(txn: Transaction<OvsSchema>, routes: number): void {
    const on = ["ic-route-learn", "ic-route-adv"].map((name) => [name, "true"] as const);
    txn.insert("NB_Global", { name: `az${this.#n}`, options: new Map(on) });
    const options = new Map([["router-port", "lr-ts"]]);
    const port = txn.insert("Logical_Switch_Port", {
      name: `${TRANSIT_SWITCH}-lr${this.#n}`,
      type: "router",
      addresses: ["router"],
      options,
    });
    const config = new Map([["interconn-ts", TRANSIT_SWITCH]]);
    txn.insert(
      "Logical_Switch",
      { name: TRANSIT_SWITCH, ports: [port], other_config: config },
      { uuid: this.#switch },
    );
    const networks = { "lr-ts": this.#address, "lr-net": `192.168.${this.#n}.1/24` };
    const ports = Object.entries(networks).map(([name, network]) =>
      txn.insert("Logical_Router_Port", { name, mac: this.#mac, networks: [network] }),
    );
    const own = Array.from({ length: routes }, (_, i) => `10.${this.#n}.${i >> 8}.${i & 255}/32`);
    const static_routes = own.map((prefix) =>
      txn.insert("Logical_Router_Static_Route", staticRoute(this.#n, prefix)),
    );
    txn.insert("Logical_Router", { name: "lr", ports, static_routes }, { uuid: this.router });
  }

  south(txn: Transaction<OvsSchema>): void {
    txn.insert("SB_Global", {});
    insertGateway(txn, this.#n, this.gateway);
    const datapath = (tunnel_key: number, kind: string, uuid: string) =>
      txn.insert("Datapath_Binding", { tunnel_key, external_ids: new Map([[kind, uuid]]) });
    const [ofSwitch, ofRouter] = [
      datapath(1, "logical-switch", this.#switch),
      datapath(2, "logical-router", this.router),
    ];
    const name = `${TRANSIT_SWITCH}-lr${this.#n}`;
    const bind = (logical_port: string, type: string, tunnel_key: number, row: Record<string, unknown>) =>
      txn.insert("Port_Binding", { logical_port, type, tunnel_key, ...row } as never);
    const mac = [`${this.#mac} ${this.#address}`];
    bind(name, "patch", 1, { datapath: ofSwitch, mac: ["router"], options: new Map([["peer", "lr-ts"]]) });
    bind("lr-ts", "patch", 1, { datapath: ofRouter, mac, options: new Map([["peer", name]]) });
    bind("cr-lr-ts", "chassisredirect", 2, { datapath: ofRouter, mac, chassis: this.gateway });
  }
}
