/**
 * What planners know: the rows of the four databases as they are now, found by everything that a rule looks
 * for, who we are, and what the servers' schemas allow. Read-only.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { PrefixList } from "../net/prefix-list.ts";
import { parsePrefixList } from "../net/prefix-list.ts";
import { icNb } from "../schema/ic-nb.ts";
import type { Gateway } from "../schema/ic-sb.ts";
import { icSb } from "../schema/ic-sb.ts";
import { nb } from "../schema/nb.ts";
import { sb } from "../schema/sb.ts";
import type { CountedTables, ReadCounter, RowSource } from "./counted-tables.ts";
import { createCountedTables } from "./counted-tables.ts";
import type { DatabaseName, Schemas, TableKey, TableOf } from "./databases.ts";
import type { SchemaFeature, ServerSchemas } from "./features.ts";
import { findUnmetRequirement } from "./features.ts";
import { createIcNbIndexes, createIcSbIndexes, createNbIndexes, createSbIndexes } from "./indexes.ts";
import { memoizeByRow, memoizePerPass, PassCache } from "./memoize.ts";
import type { ZoneOwnedRow } from "./reassigned-rows.ts";
import { ReassignedRowTracker } from "./reassigned-rows.ts";
import type { ZoneIdentity } from "./zone-identity.ts";
import { NO_IDENTITY, resolveIdentity } from "./zone-identity.ts";

export type ZoneSources = { readonly [D in DatabaseName]: RowSource<Schemas[D]> };

/** What counts besides rows, and only the engine knows. */
export interface ReconcileContext {
  /** Whether this instance holds the global lock. */
  readonly leader: boolean;
  /** The value of IC_NB_Global.nb_ic_cfg before which nothing was written that is not known here. */
  readonly confirmedNbIcCfg: number | bigint | null;
  /** Tables that may lack rows which are needed. */
  readonly incompleteTables: ReadonlySet<TableKey>;
  /** Names of ports of which switch ports or bindings may be missing besides. Default: none. */
  readonly pendingPorts?: ReadonlySet<string>;
}

const NO_NAMES: ReadonlySet<string> = new Set();

/** Without an engine: nobody leads, and all rows are there. */
const DEFAULT_CONTEXT: ReconcileContext = {
  leader: false,
  confirmedNbIcCfg: null,
  incompleteTables: new Set(),
};

export class ZoneView {
  readonly nb: CountedTables<Schemas["nb"]>;
  readonly sb: CountedTables<Schemas["sb"]>;
  readonly icNb: CountedTables<Schemas["icNb"]>;
  readonly icSb: CountedTables<Schemas["icSb"]>;
  readonly nbIndexes: ReturnType<typeof createNbIndexes>;
  readonly sbIndexes: ReturnType<typeof createSbIndexes>;
  readonly icNbIndexes: ReturnType<typeof createIcNbIndexes>;
  readonly icSbIndexes: ReturnType<typeof createIcSbIndexes>;
  /** What the servers' schemas have. */
  readonly schemas: ServerSchemas;
  /** Rows handed out since the start. */
  readonly reads: ReadCounter = { rows: 0 };
  readonly passCache = new PassCache();
  /** The engine tells it of changes. */
  readonly reassignedRows = new ReassignedRowTracker();
  readonly #prefixLists = new Map<string, PrefixList>();
  #context: ReconcileContext;
  #identity: ZoneIdentity = NO_IDENTITY;
  #identityAmbiguous = false;

  /** @param context may change all the time: their owner's are looked at, not copied */
  constructor(sources: ZoneSources, context: ReconcileContext = DEFAULT_CONTEXT) {
    this.#context = context;
    const tables = (database: DatabaseName) => sources[database].serverSchema?.tables;
    this.schemas = {
      version: (database) => sources[database].serverSchema?.version ?? null,
      has: (database, table, column) => {
        const found = tables(database)?.get(table);
        return found !== undefined && (column === undefined || found.columns.has(column));
      },
      columnOf: (database, table, column) => tables(database)?.get(table)?.columns.get(column),
    };
    this.nb = createCountedTables(nb, sources.nb, this.reads);
    this.sb = createCountedTables(sb, sources.sb, this.reads);
    this.icNb = createCountedTables(icNb, sources.icNb, this.reads);
    this.icSb = createCountedTables(icSb, sources.icSb, this.reads);
    this.nbIndexes = createNbIndexes(this.nb);
    this.sbIndexes = createSbIndexes(this.sb);
    this.icNbIndexes = createIcNbIndexes(this.icNb);
    this.icSbIndexes = createIcSbIndexes(this.icSb);
  }

  get leader(): boolean {
    return this.#context.leader;
  }

  get confirmedNbIcCfg(): number | bigint | null {
    return this.#context.confirmedNbIcCfg;
  }

  get incompleteTables(): ReadonlySet<TableKey> {
    return this.#context.incompleteTables;
  }

  get pendingPorts(): ReadonlySet<string> {
    return this.#context.pendingPorts ?? NO_NAMES;
  }

  /** What planning would come to in other circumstances: they hold while `work` runs. */
  withContext<R>(changed: Partial<ReconcileContext>, work: () => R): R {
    const actual = this.#context;
    const { leader, confirmedNbIcCfg, incompleteTables, pendingPorts } = this;
    this.#context = { leader, confirmedNbIcCfg, incompleteTables, pendingPorts, ...changed };
    try {
      return work();
    } finally {
      this.#context = actual;
    }
  }

  get identity(): ZoneIdentity {
    return this.#identity;
  }

  /**
   * The uuid of our own Availability_Zone row; null while there is none, and then there is nothing to be
   * done.
   */
  get zone(): Uuid<"Availability_Zone"> | null {
    return this.#identity.zone;
  }

  /**
   * The name by which other zones know this one now: that of its row, which follows NB_Global.name. A name
   * that somebody else gives it doesn't count, if it gets its own one back at once.
   */
  get zoneName(): string {
    const { name } = this.#identity;
    return this.zoneRenamed && !this.icSbIndexes.zoneByName.has(name) ? name : this.#rowName;
  }

  get #rowName(): string {
    return (this.zone === null ? undefined : this.icSb.Availability_Zone.get(this.zone))?.name ?? "";
  }

  /** Whether somebody else has given our row another name. */
  get zoneRenamed(): boolean {
    const { name, nameConfirmed: named } = this.#identity;
    return named && this.#rowName !== name;
  }

  /**
   * Whether a row of the global database is this zone's; also while somebody else has given it to another
   * one, and we take it back.
   */
  isOwnRow(row: ZoneOwnedRow): boolean {
    return row.availability_zone === this.zone || this.isReassigned(row);
  }

  /** Whether somebody else has given one of our rows to another zone. */
  isReassigned({ _uuid }: ZoneOwnedRow): boolean {
    return this.reassignedRows.has(_uuid, this.zone);
  }

  /** Finds out anew who we are. To be called after changes of NB_Global and Availability_Zone. */
  refreshIdentity(): ZoneIdentity {
    const named = this.icSbIndexes.zoneByName;
    this.#identity = resolveIdentity(this.#identity, this.nb.NB_Global.first()?.name ?? "", {
      get: (uuid) => this.icSb.Availability_Zone.get(uuid),
      findByName: (name) => named.get(name),
      isForeign: (row) => this.#isForeignZone(row._uuid),
      hasOwnGateways: (row) => this.listOwnGatewaysByZone().has(row._uuid),
    });
    this.#identityAmbiguous = this.#identity.name !== "" && this.#identity.name !== this.#rowName;
    return this.#identity;
  }

  /**
   * Whether we have a name, and no row that bears it: then what gateways and ports are in decides, too, who
   * we are.
   */
  get isIdentityAmbiguous(): boolean {
    return this.#identityAmbiguous;
  }

  /**
   * The names of this zone's gateways in the global database, by the zone whose row holds them: as a rule our
   * own.
   */
  listOwnGatewaysByZone(): ReadonlyMap<Uuid<"Availability_Zone">, readonly string[]> {
    const names = new Map<Uuid<"Availability_Zone">, string[]>();
    for (const { name } of this.sb.Chassis) {
      const gateway = this.icSbIndexes.gatewayByName.get(name);
      if (gateway === undefined || !this.isOwnGateway(gateway)) continue;
      const known = names.get(gateway.availability_zone);
      if (known === undefined) names.set(gateway.availability_zone, [name]);
      else known.push(name);
    }
    return names;
  }

  /**
   * Whether a gateway of the global database stands for a chassis of this zone: of that name, and at these
   * addresses.
   */
  isOwnGateway(gateway: Gateway): boolean {
    const chassis = this.sbIndexes.chassisByName.get(gateway.name);
    if (chassis === undefined) return false;
    const { other_config: config } = chassis;
    const isLocal = isTrue(config.get("is-interconn")) && !isTrue(config.get("is-remote"));
    return (
      isLocal && this.#formatTunnelEndpoints("sb", chassis) === this.#formatTunnelEndpoints("icSb", gateway)
    );
  }

  /** Whether a zone's row holds gateways, ports or routes. */
  zoneOwnsRows(zone: Uuid<"Availability_Zone">): boolean {
    const { gatewayByZone, portByZone, routeByZone } = this.icSbIndexes;
    return [gatewayByZone, portByZone, routeByZone].some((index) => index.has(zone));
  }

  /** Whether a row holds something, nothing of it is ours, and our gateways are elsewhere. */
  #isForeignZone(zone: Uuid<"Availability_Zone">): boolean {
    if (!this.zoneOwnsRows(zone)) return false;
    const ownGateways = this.listOwnGatewaysByZone();
    if (ownGateways.size === 0 || ownGateways.has(zone)) return false;
    const isOwnRouter = (id: string | undefined) =>
      id !== undefined && this.nb.Logical_Router.get(id) !== undefined;
    return ![...this.icSbIndexes.portByZone.find(zone)].some((port) =>
      isOwnRouter(port.external_ids.get("router-id")),
    );
  }

  /** The tunnels' ends of a gateway, as one text. */
  #formatTunnelEndpoints(
    database: "sb" | "icSb",
    { encaps }: { readonly encaps: readonly Uuid<"Encap">[] },
  ): string {
    const rows = encaps.flatMap((uuid) => this[database].Encap.get(uuid) ?? []);
    return rows
      .map(({ type, ip }) => `${type} ${ip}`)
      .sort()
      .join();
  }

  /** Says that the row for the name that we had so far is not ours: the server has refused to make it. */
  resetIdentity(): void {
    this.#identity = NO_IDENTITY;
  }

  /** Whether the server has a column of a table. */
  has<D extends DatabaseName>(database: D, table: TableOf<D>, column: string): boolean {
    return this.schemas.has(database, table, column);
  }

  /** Whether the server's schema allows a value in a column with an enum. */
  allowsEnumValue<D extends DatabaseName>(
    database: D,
    table: TableOf<D>,
    column: string,
    value: string,
  ): boolean {
    const described = this.schemas.columnOf(database, table, column);
    return described !== undefined && (described.key.enum === null || described.key.enum.includes(value));
  }

  /** NB_Global.options. */
  get options(): ReadonlyMap<string, string> {
    return getZoneOptions(this);
  }

  /** Whether all servers have what a feature needs. */
  supports(feature: SchemaFeature): boolean {
    return findUnmetRequirement(this.schemas, feature) === undefined;
  }

  /** Whether tunnels between zones are VXLAN, which leaves few bits for keys. */
  get vxlanMode(): boolean {
    const wanted = isTrue(this.icNb.IC_NB_Global.first()?.options.get("vxlan_mode"));
    return wanted && this.icSbIndexes.encapByType.has("vxlan");
  }

  /** A list of prefixes, parsed once for all who read the same text. */
  getPrefixList(text: string | undefined): PrefixList {
    if (text === undefined || text === "") return parsePrefixList(text);
    const known = this.#prefixLists.get(text);
    if (known !== undefined) return known;
    if (this.#prefixLists.size >= 1000) this.#prefixLists.clear();
    const list = parsePrefixList(text);
    this.#prefixLists.set(text, list);
    return list;
  }
}

/**
 * Declares indexes outside of `model`. Returns a function that creates them once for each view.
 *
 * @example const getIndexes = defineIndexes(({ icSb }) => ({ setByName: icSb.Address_Set.index("name") }));
 */
export function defineIndexes<I extends object>(create: (view: ZoneView) => I): (view: ZoneView) => I {
  return memoizeByRow(create);
}

const getZoneOptions = memoizePerPass(
  (view: ZoneView) => view.nb.NB_Global.first()?.options ?? new Map<string, string>(),
);

/** Whether an option is on: it is `true`, case ignored. */
export function isTrue(value: string | undefined): boolean {
  return value?.toLowerCase() === "true";
}
