/**
 * A cloud management system (CMS) that keeps NB, SB and IC-NB in the desired state. It reconciles whenever
 * the desired state or a database changes, so it restores rows that a database has lost.
 */
import type { OvsSchema, Replica, TableRequests, Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { icNb } from "#core/schema/ic-nb";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import type { DesiredState, DesiredZoneState } from "./desired-state.ts";
import type { FaultDatabaseId } from "./fault-deployment.ts";
import { ZONES } from "./fault-deployment.ts";

type IcNB = typeof icNb;
type NB = typeof nb;
type SB = typeof sb;
type ReconcileFunction<S extends OvsSchema> = (transaction: Transaction<S>, replica: Replica<S>) => void;

/** Reconciles one database. */
class DatabaseWriter<S extends OvsSchema> {
  readonly #client: OvsdbClient<S>;
  readonly #replica: Replica<S>;
  readonly #buildTransaction: ReconcileFunction<S>;
  #busy = false;
  #dirty = false;

  constructor(schema: S, remotes: string, tables: TableRequests<S>, buildTransaction: ReconcileFunction<S>) {
    this.#client = new OvsdbClient<S>({ remotes, schema, backoff: { min: 20, max: 100 } });
    this.#replica = this.#client.replica(tables);
    this.#buildTransaction = buildTransaction;
    this.#replica.subscribe(() => void this.reconcile());
    this.#replica.onStateChange(() => void this.reconcile());
    this.#client.start();
  }

  get isBusy(): boolean {
    return this.#busy;
  }

  /** Commits transactions until the database matches the desired state. */
  async reconcile(): Promise<void> {
    this.#dirty = true;
    if (this.#busy) return;
    this.#busy = true;
    while (this.#dirty && this.#replica.complete) {
      this.#dirty = false;
      const transaction = this.#replica.transaction();
      this.#buildTransaction(transaction, this.#replica);
      const result = await transaction.commit();
      if (result.status === "error") this.#handleCommitError(result.error.message);
    }
    this.#busy = false;
  }

  /**
   * Handles transient errors, such as a concurrent deletion or a full disk. The next change or a timer
   * triggers a retry.
   */
  #handleCommitError(message: string): void {
    if (!/constraint|referential|I\/O error/.test(message)) throw new Error(message);
    setTimeout(() => void this.reconcile(), 50).unref();
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

export class FakeCms {
  readonly #writers: readonly Pick<DatabaseWriter<OvsSchema>, "isBusy" | "reconcile" | "close">[];

  /** @param remotes a function that returns the remote for `ic.nb`, `ZONE.nb` or `ZONE.sb` */
  constructor(model: DesiredState, remotes: (database: FaultDatabaseId) => string) {
    this.#writers = [
      new DatabaseWriter(icNb, remotes("ic.nb"), { Transit_Switch: {} }, (transaction, replica) =>
        reconcileTransitSwitches(model, transaction, replica),
      ),
      ...ZONES.flatMap((name) =>
        this.#createZoneWriters(model.zone(name), remotes(`${name}.nb`), remotes(`${name}.sb`)),
      ),
    ];
    model.onChange(() => this.reconcile());
    this.reconcile();
  }

  #createZoneWriters(zone: DesiredZoneState, nbRemote: string, sbRemote: string) {
    return [
      new DatabaseWriter(nb, nbRemote, NB_TABLES, (transaction, replica) => {
        reconcileRouter(zone, transaction, replica);
        reconcileSwitchPorts(zone, transaction, replica);
      }),
      new DatabaseWriter(sb, sbRemote, SB_TABLES, (transaction, replica) =>
        reconcileGateways(zone, transaction, replica),
      ),
    ];
  }

  /** Whether a transaction is in flight. */
  get isBusy(): boolean {
    return this.#writers.some((writer) => writer.isBusy);
  }

  reconcile(): void {
    for (const writer of this.#writers) void writer.reconcile();
  }

  async close(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.close()));
  }
}

const NB_TABLES = {
  Logical_Router: {},
  Logical_Router_Port: {},
  Logical_Router_Static_Route: {},
  Logical_Switch: {},
  Logical_Switch_Port: {},
} as const;
const SB_TABLES = { Chassis: {}, Encap: {} } as const;

function reconcileTransitSwitches(
  model: DesiredState,
  transaction: Transaction<IcNB>,
  replica: Replica<IcNB>,
): void {
  const wanted = new Set([...model.switches].map((k) => `ts${k}`));
  for (const row of replica.table("Transit_Switch")) {
    if (wanted.has(row.name)) wanted.delete(row.name);
    else transaction.delete("Transit_Switch", row._uuid);
  }
  for (const name of wanted) transaction.insert("Transit_Switch", { name });
}

function reconcileRouter(zone: DesiredZoneState, transaction: Transaction<NB>, replica: Replica<NB>): void {
  const router = [...replica.table("Logical_Router")].find(({ name }) => name === "lr1");
  const uuid = router?._uuid ?? transaction.insert("Logical_Router", { name: "lr1" });
  const { n } = zone;
  const ports = new Map([["lr1-net", { mac: `aa:aa:aa:00:0${n}:01`, networks: [`10.0.${n}.1/24`] }]]);
  for (const k of zone.attachedSwitches)
    ports.set(`lr1-ts${k}`, { mac: `aa:aa:aa:0${k}:0${n}:02`, networks: [`169.254.${99 + k}.${n}/24`] });
  for (const port of router === undefined ? [] : replica.deref("Logical_Router", router, "ports"))
    if (ports.has(port.name)) ports.delete(port.name);
    else transaction.mutate("Logical_Router", uuid, "ports", "delete", [port._uuid]);
  for (const [name, columns] of ports) {
    const port = transaction.insert("Logical_Router_Port", { name, ...columns });
    transaction.mutate("Logical_Router", uuid, "ports", "insert", [port]);
  }
  const wanted = new Set(zone.routes);
  for (const route of listConfiguredRoutes(replica, router))
    if (wanted.has(route.ip_prefix)) wanted.delete(route.ip_prefix);
    else transaction.mutate("Logical_Router", uuid, "static_routes", "delete", [route._uuid]);
  for (const prefix of wanted) {
    const columns = { ip_prefix: prefix, nexthop: `10.0.${n}.9` };
    const route = transaction.insert("Logical_Router_Static_Route", columns);
    transaction.mutate("Logical_Router", uuid, "static_routes", "insert", [route]);
  }
}

function listConfiguredRoutes(replica: Replica<NB>, router: LogicalRouter | undefined) {
  const routes = router === undefined ? [] : replica.deref("Logical_Router", router, "static_routes");
  return routes.filter((route) => !route.external_ids.has("ic-learned-route"));
}

/** Reconciles the ports on each switch that the controller has created. */
function reconcileSwitchPorts(
  zone: DesiredZoneState,
  transaction: Transaction<NB>,
  replica: Replica<NB>,
): void {
  for (const row of replica.table("Logical_Switch")) {
    const k = Number(row.other_config.get("interconn-ts")?.slice(2));
    const name = `ts${k}-lr${zone.n}`;
    const port = replica.deref("Logical_Switch", row, "ports").find((candidate) => candidate.name === name);
    // A zone that missed the deletion of the switch withdraws the port, which the next transaction then replaces.
    const wanted = zone.attachedSwitches.has(k) && !WITHDRAWN_KEY.has(port);
    if (wanted === (port !== undefined)) continue;
    if (port !== undefined) {
      transaction.mutate("Logical_Switch", row._uuid, "ports", "delete", [port._uuid]);
      continue;
    }
    const options = { "router-port": `lr1-ts${k}` };
    const made = transaction.insert("Logical_Switch_Port", {
      name,
      type: "router",
      addresses: ["router"],
      options,
    });
    transaction.mutate("Logical_Switch", row._uuid, "ports", "insert", [made]);
  }
}

function reconcileGateways(zone: DesiredZoneState, transaction: Transaction<SB>, replica: Replica<SB>): void {
  const wanted = new Set(zone.gateways);
  for (const row of replica.table("Chassis")) {
    if (row.other_config.get("is-interconn") !== "true") continue;
    if (wanted.has(row.name)) wanted.delete(row.name);
    else transaction.delete("Chassis", row._uuid);
  }
  for (const name of wanted) {
    const ip = `10.255.${name.length}.${name.slice(2)}`;
    const encap = transaction.insert("Encap", { type: "geneve", ip, chassis_name: name });
    const other_config = { "is-interconn": "true" };
    transaction.insert("Chassis", { name, hostname: `host-${name}`, encaps: [encap], other_config });
  }
}
