// The connections used by a command that modifies databases. Reads and writes for a zone use the same
// connection.

import type { Replica } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import { isControllerRunning } from "#core/deployment/state/controller-lock";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { TableSelection } from "#core/deployment/state/table-selection";
import type { DatabaseEdit } from "#core/model/database-edit";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { setUpV8 } from "#platform/v8-tuning";
import { withClients } from "../databases/client-pool.ts";
import type { FleetEndpoints, ZoneEndpoints } from "../databases/endpoints.ts";
import { createUnconfiguredZoneError } from "../databases/endpoints.ts";
import { FleetWatcher } from "../databases/fleet-watcher.ts";
import { requireMatchingLabel } from "../databases/zone-name.ts";
import { CommandError } from "../index.ts";
import { toTimeoutMs } from "../seconds.ts";
import type { QueryOptions } from "./options.ts";

/** A synchronized replica that a command reads and writes. */
export interface OpenDatabase<D extends DatabaseName> extends RowSource<Schemas[D]> {
  readonly replica: Replica<Schemas[D]>;
  /** The server that the replica is connected to. */
  readonly remote: string;
}

/** Live replicas of the IC databases and of all configured zones that are reachable. */
export class ChangeSession {
  readonly endpoints: FleetEndpoints;
  readonly watcher: FleetWatcher;
  readonly #timeout: number;

  /** @param timeout in seconds */
  constructor(endpoints: FleetEndpoints, watcher: FleetWatcher, timeout: number) {
    this.endpoints = endpoints;
    this.watcher = watcher;
    this.#timeout = timeout;
  }

  /** Returns the current contents of all databases. */
  fleet(): FleetState {
    return this.watcher.follower.fleet();
  }

  /** @throws CommandError if the database cannot be read */
  get icNb(): OpenDatabase<"icNb"> {
    return this.#open("icNb", null);
  }

  /** @throws CommandError if the database cannot be read */
  get icSb(): OpenDatabase<"icSb"> {
    return this.#open("icSb", null);
  }

  /**
   * Returns the NB or SB of the zone whose `NB_Global.name` is `zone`.
   *
   * @throws CommandError if the zone is not configured or the database cannot be read
   */
  openZone<D extends "nb" | "sb">(database: D, zone: string): OpenDatabase<D> {
    const fleet = this.fleet();
    const index = fleet.getConfigIndex(zone);
    if (this.endpoints.zones[index]?.[database] != null) return this.#open(database, index);
    // The zone may have been renamed, and the configuration may still use the old name as the zone's label.
    for (const name of fleet.zones.keys())
      if (this.getZoneEndpoints(name)?.name === zone) this.#requireMatchingLabel(name);
    // A zone that is configured through environment variables has no name until its NB has been read.
    const local = this.endpoints.zones.findIndex(({ name }) => name === null);
    if (local >= 0) this.#open("nb", local);
    throw createUnconfiguredZoneError(zone, this.endpoints.zones);
  }

  /**
   * Returns the target database of an edit.
   *
   * @throws CommandError if the database cannot be read, or if its zone is configured under another name
   */
  openTarget<D extends DatabaseName>({ database, zone }: DatabaseEdit<D>): OpenDatabase<D> {
    if (zone === null) return this.#open(database, null);
    this.openZone(database === "sb" ? "sb" : "nb", zone);
    this.#requireMatchingLabel(zone);
    return this.#open(database, this.fleet().getConfigIndex(zone));
  }

  /** Returns the configured endpoints of the zone whose `NB_Global.name` is `zone`. */
  getZoneEndpoints(zone: string): ZoneEndpoints | undefined {
    return this.endpoints.zones[this.fleet().getConfigIndex(zone)];
  }

  /** Checks whether a controller is active in a zone. Returns null if the zone's SB cannot be reached. */
  async isControllerRunning(zone: string): Promise<boolean | null> {
    const sb = this.getZoneEndpoints(zone)?.sb ?? null;
    return sb && isControllerRunning({ ...sb, timeout: toTimeoutMs(this.#timeout) });
  }

  /**
   * Rejects a zone if its configured label differs from the zone name in NB. Such a mismatch may mean that
   * the remotes were mixed up.
   */
  #requireMatchingLabel(zone: string): void {
    const { name: label = null, nb = null } = this.getZoneEndpoints(zone) ?? {};
    if (label === null) return;
    const [global] = this.#open("nb", this.fleet().getConfigIndex(zone)).table("NB_Global");
    requireMatchingLabel(this.endpoints, { label, name: global?.name ?? "", remotes: nb?.remotes ?? "" });
  }

  #open<D extends DatabaseName>(database: D, zone: number | null): OpenDatabase<D> {
    const monitored = this.watcher.follower.find(database, zone);
    const replica = monitored.getReplica(database);
    if (replica === null) {
      const reason = monitored.connectionError ?? `no response within ${this.#timeout} s`;
      const label = zone === null ? null : this.endpoints.zones[zone]?.name;
      const owner = zone === null ? "" : label == null ? " of the local zone" : ` of zone ${label}`;
      throw new CommandError(`cannot read ${SCHEMAS[database].name}${owner}: ${reason}`);
    }
    const rows = monitored.rows(database);
    const remote = monitored.dumpResult.remote ?? "";
    return { replica, remote, table: (name) => rows.table(name), serverSchema: rows.serverSchema };
  }
}

/**
 * Connects to all databases, runs `work` and disconnects. Unreachable zones are marked as such.
 *
 * @param icTables if given, only these tables of the IC databases are read, and the zone databases are
 * skipped
 * @throws CommandError if the options are invalid. A `PreconditionError` or `OvsdbError` is also converted to
 * a `CommandError`.
 */
export function withChangeSession<T>(
  options: QueryOptions,
  work: (session: ChangeSession) => Promise<T>,
  icTables?: Pick<TableSelection, "icNb" | "icSb">,
): Promise<T> {
  setUpV8();
  return withClients(options, async (clients, configured) => {
    const endpoints = icTables === undefined ? configured : { ...configured, zones: [] };
    // Do not retry the first connection: an interactive command should fail at once.
    const watcher = new FleetWatcher(
      clients.openAll(endpoints, false),
      icTables && { ...icTables, nb: {}, sb: {} },
    );
    await Promise.all(
      watcher.follower.databases.map((database) => database.load(toTimeoutMs(options.timeout))),
    );
    const session = new ChangeSession(endpoints, watcher, options.timeout);
    try {
      // No change can be validated without both IC databases.
      void [session.icNb, session.icSb];
      return await work(session);
    } catch (error) {
      throw error instanceof OvsdbError ? new CommandError(error.message) : error;
    }
  });
}
