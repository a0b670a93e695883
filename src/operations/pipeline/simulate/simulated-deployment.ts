import { findInconsistentZones } from "#analysis/doctor/index";
import type { DatabaseName, ZoneView } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import type { RowDescription } from "#core/sync/plan/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import type { MemoryDatabases } from "#core/sync/simulation/index";
import {
  applyRequestedKeys,
  bindChangedTransitPorts,
  bindRemainingPorts,
  copyChangedAddressSets,
  copyDatabase,
  SimulatedZone,
  simulateInPlace,
} from "#core/sync/simulation/index";
import { yieldToIo } from "#core/util/event-loop";
import type { DeploymentRows } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { getRowSignature } from "./describe-edit.ts";
import type { SimulatedEdit } from "./simulate-edit.ts";
import { applyEdit, simulateCompleteEdit } from "./simulate-edit.ts";

/**
 * The maximum number of rounds in which all zones are reconciled. A route propagates across one transit
 * switch per round.
 */
const MAX_ROUNDS = 20;

/** The row changes of each zone's controller, by zone name and row signature. */
export type ControllerWrites = ReadonlyMap<string, ReadonlyMap<string, RowDescription>>;

/**
 * In-memory copies of all databases, used to simulate edits and every zone's controller. The copies share
 * unchanged rows with the original databases, so the originals must not change while the copies are in use.
 * `converge` yields to the event loop, so use `ChangeSession.deployment` for live databases.
 */
export class SimulatedDeployment {
  readonly #original: DeploymentState;
  readonly #ic: Pick<MemoryDatabases, "icNb" | "icSb">;
  /** In the order of `DeploymentState.rows.zones`. */
  readonly #zoneDatabases: readonly Pick<MemoryDatabases, "nb" | "sb">[];
  /** The zones whose controllers are simulated. */
  readonly #controllers: readonly { name: string; index: number; zone: SimulatedZone; original: ZoneView }[];
  readonly #retiredZones: ReadonlySet<string>;
  readonly #writes = new Map<string, Map<string, RowDescription>>();

  /**
   * @param retiredZones the zones whose controllers are not simulated
   * @param rows the rows of `original` after the edits so far
   */
  constructor(original: DeploymentState, retiredZones: readonly string[] = [], rows = original.rows) {
    const { icNb, icSb, zones } = rows;
    this.#original = original;
    this.#retiredZones = new Set(retiredZones);
    this.#ic = { icNb: copyDatabase("icNb", icNb), icSb: copyDatabase("icSb", icSb) };
    this.#zoneDatabases = zones.map(({ nb, sb }) => ({
      nb: copyDatabase("nb", nb),
      sb: copyDatabase("sb", sb),
    }));
    this.#controllers = [...original.loadedZones.values()].flatMap(({ name, view }) => {
      const index = original.getConfigIndex(name);
      const databases = this.#zoneDatabases[index];
      if (databases === undefined || this.#retiredZones.has(name)) return [];
      return [{ name, index, zone: new SimulatedZone({ ...this.#ic, ...databases }), original: view }];
    });
  }

  /** Returns a view of the current rows, without the databases of retired zones. */
  getState(): DeploymentState {
    const rows: DeploymentRows = { ...this.#ic, zones: this.#zoneDatabases };
    return new DeploymentState(this.#original.dumps, rows, this.#retiredZones);
  }

  /** Applies an edit to the copy of its database. @throws PreconditionError if the edit cannot be applied */
  async apply<D extends DatabaseName>(edit: DatabaseEdit<D>): Promise<SimulatedEdit> {
    const zone = this.#zoneDatabases[this.#original.getConfigIndex(edit.zone ?? "")];
    const databases: Partial<MemoryDatabases> = { ...this.#ic, ...zone };
    const database: MemoryDatabases[D] | undefined = databases[edit.database];
    if (database === undefined)
      throw new PreconditionError(`zone ${edit.zone} is not configured`, { code: "unknown-zone" });
    const simulated = await applyEdit(edit, database);
    return edit.complete === undefined ? simulated : simulateCompleteEdit(edit.complete);
  }

  /**
   * Runs the controllers until none of them has anything left to write. If a zone's databases are
   * inconsistent with each other, the zone's controller is skipped, because its real behavior cannot be
   * predicted. Afterwards, SB has the bindings, tunnel keys and address sets that `trace` needs.
   *
   * @param lagging the zones whose controllers do not run. Their ovn-northd still does.
   * @returns whether any controller wrote to a database, whether the controllers converged, and their writes in
   *   this call and the earlier ones
   */
  async converge(
    reconcilers = RECONCILERS,
    lagging: readonly string[] = [],
  ): Promise<{
    readonly changed: boolean;
    readonly converged: boolean;
    readonly writes: ControllerWrites;
  }> {
    const state = this.getState();
    const skipped = new Set(
      [...findInconsistentZones(state).keys()].map((name) => state.getConfigIndex(name)),
    );
    const controllers = this.#controllers.filter(({ index }) => !skipped.has(index));
    for (const { zone, original } of controllers) await bindChangedTransitPorts(zone, original);
    const writes = this.#writes;
    // A zone that has converged has more work only after another zone has written to the IC databases.
    const idle = new Set<SimulatedZone>();
    for (let round = 0; round < MAX_ROUNDS; round++) {
      let written = 0;
      for (const { name, zone } of controllers) {
        if (idle.has(zone) || lagging.includes(name)) continue;
        await yieldToIo();
        const { transactions, rows, unfinished } = await simulateInPlace(zone, reconcilers);
        const own = writes.get(name) ?? new Map<string, RowDescription>();
        writes.set(name, own);
        for (const row of rows) own.set(getRowSignature(row), row);
        if (unfinished !== null) return { changed: true, converged: false, writes };
        written += transactions.length;
        if (transactions.some(({ database }) => database === "icNb" || database === "icSb")) idle.clear();
        idle.add(zone);
      }
      if (written > 0) continue;
      for (const { zone, original } of controllers) {
        // No pass follows, so the remaining writes need no watches.
        zone.settledKeys.clear();
        await bindRemainingPorts(zone, original);
        await applyRequestedKeys(zone, original);
        await copyChangedAddressSets(zone, original);
      }
      return { changed: round > 0, converged: true, writes };
    }
    return { changed: true, converged: false, writes };
  }
}
