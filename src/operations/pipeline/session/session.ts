// The connections used by an operation that modifies databases. Reads and writes for a zone use the same
// connection.

import type { Replica, Transaction } from "ovsdb-client-ts";
import { findDatabaseError } from "#core/connection/cluster-guard";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { createUnconfiguredZoneError, describeRelabeling, listRemoteHints } from "#core/connection/endpoints";
import { getResponseTimeout, RECONNECT_BACKOFF } from "#core/connection/timeouts";
import { requireMatchingLabel } from "#core/connection/zone-name";
import { suggestGateways } from "#core/model/gateways/gateways";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { DATABASE_LABELS, IC_DATABASES, SCHEMAS } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { copyDatabase } from "#core/sync/simulation/index";
import { is, requireArguments } from "#core/util/arguments";
import { DatabaseReadError } from "#core/util/connection-failures";
import type { Hint } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentLiveness } from "#deployment/liveness/liveness";
import { identifyControllers } from "#deployment/probes/identify-controllers";
import type { LivenessOptions } from "#deployment/probes/probe-liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import type { StoredSource } from "#deployment/reader/index";
import {
  EVERYTHING,
  findEndpoint,
  LiveDeployment,
  loadStoredRows,
  needInterconnection,
  readDeployment,
  selectStoredRows,
} from "#deployment/reader/index";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { requireKnownDomains, restrictToDomains } from "#deployment/scope/select-domains";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { recallLiveness, selectLockHolders } from "#deployment/state/stored-liveness";
import type { TableSelection } from "#deployment/state/table-selection";
import type { StoredState } from "./stored-source.ts";
import { createOfflineError, describeStoredEndpoints, describeStoredState } from "./stored-source.ts";

/** How long a database can take to catch up. The writer lock is held meanwhile, so other changes wait too. */
const MAX_CATCH_UP_MS = 10_000;
/** How long a waived zone can take to respond, after all other databases have been read. */
const WAIVED_ZONE_GRACE_MS = 1000;

/** A synchronized replica that an operation reads and writes. */
export interface OpenDatabase<D extends DatabaseName> extends RowSource<Schemas[D]> {
  /** @throws ProblemError if the session has only stored rows */
  readonly replica: Replica<Schemas[D]>;
  /** The server that the replica is connected to, or the source of the stored rows. */
  readonly remote: string;
  /** Starts a transaction that only serves to plan edits, and is never committed. */
  draft(): Transaction<Schemas[D]>;
}

/** The tables to read from the IC databases. */
export type IcTableSelection = Pick<TableSelection, "icNb" | "icSb">;

/** The rows that `ChangeSession.read` reads in addition to the interconnection. */
export interface ReadOptions {
  /** The routing domains of these routers, as `[ZONE/]ROUTER`, even if they are not attached. Default: none. */
  readonly routers?: readonly string[] | undefined;
  /** All routers and switches of the configured zones. Default: false. */
  readonly everything?: boolean | undefined;
}

const READ_OPTIONS = is.object<ReadOptions>({ routers: is.strings, everything: is.boolean });

/** The limits of a session, and the part of the deployment that it reads. */
export interface SessionSettings extends ConnectionLimits {
  /** If set, only these tables of the IC databases are read, and the zone databases are skipped. */
  readonly icTables?: IcTableSelection | undefined;
  /** The routing domains that are read until a change needs more. Default: the interconnection. */
  readonly domains?: DomainSelector | undefined;
  /** The zones that are read only if they respond promptly. */
  readonly waivedZones?: readonly string[];
  /** Whether the session opens even if an IC database cannot be read. Only for an undo. */
  readonly isIcOptional?: boolean | undefined;
}

/**
 * The connections to a deployment: live replicas of the IC databases and of all configured zones that are
 * reachable. `openSession` creates a session. The operations that change rows plan on its replicas; the RBAC
 * functions use only its connections to the IC databases.
 *
 * A session on a snapshot has no connections, and allows only reads and dry runs.
 *
 * @example const status = computeStatus(await session.read());
 */
export class ChangeSession {
  /** @internal */
  readonly live: LiveDeployment;
  /** @internal The time limit for each server response, in milliseconds. */
  readonly timeout: number;
  /** @internal */
  readonly pool: ConnectionPool;
  readonly #ownsPool: boolean;
  /** With stored rows, they only describe where those rows came from. */
  readonly #endpoints: DeploymentEndpoints;
  readonly #stored: DeploymentState | undefined;
  #isClosed = false;
  #state: DeploymentState;

  /** Use `openSession`. */
  private constructor(
    endpoints: DeploymentEndpoints,
    { timeout, maxMessageSize, pool: shared, icTables, domains }: SessionSettings,
    stored?: DeploymentState,
  ) {
    this.#endpoints = icTables === undefined ? endpoints : { ...endpoints, zones: [] };
    this.#stored = stored;
    this.timeout = timeout;
    const pool = shared ?? new ConnectionPool({ timeout, maxMessageSize, backoff: RECONNECT_BACKOFF });
    this.pool = pool;
    this.#ownsPool = shared === undefined;
    // Do not retry the first connection: an interactive command should fail at once.
    const source = stored ?? pool.connect(this.#endpoints);
    const need = domains === undefined ? needInterconnection() : { domains, fallsBack: true };
    const tables = icTables && { ...icTables, nb: {}, sb: {} };
    // A zone that stops responding must not postpone a rollback in another zone by a whole timeout.
    const maxSilence = getResponseTimeout(timeout);
    this.live = new LiveDeployment(source, need, { pool, timeout, maxSilence, tables });
    // A simulation cannot predict the records, so neither a plan nor its verification may depend on them.
    this.live.replicas.ignoresTunnelRecords = true;
    this.#state = this.live.replicas.snapshot();
  }

  /**
   * @internal Connects to all databases and waits for their contents. Unreachable zones are marked as such.
   *
   * @throws ProblemError if an IC database cannot be read or is split
   */
  static async open(endpoints: DeploymentEndpoints, settings: SessionSettings): Promise<ChangeSession> {
    const session = new ChangeSession(endpoints, settings);
    const { pool, timeout } = session;
    try {
      await session.#load(settings.waivedZones ?? []);
      pool.splitSignal.throwIfAborted();
      // Reconnect automatically only if the session owns its connections, because such a session can outlive
      // an outage. A session that uses a command's connection pool is short-lived.
      if (session.#ownsPool) session.#keepConnected();
      // No change can be validated without both IC databases.
      const required = settings.isIcOptional === true ? [] : IC_DATABASES;
      for (const database of required) {
        if (session.live.replicas.find(database, null).getReplica(database) !== null) continue;
        const error = await findDatabaseError(pool.getServers(database, endpoints[database]), timeout);
        if (error !== null) throw error;
      }
      await session.refresh();
      for (const database of required) session.#open(database, null);
      return session;
    } catch (error) {
      await session.close();
      throw error;
    }
  }

  /**
   * @internal Opens a session on the contents of files. It never opens a connection.
   *
   * @throws ProblemError if the files lack an IC database or have invalid rows
   */
  static async openStored(source: StoredSource, settings: SessionSettings): Promise<ChangeSession> {
    const { dumps } = source;
    const stored = loadStoredRows({ ...source, dumps: settings.icTables ? { ...dumps, zones: [] } : dumps });
    const session = new ChangeSession(describeStoredEndpoints(stored.dumps), settings, stored);
    session.live.replicas.liveness = selectLockHolders(recallLiveness(stored));
    await session.refresh();
    if (settings.isIcOptional !== true) for (const database of IC_DATABASES) session.#open(database, null);
    return session;
  }

  /**
   * @internal The locations of the live databases. Every connection needs them, so a session on stored rows cannot
   * connect to the remotes that a file names.
   *
   * @throws ProblemError if the session has only stored rows
   */
  get endpoints(): DeploymentEndpoints {
    if (this.#stored !== undefined) throw createOfflineError();
    return this.#endpoints;
  }

  /** @internal Null unless the session has only the rows of a snapshot or of database files. */
  get storedState(): StoredState | null {
    return this.#stored === undefined ? null : describeStoredState(this.#stored.dumps);
  }

  async #load(waivedZones: readonly string[]): Promise<void> {
    const { pool, timeout } = this;
    const { databases, zones } = this.live.replicas;
    const waived = databases.filter(({ zone }) => waivedZones.includes(zones[zone ?? -1] ?? ""));
    await Promise.all(
      databases
        .filter((database) => !waived.includes(database))
        .map((database) => database.load(pool, timeout)),
    );
    await Promise.all(
      waived.map((database) => database.load(pool, pool.allowForDistance(WAIVED_ZONE_GRACE_MS))),
    );
    await Promise.all(
      waived.filter((database) => database.hasResponded).map((database) => database.load(pool, timeout)),
    );
  }

  #keepConnected(): void {
    for (const replicated of this.live.replicas.databases) {
      const endpoint = findEndpoint(this.endpoints, replicated);
      if (endpoint !== null) replicated.keepConnected(this.pool, endpoint);
    }
  }

  /**
   * Reads the interconnection as `ovn-icctl status` does, and probes the servers and the zones' controllers. The result
   * is the input of the analyses, and does not change afterwards. Unreachable databases are marked as such.
   *
   * @throws ProblemError if one of `options.routers` is unknown
   * @example const deployment = await session.read({ routers: ["az1/not-attached-yet"] });
   */
  async read(options: ReadOptions = {}): Promise<DeploymentState> {
    requireArguments(arguments, { options: READ_OPTIONS });
    this.#requireOpen();
    const { timeout, pool } = this;
    const need = options.everything ? EVERYTHING : needInterconnection({ routers: options.routers });
    const deployment = this.#stored
      ? markIgnoredZones(selectStoredRows(this.#stored, need, this.#stored))
      : await readDeployment({ endpoints: this.endpoints, timeout, pool, diagnosesSplit: true }, need);
    // If the session was closed meanwhile, healthy databases appear to be unreachable.
    this.#requireOpen();
    requireKnownDomains(deployment, { routers: options.routers });
    return deployment;
  }

  /**
   * Closes all connections. Pending and later operations throw a `ProblemError` with the code `closed`. If a change
   * has been planned, the error is a `ChangeError` that lists the written steps.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#ownsPool) await this.pool.close();
    else this.live.close();
  }

  /** Calls `close` at the end of the scope of an `await using` declaration. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * @internal Waits until the replicas contain every change that was committed before this call, and identifies the
   * active controllers. A zone that does not catch up is marked as unreachable.
   *
   * @param timeout in milliseconds
   * @throws ProblemError if an IC database does not catch up
   */
  async catchUp(timeout: number): Promise<void> {
    this.#requireOpen();
    if (this.#stored === undefined) await this.#catchUpReplicas(timeout);
    this.live.dropUnneededRows();
    await this.refresh();
    void [this.icNb, this.icSb];
  }

  async #catchUpReplicas(timeout: number): Promise<void> {
    const { replicas } = this.live;
    const isLoaded = (zone: number) => replicas.find("sb", zone).getReplica("sb") !== null;
    const zones = this.endpoints.zones.map(({ name, sb }, i) => ({ name, sb: isLoaded(i) ? sb : null }));
    [replicas.liveness] = await Promise.all([
      identifyControllers(zones, this.pool, timeout),
      ...replicas.databases.map((database) => this.catchUpDatabase(database, timeout)),
    ]);
  }

  /**
   * @internal Runs the liveness analysis on the session's connections. With stored rows, it returns the recorded
   * results instead. The result can include components that were not requested.
   *
   * @param asPeers whether to probe the zones only through the IC databases
   */
  async probe(options: Omit<LivenessOptions, "pool">, asPeers = false): Promise<DeploymentLiveness> {
    if (this.#stored !== undefined) return recallLiveness(this.#stored);
    const { endpoints, pool } = this;
    return probeLiveness(asPeers ? { ...endpoints, zones: [] } : endpoints, { ...options, pool });
  }

  /** @internal Waits until one replica contains the changes that were committed on other connections. */
  async catchUpDatabase(id: DatabaseId, timeout: number): Promise<void> {
    const endpoint = findEndpoint(this.endpoints, id);
    if (endpoint === null) return;
    const servers = this.pool.getServers(id.database, endpoint);
    const limit = Math.min(timeout, servers.allowForDistance(MAX_CATCH_UP_MS));
    await this.live.replicas.find(id.database, id.zone).catchUp(servers, limit);
  }

  /**
   * @internal Returns the current rows, which include every transaction that the session has committed.
   *
   * @param added further routing domains to read. A later operation drops them; see `LiveDeployment.runOperation`.
   */
  async refresh(added?: DomainSelector): Promise<DeploymentState> {
    this.#requireOpen();
    if (added !== undefined) this.live.include(added);
    this.#state = await this.live.read();
    return this.deployment();
  }

  /**
   * @internal Returns the result of the last `refresh`, so that all parts of a plan or a comparison use the same rows.
   * Call `refresh` instead at the start of an operation, and after a write or a wait.
   *
   * @param scope restricts the result to the routing domains of one change
   */
  deployment(scope: DomainSelector | null = null): DeploymentState {
    this.#requireOpen();
    return scope === null ? this.#state : restrictToDomains(this.#state, scope);
  }

  /** @internal @throws ProblemError if the database cannot be read */
  get icNb(): OpenDatabase<"icNb"> {
    return this.#open("icNb", null);
  }

  /** @internal @throws ProblemError if the database cannot be read */
  get icSb(): OpenDatabase<"icSb"> {
    return this.#open("icSb", null);
  }

  /**
   * @internal Returns the NB or SB of the zone whose `NB_Global.name` is `zone`.
   *
   * @throws ProblemError if the zone is not configured or the database cannot be read
   */
  openZone<D extends "nb" | "sb">(database: D, zone: string): OpenDatabase<D> {
    const deployment = this.deployment();
    const index = deployment.getConfigIndex(zone);
    if (this.#endpoints.zones[index]?.[database] != null) return this.#open(database, index);
    if (index >= 0) {
      const lack = this.#stored === undefined ? "is not configured" : "is not in the files";
      throw new ProblemError(`the ${DATABASE_LABELS[database]} of zone ${zone} ${lack}`, {
        code: "unknown-zone",
        hints: ["a change needs both the NB and the SB of its zone"],
      });
    }
    // The zone may have been renamed, and the configuration may still use the old name as the zone's label.
    for (const name of deployment.zones.keys())
      if (this.getZoneEndpoints(name)?.name === zone) this.#requireMatchingLabel(name);
    // A zone that is configured through environment variables has no name until its NB has been read.
    const local = this.#endpoints.zones.findIndex(({ name }) => name === null);
    if (local >= 0) this.#open("nb", local);
    if (!isPeer(deployment.zones.get(zone))) throw createUnconfiguredZoneError(zone, this.#endpoints.zones);
    const hints: Hint[] = [
      {
        parts: [
          "make the change in that zone, or add the zone to ",
          { option: "configuredZones", values: [zone] },
        ],
      },
    ];
    throw new ProblemError(`zone ${zone} is a peer: its NB and SB are not configured`, {
      code: "unknown-zone",
      hints,
    });
  }

  /** @internal @throws ProblemError as `openZone` does, with a hint for proceeding without a registered zone */
  requireZone(databases: readonly ("nb" | "sb")[], zone: string, hint: Hint): void {
    try {
      for (const database of databases) this.openZone(database, zone);
    } catch (error) {
      const state = this.deployment().zones.get(zone);
      if (!(error instanceof ProblemError) || state?.row === undefined) throw error;
      throw new ProblemError(error.message, {
        code: error.code,
        cause: error,
        hints: [...error.hints, hint],
      });
    }
  }

  /**
   * @internal Returns the target database of an edit.
   *
   * @throws ProblemError if the database cannot be read, or if its zone is configured under another name
   */
  openTarget<D extends DatabaseName>({
    database,
    zone,
  }: Pick<DatabaseEdit<D>, "database" | "zone">): OpenDatabase<D> {
    if (zone === null) return this.#open(database, null);
    this.openZone(database === "sb" ? "sb" : "nb", zone);
    this.#requireMatchingLabel(zone);
    return this.#open(database, this.deployment().getConfigIndex(zone));
  }

  /** @internal Uses the load of all ports. The caller must first add `GATEWAY_LOAD_TABLES`. */
  suggestGateways(zone: string, ignoredPorts?: ReadonlySet<string>) {
    return suggestGateways(this.live.replicas.deployment().loadedZones.get(zone)?.view, ignoredPorts);
  }

  /** @internal Returns the configured endpoints of the zone whose `NB_Global.name` is `zone`. */
  getZoneEndpoints(zone: string): ZoneEndpoints | undefined {
    return this.#endpoints.zones[this.deployment().getConfigIndex(zone)];
  }

  /** @internal Describes how to change a zone's label. */
  describeRelabeling(label: string, name: string): string {
    return describeRelabeling(this.#endpoints, label, name);
  }

  /**
   * Rejects a zone if its configured label differs from the zone name in NB. Such a mismatch may mean that
   * the remotes were mixed up.
   */
  #requireMatchingLabel(zone: string): void {
    const { name: label = null, nb = null } = this.getZoneEndpoints(zone) ?? {};
    if (label === null) return;
    const [global] = this.#open("nb", this.deployment().getConfigIndex(zone)).table("NB_Global");
    requireMatchingLabel(this.#endpoints, { label, name: global?.name ?? "", remotes: nb?.remotes ?? "" });
  }

  /** The replicas of a closed session keep their last rows, which must not be reported as current. */
  #requireOpen(): void {
    if (this.#isClosed) throw new ProblemError("the session is closed", { code: "closed" });
  }

  #open<D extends DatabaseName>(database: D, zone: number | null): OpenDatabase<D> {
    this.#requireOpen();
    const replicated = this.live.replicas.find(database, zone);
    if (!replicated.isLoaded) {
      const { lastError: cause, failureKind: kind } = replicated;
      const reason = cause?.message ?? `no response within ${this.timeout / 1000} s`;
      const label = zone === null ? null : this.#endpoints.zones[zone]?.name;
      const owner = zone === null ? "" : label == null ? " of the local zone" : ` of zone ${label}`;
      const failure =
        this.#stored === undefined
          ? `cannot read ${SCHEMAS[database].name}`
          : `the stored rows lack ${DATABASE_LABELS[database]}`;
      throw new DatabaseReadError(`${failure}${owner}: ${reason}`, kind, {
        hints: listRemoteHints(findEndpoint(this.#endpoints, replicated), kind),
        ...(cause === null ? { code: "timeout" } : { cause }),
      });
    }
    const rows = replicated.rows(database);
    const remote = replicated.dumpResult.remote ?? "";
    const replica = replicated.getReplica(database);
    return {
      get replica() {
        if (replica === null) throw createOfflineError();
        return replica;
      },
      remote,
      table: (name) => rows.table(name),
      serverSchema: rows.serverSchema,
      draft: () => (replica ?? copyDatabase(database, rows)).transaction(),
    };
  }
}

export const SESSION = is.required(is.matching("a session", (value) => value instanceof ChangeSession));
