import type { ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import type { Reconciler, WorkItem } from "../plan/index.ts";

/**
 * The work items that are waiting for an event. Only events that the reconcilers' watches cannot detect are
 * handled here.
 */
export class ParkedItems {
  readonly #keys = new Map<Reconciler, Set<string>>();

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  add({ reconciler, key }: WorkItem): void {
    const keys = this.#keys.get(reconciler) ?? new Set();
    this.#keys.set(reconciler, keys.add(key));
  }

  remove({ reconciler, key }: WorkItem): void {
    this.#keys.get(reconciler)?.delete(key);
  }

  /** Removes and returns the items of the selected reconcilers. */
  take(isDue: (reconciler: Reconciler) => boolean): [Reconciler, Set<string>][] {
    const due = [...this.#keys].filter(([reconciler]) => isDue(reconciler));
    for (const [reconciler] of due) this.#keys.delete(reconciler);
    return due;
  }
}

const TABLES_WITH_KEYS = new Set(["Datapath_Binding", "Port_Binding"]);

/**
 * Checks whether the changes may have freed a tunnel key. Work items that are waiting for a free key need
 * this check, because they do not watch the rows that hold tunnel keys.
 */
export function freesTunnelKeys<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>): boolean {
  return database === "icSb" && changes.some(({ table, old }) => old !== null && TABLES_WITH_KEYS.has(table));
}
