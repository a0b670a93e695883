import type { OvsdbClient } from "ovsdb-client-ts";
import { findSplitError } from "#core/connection/cluster-guard";
import type { ConnectionPool, DeploymentClients } from "#core/connection/connection-pool";
import type { ProbeLimits } from "#core/connection/database-servers";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import type { DeploymentLiveness } from "../liveness/liveness.ts";
import type { DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DatabaseId } from "../state/database-id.ts";
import type { DeploymentDumps, DeploymentRows } from "../state/deployment-state.ts";
import { createEmptyRowSource, DeploymentState } from "../state/deployment-state.ts";
import type { TableSelection } from "../state/table-selection.ts";
import type { DeploymentReplicasListener } from "./replicated-database.ts";
import { ReplicatedDatabase } from "./replicated-database.ts";
import { listStoredDatabases } from "./stored-database.ts";

/** Returns the endpoint of a database, or null if it is not configured. */
export function findEndpoint(
  endpoints: DeploymentEndpoints,
  { database, zone }: DatabaseId,
): DatabaseEndpoint | null {
  return database === "icNb" || database === "icSb"
    ? endpoints[database]
    : (endpoints.zones[zone ?? -1]?.[database] ?? null);
}

/** Provides the rows of a replica, for example from a copy that does not change. */
export interface ReplicaReader {
  read<D extends DatabaseName>(replicated: ReplicatedDatabase): RowSource<Schemas[D]>;
}

/** The clients of live databases, or a stored state that stands in for them. */
export type ReplicaSource = DeploymentClients | DeploymentState;

export class DeploymentReplicas {
  readonly databases: readonly ReplicatedDatabase[];
  /** The configured name of each zone. A null entry means that the zone's name comes from NB_Global.name. */
  readonly zones: readonly (string | null)[];
  /** The latest result of the liveness analysis, which the owner of the replicas sets. `deployment` includes it. */
  liveness: DeploymentLiveness | undefined;
  /** Whether the gateways' records show no fault in any state, or in the states that are derived from one. */
  ignoresTunnelRecords = false;

  /** @param selection the tables to replicate in full. By default, the rows of routing domains arrive with `fetch`. */
  constructor(source: ReplicaSource, listener: DeploymentReplicasListener, selection?: TableSelection) {
    if (source instanceof DeploymentState) {
      this.zones = source.dumps.zones.map(({ name }) => name);
      this.databases = listStoredDatabases(source, listener);
      return;
    }
    const { icNb, icSb, zones } = source;
    const replicate = <D extends DatabaseName>(
      database: D,
      client: OvsdbClient<Schemas[D]> | null,
      zone: number | null = null,
    ) =>
      new ReplicatedDatabase(
        { database, zone },
        client as OvsdbClient | null,
        listener,
        selection?.[database],
      );
    this.zones = zones.map(({ name }) => name);
    this.databases = [
      replicate("icNb", icNb),
      replicate("icSb", icSb),
      ...zones.flatMap(({ nb, sb }, i) => [replicate("nb", nb, i), replicate("sb", sb, i)]),
    ];
  }

  /** @param zone an index into `zones`; null for an IC database */
  find(database: DatabaseName, zone: number | null): ReplicatedDatabase {
    const found = this.databases.find(
      (candidate) => candidate.database === database && candidate.zone === zone,
    );
    if (found === undefined) throw new Error(`database ${database} is not replicated`);
    return found;
  }

  /** Returns the current state, which is valid until the next batch of changes. */
  deployment(): DeploymentState {
    return this.#buildState((replicated, database) => replicated.rows(database));
  }

  /** Like `deployment`, but the result does not change afterwards. */
  snapshot(): DeploymentState {
    return this.#buildState((replicated, database) => replicated.snapshot(database));
  }

  /**
   * Like `deployment`, but a database that is disconnected or split is unreachable, instead of keeping its last rows.
   *
   * @param buffered provides the rows; default: the replicas
   */
  currentDeployment(buffered?: ReplicaReader): DeploymentState {
    const describe = (replicated: ReplicatedDatabase): DumpResult => {
      const { database, dumpResult, unavailableReason } = replicated;
      const { remote, probe } = dumpResult;
      const split =
        database === "icNb" || database === "icSb" ? findSplitError(database, probe?.servers ?? []) : null;
      const reason = split?.message ?? unavailableReason;
      if (reason === null) return dumpResult;
      const kind = split === null ? replicated.failureKind : "unreachable";
      return { database, remote, kind, reason, ...(probe && { probe }) };
    };
    return this.#buildState((replicated, database) => {
      if (!isDatabaseDump(describe(replicated))) return createEmptyRowSource(database);
      return buffered?.read<typeof database>(replicated) ?? replicated.rows(database);
    }, describe);
  }

  /** Probes the servers of all databases that are not `skipped`. `endpoints` must be those of the clients. */
  async refreshProbes(
    endpoints: DeploymentEndpoints,
    pool: ConnectionPool,
    limits: ProbeLimits,
    skipped: readonly DatabaseId[] = [],
  ): Promise<void> {
    await Promise.all(
      this.databases.map((replicated) => {
        const endpoint = skipped.includes(replicated) ? null : findEndpoint(endpoints, replicated);
        return endpoint && replicated.refreshProbe(pool.getServers(replicated.database, endpoint), limits);
      }),
    );
  }

  #buildState(
    read: <D extends DatabaseName>(replicated: ReplicatedDatabase, database: D) => RowSource<Schemas[D]>,
    describe = ({ dumpResult }: ReplicatedDatabase) => dumpResult,
  ): DeploymentState {
    const find = (database: DatabaseName, zone: number | null = null) => this.find(database, zone);
    const dumps: DeploymentDumps = {
      icNb: describe(find("icNb")),
      icSb: describe(find("icSb")),
      zones: this.zones.map((name, i) => ({
        name,
        nb: describe(find("nb", i)),
        sb: describe(find("sb", i)),
      })),
      liveness: this.liveness,
      ...(this.ignoresTunnelRecords && { observedFaults: [] }),
    };
    const rows: DeploymentRows = {
      icNb: read(find("icNb"), "icNb"),
      icSb: read(find("icSb"), "icSb"),
      zones: this.zones.map((_, i) => ({ nb: read(find("nb", i), "nb"), sb: read(find("sb", i), "sb") })),
    };
    return new DeploymentState(dumps, rows);
  }
}
