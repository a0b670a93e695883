/**
 * The read-only input to reconcilers. It consists of the indexed rows of the four databases, the zone's
 * identity and the servers' schemas.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { PrefixList } from "../net/prefix-list.ts";
import { parsePrefixList } from "../net/prefix-list.ts";
import { icNb } from "../schema/ic-nb.ts";
import type { Gateway } from "../schema/ic-sb.ts";
import { icSb } from "../schema/ic-sb.ts";
import {
  IS_INTERCONN_KEY,
  IS_REMOTE_KEY,
  PORT_ROUTER_KEY,
  RBAC_RESTRICTED_OPTION,
  VXLAN_MODE_OPTION,
} from "../schema/keys/index.ts";
import { nb } from "../schema/nb.ts";
import { sb } from "../schema/sb.ts";
import type { CountedTables, ReadCounter, RowSource } from "./counted-tables.ts";
import { createCountedTables } from "./counted-tables.ts";
import type { DatabaseName, Schemas, TableKey, TableOf } from "./databases.ts";
import { GraceTimers } from "./grace-timers.ts";
import { createIcNbIndexes, createIcSbIndexes, createNbIndexes, createSbIndexes } from "./indexes.ts";
import { memoizeByIdentity, memoizePerPass, PassCache } from "./memoize.ts";
import { OWNER_COLUMN } from "./rbac/index.ts";
import type { ZoneOwnedRow } from "./reassigned-rows.ts";
import { ReassignedRowTracker } from "./reassigned-rows.ts";
import { createOwnerFilters } from "./row-owners.ts";
import type { SchemaFeature, ServerSchemas } from "./schema-features.ts";
import { findUnmetRequirement } from "./schema-features.ts";
import type { ZoneIdentity } from "./zone-identity.ts";
import { NO_IDENTITY, resolveIdentity } from "./zone-identity.ts";

export type ZoneSources = { readonly [D in DatabaseName]: RowSource<Schemas[D]> };

/** Scheduler state that affects reconciliation. */
export interface ReconcileContext {
  /** Whether this controller holds the IC-SB lock. */
  readonly leader: boolean;
  /**
   * The last confirmed value of IC_NB_Global.nb_ic_cfg. A value is confirmed when the local replicas contain
   * every write that was committed before `nb_ic_cfg` was set to that value.
   */
  readonly confirmedNbIcCfg: number | bigint | null;
  /** The tables whose local replicas may not contain all of the rows that reconcilers need. */
  readonly incompleteTables: ReadonlySet<TableKey>;
  /**
   * The names of the ports that may not be fully replicated yet. Either the switch port row or the binding
   * may be missing. Empty by default.
   */
  readonly pendingPorts?: ReadonlySet<string>;
  /** The access of the controller's IC-SB connection. Undefined if the connection was not probed. */
  readonly access?: IcSbAccess | undefined;
}

/** The access that the IC-SB server grants to a connection. */
export interface IcSbAccess {
  /** Whether the server applies an RBAC role to the connection. */
  readonly restricted: boolean;
  /** The common name (CN) in the client's certificate. Null unless the server reported the name. */
  readonly clientName: string | null;
}

const NO_NAMES: ReadonlySet<string> = new Set();

/**
 * The context that is used when there is no scheduler. In this context, the controller is not the leader and
 * all tables are complete.
 */
const DEFAULT_CONTEXT: ReconcileContext = {
  leader: false,
  confirmedNbIcCfg: null,
  incompleteTables: new Set(),
};

export class ZoneView {
  readonly nb: CountedTables<Schemas["nb"]>;
  readonly sb: CountedTables<Schemas["sb"]>;
  readonly icNb: CountedTables<Schemas["icNb"]>;
  /** The IC-SB tables without the misowned rows (see `row-owners.ts`). */
  readonly icSb: CountedTables<Schemas["icSb"]>;
  /** The IC-SB tables with the misowned rows, which still occupy names and tunnel keys. */
  readonly unfilteredIcSb: CountedTables<Schemas["icSb"]>;
  /** The source of the IC-SB rows. Reads from the source are not counted. */
  readonly icSbRows: ZoneSources["icSb"];
  readonly nbIndexes: ReturnType<typeof createNbIndexes>;
  readonly sbIndexes: ReturnType<typeof createSbIndexes>;
  readonly icNbIndexes: ReturnType<typeof createIcNbIndexes>;
  readonly icSbIndexes: ReturnType<typeof createIcSbIndexes>;
  readonly schemas: ServerSchemas;
  /** The number of rows read since the view was created. */
  readonly reads: ReadCounter = { rows: 0 };
  readonly passCache = new PassCache();
  /**
   * The IC-SB rows that another client has reassigned from this zone to a different zone. The scheduler keeps
   * this tracker up to date.
   */
  readonly reassignedRows = new ReassignedRowTracker();
  /**
   * Whether the monitor conditions also select every IC-SB row that has an owner, so that the controller finds
   * all misowned rows. The controller keeps this flag up to date.
   */
  monitorsOwnedRows = false;
  /** The program that holds the zone lock; null if there is none, or if that is unknown. `DeploymentState` sets it. */
  activeController: "ovn-ic-tools" | "ovn" | null = null;
  /** The timers of the faults that reconcilers tolerate for a short time. The scheduler advances them. */
  readonly graceTimers = new GraceTimers();
  readonly #prefixLists = new Map<string, PrefixList>();
  #context: ReconcileContext;
  #identity: ZoneIdentity = NO_IDENTITY;
  #identityAmbiguous = false;

  /**
   * Creates a view of a zone's databases.
   * @param context the scheduler state; it is kept by reference, so the view reflects later changes that the
   * caller makes to it
   */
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
    this.icSb = createCountedTables(icSb, sources.icSb, this.reads, createOwnerFilters(sources.icSb));
    this.unfilteredIcSb = createCountedTables(icSb, sources.icSb, this.reads);
    this.icSbRows = sources.icSb;
    this.nbIndexes = createNbIndexes(this.nb);
    this.sbIndexes = createSbIndexes(this.sb);
    this.icNbIndexes = createIcNbIndexes(this.icNb);
    this.icSbIndexes = createIcSbIndexes(this.icSb, this.unfilteredIcSb);
  }

  get leader(): boolean {
    return this.#context.leader && this.access?.restricted !== true;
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

  get access(): IcSbAccess | undefined {
    return this.#context.access;
  }

  /** Whether the IC-SB schema has the RBAC extension. */
  get hasRbac(): boolean {
    return this.has("icSb", "Route", OWNER_COLUMN);
  }

  /**
   * Whether RBAC restricts the writes of the zone's controller. Without a probed connection, for example in a
   * simulation, this is the value that the controller last published.
   */
  get restricted(): boolean {
    return this.hasRbac && (this.access?.restricted ?? RBAC_RESTRICTED_OPTION.get(this));
  }

  /**
   * The owner of the rows that this zone inserts, or null without RBAC. During a rename this is already the
   * new name, because the rename is committed before or together with those rows.
   */
  get rowOwner(): string | null {
    if (!this.hasRbac) return null;
    const { name } = this.#identity;
    return name === "" || this.icSbIndexes.zoneByName.has(name) ? this.#rowName : name;
  }

  /** Runs `work` with a temporarily modified context. */
  withContext<R>(changed: Partial<ReconcileContext>, work: () => R): R {
    const actual = this.#context;
    const { leader, confirmedNbIcCfg, incompleteTables, pendingPorts, access } = this;
    this.#context = { leader, confirmedNbIcCfg, incompleteTables, pendingPorts, access, ...changed };
    try {
      return work();
    } finally {
      this.#context = actual;
    }
  }

  get identity(): ZoneIdentity {
    return this.#identity;
  }

  /** The UUID of this zone's Availability_Zone row; null if the zone is not registered. */
  get zone(): Uuid<"Availability_Zone"> | null {
    return this.#identity.zone;
  }

  /**
   * The zone's name in IC-SB. If another client has renamed the zone's Availability_Zone row and the
   * controller can restore the name, this property returns NB_Global.name instead.
   */
  get zoneName(): string {
    const { name } = this.#identity;
    return this.zoneRenamed && !this.icSbIndexes.zoneByName.has(name) ? name : this.#rowName;
  }

  get #rowName(): string {
    return this.icSb.Availability_Zone.follow(this.zone)?.name ?? "";
  }

  /** Whether another client has renamed this zone's row. */
  get zoneRenamed(): boolean {
    const { name, nameConfirmed: named } = this.#identity;
    return named && this.#rowName !== name;
  }

  /**
   * Checks whether an IC-SB row belongs to this zone. The result is also true for a row that was reassigned
   * to another zone and is being reclaimed.
   */
  isOwnRow(row: ZoneOwnedRow): boolean {
    return row.availability_zone === this.zone || this.isReassigned(row);
  }

  /** Checks whether another client has reassigned a row from this zone to another zone. */
  isReassigned({ _uuid }: ZoneOwnedRow): boolean {
    return this.reassignedRows.has(_uuid, this.zone);
  }

  /** Recomputes the zone's identity. Call this method after any change to NB_Global or Availability_Zone. */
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
   * Whether the zone has a name but IC-SB has no Availability_Zone row with that name. In that case, the
   * choice of the zone's row also depends on which rows own the zone's gateways and ports.
   */
  get isIdentityAmbiguous(): boolean {
    return this.#identityAmbiguous;
  }

  /** Returns the names of this zone's IC-SB gateways, grouped by the Availability_Zone row that owns them. */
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

  /** Checks whether an IC-SB gateway matches a local chassis by name and tunnel endpoints. */
  isOwnGateway(gateway: Gateway): boolean {
    const chassis = this.sbIndexes.chassisByName.get(gateway.name);
    if (chassis === undefined) return false;

    const isLocal = IS_INTERCONN_KEY.get(chassis) && !IS_REMOTE_KEY.get(chassis);
    return (
      isLocal && this.#formatTunnelEndpoints("sb", chassis) === this.#formatTunnelEndpoints("icSb", gateway)
    );
  }

  /** Checks whether a zone owns any gateway, port or route. */
  zoneOwnsRows(zone: Uuid<"Availability_Zone">): boolean {
    const { gatewayByZone, portByZone, routeByZone } = this.icSbIndexes;
    return [gatewayByZone, portByZone, routeByZone].some((index) => index.has(zone));
  }

  /**
   * Checks whether an Availability_Zone row belongs to another deployment. Three conditions must hold: the
   * row owns resources, none of those resources belong to this zone, and this zone's gateways belong to a
   * different row.
   */
  #isForeignZone(zone: Uuid<"Availability_Zone">): boolean {
    const ownGateways = this.listOwnGatewaysByZone();
    if (ownGateways.size === 0 || ownGateways.has(zone) || !this.zoneOwnsRows(zone)) return false;
    const isOwnRouter = (id: string | undefined) => this.nb.Logical_Router.get(id) !== undefined;
    return ![...this.icSbIndexes.portByZone.find(zone)].some((port) =>
      isOwnRouter(PORT_ROUTER_KEY.get(port)),
    );
  }

  /** Formats the tunnel endpoints as a string for comparison. */
  #formatTunnelEndpoints(
    database: "sb" | "icSb",
    { encaps }: { readonly encaps: readonly Uuid<"Encap">[] },
  ): string {
    const rows = this[database].Encap.follow(encaps);
    return rows
      .map(({ type, ip }) => `${type} ${ip}`)
      .sort()
      .join();
  }

  /**
   * Clears the stored reference to the zone's Availability_Zone row, for example after the server has refused
   * to insert the row.
   */
  resetIdentity(): void {
    this.#identity = NO_IDENTITY;
  }

  /** Checks whether the server's schema has a column. */
  has<D extends DatabaseName>(database: D, table: TableOf<D>, column: string): boolean {
    return this.schemas.has(database, table, column);
  }

  /** Checks whether the server's schema allows a value in an enum column. */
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

  /** Checks whether the servers' schemas support a feature. */
  supports(feature: SchemaFeature): boolean {
    return findUnmetRequirement(this.schemas, feature) === undefined;
  }

  /** Whether tunnels between zones use VXLAN, which limits the range of tunnel keys. */
  get vxlanMode(): boolean {
    const wanted = VXLAN_MODE_OPTION.get(this.icNb.IC_NB_Global.first());
    return wanted && this.icSbIndexes.encapByType.has("vxlan");
  }

  /** Parses a prefix list. The result is cached, with the input text as the key. */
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
 * Declares indexes for code outside the `model` directory. The returned function takes a view and returns the
 * indexes for that view. The indexes are created only once per view.
 *
 * @example const getIndexes = defineIndexes(({ icSb }) => ({ setByName: icSb.Address_Set.index("name") }));
 */
export function defineIndexes<I extends object>(create: (view: ZoneView) => I): (view: ZoneView) => I {
  return memoizeByIdentity(create);
}

const getZoneOptions = memoizePerPass(
  (view: ZoneView) => view.nb.NB_Global.first()?.options ?? new Map<string, string>(),
);
