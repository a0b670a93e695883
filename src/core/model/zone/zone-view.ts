/**
 * The read-only state of one zone: the indexed rows of the four databases, the zone's identity and the servers'
 * schemas. Everything here is derived from rows. `ControllerView` adds the state of a running controller.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { PrefixList } from "../../net/prefix-list.ts";
import { parsePrefixList } from "../../net/prefix-list.ts";
import { icNb } from "../../schema/ic-nb.ts";
import type { Gateway } from "../../schema/ic-sb.ts";
import { icSb } from "../../schema/ic-sb.ts";
import { PORT_ROUTER_KEY, RBAC_RESTRICTED_OPTION, VXLAN_MODE_OPTION } from "../../schema/keys/index.ts";
import { nb } from "../../schema/nb.ts";
import { sb } from "../../schema/sb.ts";
import { getOrCreate } from "../../util/maps.ts";
import { OWNER_COLUMN } from "../rbac/index.ts";
import type { CountedTables, ReadCounter, RowSource } from "../tables/counted-tables.ts";
import { createCountedTables } from "../tables/counted-tables.ts";
import type { DatabaseName, Schemas, TableOf } from "../tables/databases.ts";
import { createIcNbIndexes, createIcSbIndexes, createNbIndexes, createSbIndexes } from "../tables/indexes.ts";
import { memoizeByIdentity, memoizePerPass, PassCache } from "../tables/memoize.ts";
import type { SchemaFeature, ServerSchemas } from "../tables/schema-features.ts";
import { findUnmetRequirement } from "../tables/schema-features.ts";
import { isLocalGateway } from "./local-gateways.ts";
import { createOwnerFilters } from "./row-owners.ts";
import type { ZoneIdentity } from "./zone-identity.ts";
import { NO_IDENTITY, resolveIdentity } from "./zone-identity.ts";

export type ZoneSources = { readonly [D in DatabaseName]: RowSource<Schemas[D]> } & {
  /** The number of switches and routers that a diagnosis has left out because they are not interconnected. */
  readonly omittedDatapaths?: number | undefined;
  /** If set, a release that is newer than the release table is assumed to have its limitations. Each use calls this. */
  readonly onAssumedLimitation?: (() => void) | undefined;
};

/** An IC-SB row that names its zone. */
export interface ZoneOwnedRow {
  readonly _uuid: Uuid;
  readonly availability_zone: Uuid<"Availability_Zone">;
}

export interface ZoneViewOptions {
  /** The zone's identity. Default: the identity that the rows show when the view is created. */
  readonly identity?: ZoneIdentity;
  /** The cache of another view of the same rows. Default: a new cache. */
  readonly passCache?: PassCache;
}

export class ZoneView {
  readonly nb: CountedTables<Schemas["nb"]>;
  readonly sb: CountedTables<Schemas["sb"]>;
  readonly icNb: CountedTables<Schemas["icNb"]>;
  /** The IC-SB tables without the misowned rows (see `row-owners.ts`). */
  readonly icSb: CountedTables<Schemas["icSb"]>;
  /** The IC-SB tables with the misowned rows, which still occupy names and tunnel keys. */
  readonly unfilteredIcSb: CountedTables<Schemas["icSb"]>;
  /** The sources of the rows. Reads from a source are not counted. */
  readonly sources: ZoneSources;
  readonly nbIndexes: ReturnType<typeof createNbIndexes>;
  readonly sbIndexes: ReturnType<typeof createSbIndexes>;
  readonly icNbIndexes: ReturnType<typeof createIcNbIndexes>;
  readonly icSbIndexes: ReturnType<typeof createIcSbIndexes>;
  readonly schemas: ServerSchemas;
  /** The number of rows read since the view was created. */
  readonly reads: ReadCounter = { rows: 0 };
  readonly passCache: PassCache;
  readonly #prefixLists = new Map<string, PrefixList>();
  protected currentIdentity: ZoneIdentity;

  constructor(sources: ZoneSources, { identity, passCache = new PassCache() }: ZoneViewOptions = {}) {
    this.sources = sources;
    this.passCache = passCache;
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
    this.nbIndexes = createNbIndexes(this.nb);
    this.sbIndexes = createSbIndexes(this.sb);
    this.icNbIndexes = createIcNbIndexes(this.icNb);
    this.icSbIndexes = createIcSbIndexes(this.icSb, this.unfilteredIcSb);
    this.currentIdentity = identity ?? this.findIdentity(NO_IDENTITY);
  }

  /** Whether the IC-SB schema has the RBAC extension. */
  get hasRbac(): boolean {
    return this.has("icSb", "Route", OWNER_COLUMN);
  }

  /** Whether RBAC restricts the writes of the zone's controller, according to the option that it last published. */
  get restricted(): boolean {
    return this.hasRbac && RBAC_RESTRICTED_OPTION.get(this);
  }

  get identity(): ZoneIdentity {
    return this.currentIdentity;
  }

  /** The UUID of this zone's Availability_Zone row; null if the zone is not registered. */
  get zone(): Uuid<"Availability_Zone"> | null {
    return this.currentIdentity.zone;
  }

  /**
   * The zone's name in IC-SB. If another client has renamed the zone's Availability_Zone row and the
   * controller can restore the name, this property returns NB_Global.name instead.
   */
  get zoneName(): string {
    const { name } = this.currentIdentity;
    return this.zoneRenamed && !this.icSbIndexes.zoneByName.has(name) ? name : this.rowName;
  }

  protected get rowName(): string {
    return this.icSb.Availability_Zone.follow(this.zone)?.name ?? "";
  }

  /** Whether another client has renamed this zone's row. */
  get zoneRenamed(): boolean {
    const { name, nameConfirmed: named } = this.currentIdentity;
    return named && this.rowName !== name;
  }

  /** Checks whether an IC-SB row belongs to this zone. */
  isOwnRow(row: ZoneOwnedRow): boolean {
    return row.availability_zone === this.zone;
  }

  /** Computes the zone's identity from the rows and from an earlier identity. */
  protected findIdentity(previous: ZoneIdentity): ZoneIdentity {
    const named = this.icSbIndexes.zoneByName;
    return resolveIdentity(previous, this.nb.NB_Global.first()?.name ?? "", {
      get: (uuid) => this.icSb.Availability_Zone.get(uuid),
      findByName: (name) => named.get(name),
      isForeign: (row) => this.#isForeignZone(row._uuid),
      hasOwnGateways: (row) => this.listOwnGatewaysByZone().has(row._uuid),
    });
  }

  /** Returns the names of this zone's IC-SB gateways, grouped by the Availability_Zone row that owns them. */
  listOwnGatewaysByZone(): ReadonlyMap<Uuid<"Availability_Zone">, readonly string[]> {
    const names = new Map<Uuid<"Availability_Zone">, string[]>();
    for (const { name } of this.sb.Chassis) {
      const gateway = this.icSbIndexes.gatewayByName.get(name);
      if (gateway === undefined || !this.isOwnGateway(gateway)) continue;
      getOrCreate(names, gateway.availability_zone, () => []).push(name);
    }
    return names;
  }

  /** Checks whether an IC-SB gateway matches a local chassis by name and tunnel endpoints. */
  isOwnGateway(gateway: Gateway): boolean {
    const chassis = this.sbIndexes.chassisByName.get(gateway.name);
    if (chassis === undefined || !isLocalGateway(chassis)) return false;
    return this.#formatTunnelEndpoints("sb", chassis) === this.#formatTunnelEndpoints("icSb", gateway);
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
