import type { DatabaseSchema, OvsSchema, ReplicaTable } from "ovsdb-client-ts";
import { MemoryDatabase, SchemaError } from "ovsdb-client-ts";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import { assessDatabase } from "#core/connection/database-liveness";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import type { DatabaseName, RowOf, RowSource, Schemas, ZoneSources } from "#core/model/index";
import { isDrained, memoizeByIdentity, SCHEMAS, ZoneView } from "#core/model/index";
import { is } from "#core/util/arguments";
import { ProblemError } from "#core/util/problem";
import { reportProgress } from "#core/util/progress";
import type { Steps } from "#core/util/steps";
import { UNNAMED_ZONE } from "#core/util/zone-name";
import type { DeploymentLiveness, ZoneLiveness } from "../liveness/liveness.ts";
import { createUnknownZoneLiveness } from "../liveness/liveness.ts";
import type { ZoneComponent } from "../liveness/zone-components.ts";
import type { DatabaseDump, DumpFailure, DumpResult } from "./database-dump.ts";
import { filterDump, isDatabaseDump, loadDump } from "./database-dump.ts";
import type { DatabaseId } from "./database-id.ts";
import type { DeploymentScope } from "./deployment-scope.ts";
import type { IncrementalLoader } from "./incremental-loader.ts";
import type { TableSelection } from "./table-selection.ts";

/** The dumps of a zone's NB and SB. */
export interface ZoneDumps {
  /** The name to use for the zone if NB_Global.name is unavailable, empty or taken by another zone. */
  readonly name: string | null;
  readonly nb: DumpResult;
  readonly sb: DumpResult;
  /** @internal Why the zone does not affect the result of a command. Set by `markIgnoredZones`. */
  readonly ignored?: IgnoredZoneReason;
}

/** The dumps of IC-NB, IC-SB and each configured zone's databases. */
export interface DeploymentDumps {
  readonly icNb: DumpResult;
  readonly icSb: DumpResult;
  readonly zones: readonly ZoneDumps[];
  /** The result of the liveness analysis, if it ran together with the dumps. */
  readonly liveness?: DeploymentLiveness | undefined;
  /** Set if the rows are those of some routing domains only. */
  readonly scope?: DeploymentScope;
  /** @internal Set if only the interconnection was read: the number of other switches and routers in each of `zones`. */
  readonly omittedDatapaths?: readonly number[] | undefined;
  /** @internal Set by `planWithLimitations`. */
  readonly onAssumedLimitation?: () => void;
  /** @internal Set by `keepDownGateways` and `inheritDownGateways`. */
  readonly downGateways?: readonly ZoneComponent[];
  /** @internal Replaces the faults that the records in the rows show. See `listObservedFaults`. */
  readonly observedFaults?: readonly ObservedFault[] | undefined;
  /** @internal Set by `inheritTunnelResults`. */
  readonly dismissedEntries?: ReadonlySet<string>;
}

/** @internal Checks whether a state's scope omits some transit switches or routers. */
export function lacksTransits({ scope, ic: { icNb } }: DeploymentState): boolean {
  return (scope?.transitCount ?? 0) > icNb.Transit_Switch.size + icNb.Transit_Router.size;
}

/** One availability zone of a `DeploymentState`. `kind` determines how much of the zone is available. */
export type ZoneState = LoadedZone | PeerZone | UnreadZone | IgnoredZone;

/** A zone whose databases are configured, whether or not they were read. */
export type ConfiguredZone = Exclude<ZoneState, PeerZone>;

/** The properties of every zone. */
export interface ZoneProperties {
  readonly name: string;
  /** The zone's Availability_Zone row in IC-SB; undefined if the zone is not registered. */
  readonly row: RowOf<"icSb", "Availability_Zone"> | undefined;
  /** Whether the controller, ovn-northd and the gateways are working. They are `unknown` if not probed. */
  readonly liveness: ZoneLiveness;
}

/** The properties of a zone whose databases are configured. */
export interface ConfiguredZoneProperties extends ZoneProperties {
  /** The zone's dumps without their rows. */
  readonly dumps: ZoneDumps;
  /** @internal The rows of the zone's databases. A database that was not read is empty. */
  readonly rows: DeploymentRows["zones"][number];
}

/** A zone whose NB, SB and IC databases were all read. See `withOptionalIc` for an exception. */
export interface LoadedZone extends ConfiguredZoneProperties {
  readonly kind: "loaded";
  /** @internal The four databases that the zone's controller uses. */
  readonly view: ZoneView;
}

/** A zone that is registered but not configured. This is normal: only the IC databases are shared. */
export interface PeerZone extends ZoneProperties {
  readonly kind: "peer";
  readonly row: RowOf<"icSb", "Availability_Zone">;
}

/** A configured zone of which one of the four databases was not read, or that the caller has excluded. */
export interface UnreadZone extends ConfiguredZoneProperties {
  readonly kind: "unread";
}

/** A configured zone that does not affect the result of a command. */
export interface IgnoredZone extends ConfiguredZoneProperties {
  readonly kind: "ignored";
  readonly reason: IgnoredZoneReason;
}

/** Zones, keyed by name. */
export interface ZonesByName<Z extends ZoneState> extends ReadonlyMap<string, Z> {
  /** Returns undefined for a missing name, such as the zone of a finding about the IC databases. */
  get(name: string | null | undefined): Z | undefined;
}

/** Why a zone is ignored. */
export type IgnoredZoneReason = "decommissioned" | "unselected";

/** The rows of each database. `zones` has the same order as `DeploymentDumps.zones`. */
export interface DeploymentRows extends Pick<ZoneSources, "icNb" | "icSb"> {
  readonly zones: readonly Pick<ZoneSources, "nb" | "sb">[];
}

/** The rows of any one database. */
export type AnyRowSource = DeploymentRows["icNb" | "icSb"] | DeploymentRows["zones"][number]["nb" | "sb"];

export function findRows(rows: DeploymentRows, { database, zone }: DatabaseId): AnyRowSource | undefined {
  return database === "icNb" || database === "icSb" ? rows[database] : rows.zones[zone ?? -1]?.[database];
}

/** Returns a table by name. The name must be in the database's schema. */
export function getTable(rows: AnyRowSource, name: string): ReplicaTable {
  return (rows as RowSource<OvsSchema>).table(name);
}

/** The schema used for an unreachable database. It has no tables, so the database appears empty. */
const EMPTY_SCHEMA: DatabaseSchema = { name: "", version: "", tables: new Map() };

/**
 * The contents of IC-NB, IC-SB and each configured zone's NB and SB. Unreachable databases are marked as
 * such.
 *
 * @example const deployment = new DeploymentState((await readSnapshot(await readFile(file))).dumps);
 */
export class DeploymentState {
  /**
   * The dumps without their rows. Each entry has the remote, time and schema of the dump, or the reason why
   * the database could not be read.
   */
  readonly dumps: DeploymentDumps;
  /** @internal */
  readonly rows: DeploymentRows;
  /** @internal A view of the IC databases only. An unavailable database is empty. */
  readonly ic: ZoneView;
  /** All zones that are registered or configured, keyed by name and in sorted order. */
  readonly zones: ZonesByName<ZoneState>;
  /** The zones of kind `loaded`, in the same order. */
  readonly loadedZones: ZonesByName<LoadedZone>;
  readonly #excludedZones: ReadonlySet<string>;
  readonly #requiresIc: boolean;
  #withOptionalIc: DeploymentState | undefined;

  /** @throws ProtocolError or SchemaError if a dump does not match the schema of its database. */
  constructor(dumps: DeploymentDumps);
  /**
   * @internal
   * @param rows the rows to use instead of the rows in `dumps`
   * @param excludedZones the zones that are `unread` even though their databases were read
   * @param requiresIc whether a zone is `loaded` only if both IC databases were read; default: true
   */
  constructor(
    dumps: DeploymentDumps,
    rows: DeploymentRows | undefined,
    excludedZones?: ReadonlySet<string>,
    requiresIc?: boolean,
  );
  constructor(
    dumps: DeploymentDumps,
    rows: DeploymentRows = loadDeploymentRows(dumps),
    excludedZones: ReadonlySet<string> = new Set(),
    requiresIc = true,
  ) {
    this.dumps = filterDeploymentDumps(dumps, NO_TABLES);
    this.rows = rows;
    this.#excludedZones = excludedZones;
    this.#requiresIc = requiresIc;
    this.ic = new ZoneView({
      icNb: rows.icNb,
      icSb: rows.icSb,
      nb: createEmptyRowSource("nb"),
      sb: createEmptyRowSource("sb"),
    });
    this.zones = this.#findZones(excludedZones, requiresIc);
    this.loadedZones = new Map([...this.zones.values()].filter(isLoaded).map((zone) => [zone.name, zone]));
  }

  /**
   * @internal Returns a state in which each zone with a readable NB and SB is `loaded`, even if an IC database
   * is unavailable. An unavailable database appears empty, so the caller must check `isAvailable` before it
   * reports a row as missing.
   */
  withOptionalIc(): DeploymentState {
    if (this.hasIc || !this.#requiresIc) return this;
    // The analyses cache their results by state, so all callers must get the same one.
    this.#withOptionalIc ??= new DeploymentState(this.dumps, this.rows, this.#excludedZones, false);
    return this.#withOptionalIc;
  }

  /** @internal Returns a state with other rows for some databases. The same zones are `loaded`. */
  withRows(rows: Partial<DeploymentRows>): DeploymentState {
    return new DeploymentState(this.dumps, { ...this.rows, ...rows }, this.#excludedZones, this.#requiresIc);
  }

  /** @internal Returns a state with the given faults instead of those that the gateways' records show. */
  withObservedFaults(observedFaults: readonly ObservedFault[]): DeploymentState {
    const dumps = { ...this.dumps, observedFaults };
    return new DeploymentState(dumps, this.rows, this.#excludedZones, this.#requiresIc);
  }

  /** @internal Whether both IC databases were read. */
  get hasIc(): boolean {
    return this.isAvailable("icNb") && this.isAvailable("icSb");
  }

  /** The routing domains to which the state is restricted; null if it contains the whole deployment. */
  get scope(): DeploymentScope | null {
    return this.dumps.scope ?? null;
  }

  /** Whether an IC database was read. */
  isAvailable(database: "icNb" | "icSb"): boolean {
    return isDatabaseDump(this.dumps[database]);
  }

  /** @internal Returns the position of a zone in `dumps.zones`, or -1 if its databases are not configured. */
  getConfigIndex(name: string): number {
    const zone = this.findConfiguredZone(name);
    return zone === undefined ? -1 : this.dumps.zones.indexOf(zone.dumps);
  }

  /** @internal Checks whether the named zone exists but is not `loaded`. */
  isUnloaded(name: string): boolean {
    return this.zones.has(name) && !this.loadedZones.has(name);
  }

  /** @internal Returns the named zone, unless it is a peer or does not exist. */
  findConfiguredZone(name: string | null): ConfiguredZone | undefined {
    const zone = this.zones.get(name);
    return zone?.kind === "peer" ? undefined : zone;
  }

  #findZones(excludedZones: ReadonlySet<string>, requiresIc: boolean): Map<string, ZoneState> {
    const { icNb, icSb, zones } = this.rows;
    const found = new Map<string, ZoneState>();
    for (const [i, { nb, sb }] of zones.entries()) {
      const dumps = this.dumps.zones[i];
      if (dumps === undefined) continue;
      const own = nb.table("NB_Global")[Symbol.iterator]().next().value?.name;
      // If two zones have the same NB_Global.name, the second one uses its configured name.
      const name = pickUniqueName([own, dumps.name], found);
      const row = this.ic.icSbIndexes.zoneByName.get(name);
      const zone = { name, row, dumps, liveness: this.#findLiveness(name, i), rows: { nb, sb } };
      const ic = requiresIc ? [this.dumps.icNb, this.dumps.icSb] : [];
      const isRead = [dumps.nb, dumps.sb, ...ic].every(isDatabaseDump) && !excludedZones.has(name);
      const { omittedDatapaths, onAssumedLimitation } = this.dumps;
      const sources = { nb, sb, icNb, icSb, omittedDatapaths: omittedDatapaths?.[i], onAssumedLimitation };
      if (dumps.ignored) found.set(name, { kind: "ignored", ...zone, reason: dumps.ignored });
      else if (isRead) found.set(name, { kind: "loaded", ...zone, view: new ZoneView(sources) });
      else found.set(name, { kind: "unread", ...zone });
    }
    for (const row of this.ic.icSb.Availability_Zone) {
      const { name } = row;
      if (!found.has(name))
        found.set(name, { kind: "peer", name, row, liveness: this.#findLiveness(name, null) });
    }
    return new Map([...found].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  #findLiveness(zone: string, configIndex: number | null): ZoneLiveness {
    const found = this.dumps.liveness?.zones.find(
      (candidate) =>
        candidate.configIndex === configIndex && (configIndex !== null || candidate.zone === zone),
    );
    const hint = "run the command against the live databases";
    return found ?? createUnknownZoneLiveness({ zone, configIndex }, "no probe result is available", hint);
  }
}

/**
 * Returns the first non-empty name that is not already in use. If there is no such name, creates a unique
 * name by adding a numeric suffix.
 */
function pickUniqueName(
  names: readonly (string | null | undefined)[],
  taken: ReadonlyMap<string, unknown>,
): string {
  const name =
    names.find((candidate) => candidate && !taken.has(candidate)) ||
    names.find((candidate) => candidate) ||
    UNNAMED_ZONE;
  for (let n = 2; taken.has(name); n++) if (!taken.has(`${name} (${n})`)) return `${name} (${n})`;
  return name;
}

/**
 * Decodes the rows of all dumps.
 *
 * @param loader the loader that has already taken some of the rows from the dumps
 * @throws ProtocolError or SchemaError if a dump does not match the schema of its database.
 */
export function loadDeploymentRows(
  { icNb, icSb, zones }: DeploymentDumps,
  loader?: IncrementalLoader,
): DeploymentRows {
  const load = <D extends DatabaseName>(database: D, dump: DumpResult): RowSource<Schemas[D]> => {
    if (!isDatabaseDump(dump)) return createEmptyRowSource(database);
    reportProgress();
    // The cast is safe because the loader chooses the client schema by the dump's database name.
    const started = loader?.databases.get(dump.schema) as MemoryDatabase<Schemas[D]> | undefined;
    try {
      return loadDump<Schemas[D]>(SCHEMAS[database], dump, started);
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
      throw new ProblemError(error.message, { code: "failed", cause: error });
    }
  };
  return {
    icNb: load("icNb", icNb),
    icSb: load("icSb", icSb),
    zones: zones.map(({ nb, sb }) => ({ nb: load("nb", nb), sb: load("sb", sb) })),
  };
}

/** Creates an empty set of tables to stand in for an unreachable database. */
export function createEmptyRowSource<D extends DatabaseName>(database: D): RowSource<Schemas[D]> {
  return new MemoryDatabase<Schemas[D]>(SCHEMAS[database], EMPTY_SCHEMA);
}

const NO_TABLES: TableSelection = { icNb: {}, icSb: {}, nb: {}, sb: {} };

/** Applies `filterDump` to each database. */
export function filterDeploymentDumps(dumps: DeploymentDumps, selection: TableSelection): DeploymentDumps {
  const { icNb, icSb, zones } = dumps;
  return {
    ...dumps,
    icNb: filterDump(icNb, selection.icNb),
    icSb: filterDump(icSb, selection.icSb),
    zones: zones.map(({ nb, sb, ...rest }) => ({
      ...rest,
      nb: filterDump(nb, selection.nb),
      sb: filterDump(sb, selection.sb),
    })),
  };
}

/** Yields each successful dump together with its zone name. The zone name is null for the IC databases. */
export function* iterateDumps({
  icNb,
  icSb,
  zones,
}: DeploymentDumps): Generator<readonly [string | null, DatabaseDump]> {
  for (const dumpResult of [icNb, icSb]) if (isDatabaseDump(dumpResult)) yield [null, dumpResult];
  for (const { name, nb, sb } of zones)
    for (const dumpResult of [nb, sb]) if (isDatabaseDump(dumpResult)) yield [name, dumpResult];
}

/**
 * Runs `work` with memoization enabled in every zone, so that values derived from rows are computed only
 * once. The rows must not change while `work` runs.
 */
export function withMemoization<R>({ loadedZones }: DeploymentState, work: () => R): R {
  let wrapped = work;
  for (const { view } of loadedZones.values()) {
    const inner: () => R = wrapped;
    wrapped = () => view.passCache.run(inner);
  }
  return wrapped();
}

/** Like `withMemoization`, for a computation in steps. The rows must not change while it is suspended either. */
export function withMemoizationInSteps<R>({ loadedZones }: DeploymentState, steps: Steps<R>): Steps<R> {
  let wrapped = steps;
  for (const { view } of loadedZones.values()) wrapped = view.passCache.runInSteps(wrapped);
  return wrapped;
}

/** Returns the liveness of an IC database. It is `unknown` if the servers were not probed. */
export function getDatabaseLiveness({ dumps }: DeploymentState, database: "icNb" | "icSb"): DatabaseLiveness {
  const [probed, { probe }] = [dumps.liveness?.[database], dumps[database]];
  // Prefer the server status in the dump, because `doctor` evaluates that status too. Use the result of the
  // liveness analysis if the dump has no status, or if the analysis included a write test.
  if (probed !== undefined && (probe === undefined || dumps.liveness?.incremented === true)) return probed;
  return assessDatabase(probe?.servers ?? []);
}

/** A database that is unreachable or not configured. */
export interface UnavailableDatabase extends Omit<DumpFailure, "probe"> {
  /** null for an IC database. */
  readonly zone: string | null;
}

/**
 * Lists the databases that could not be read, except those of ignored zones. A peer's NB and SB are not
 * expected to be readable, so peers are listed only if no zone is configured at all.
 */
export const listUnavailableDatabases = memoizeByIdentity(
  ({ dumps, zones }: DeploymentState): readonly UnavailableDatabase[] => {
    const reasonsOf = (zone: string | null, all: readonly DumpResult[]): UnavailableDatabase[] =>
      all.flatMap((dump) =>
        isDatabaseDump(dump)
          ? []
          : { zone, database: dump.database, remote: dump.remote, kind: dump.kind, reason: dump.reason },
      );
    return [
      ...reasonsOf(null, [dumps.icNb, dumps.icSb]),
      ...[...zones.values()].flatMap((zone) => {
        if (zone.kind === "ignored") return [];
        if (zone.kind !== "peer") return reasonsOf(zone.name, [zone.dumps.nb, zone.dumps.sb]);
        if (dumps.zones.length > 0) return [];
        const failure = {
          zone: zone.name,
          remote: null,
          kind: "unreachable",
          reason: "no NB or SB remote configured",
        } as const;
        return (["nb", "sb"] as const).map((database) => ({ ...failure, database }));
      }),
    ];
  },
);

/** Checks whether a zone is registered but not configured. */
export function isPeer(zone: ZoneState | undefined): zone is PeerZone {
  return zone?.kind === "peer";
}

/** Lists the names of the peers. The list is empty if no zone is configured, because no part of a path is known then. */
export function listPeerZones({ dumps, zones }: DeploymentState): string[] {
  return dumps.zones.length === 0 ? [] : [...zones.values()].filter(isPeer).map(({ name }) => name);
}

export function isLoaded(zone: ZoneState | undefined): zone is LoadedZone {
  return zone?.kind === "loaded";
}

/** Returns the view of a loaded zone, for a result that is also meaningful without the zone's rows. */
export function findView(zone: ZoneState | undefined): ZoneView | undefined {
  return isLoaded(zone) ? zone.view : undefined;
}

export const DEPLOYMENT_STATE = is.matching<DeploymentState>(
  "a DeploymentState",
  (value) => value instanceof DeploymentState,
);
export const DEPLOYMENT = is.required(DEPLOYMENT_STATE);

/** @internal Lists the names of the loaded zones that are drained. */
export function listDrainedZones({ loadedZones }: DeploymentState): string[] {
  return [...loadedZones.values()].flatMap(({ name, view }) => (isDrained(view) ? name : []));
}
