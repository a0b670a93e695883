/**
 * The conditions of a need that names single rows, and which of them the server has acknowledged.
 *
 * Other zones may make ports faster than a server takes other conditions. Then the last request is never
 * answered, so each condition counts by itself: its rows are there once a request is acknowledged since which
 * it has been in all.
 */
import type { Condition } from "ovsdb-client-ts";
import type { RowSelector } from "../reconcile/index.ts";

export class RowSelectorTracker {
  /** By the text of each condition of the last request, the number of the one since which it is asked for. */
  #firstRequestByClause = new Map<string, number>();
  #requests = 0;
  #acknowledged = 0;
  #pending: { readonly since: number; readonly port: string | null }[] = [];

  /**
   * Takes in what is needed now.
   *
   * @returns the next request; null if the last one brings all that. What it brings besides may stay.
   */
  update(rows: readonly RowSelector[]): { readonly where: Condition[]; readonly number: number } | null {
    const number = this.#requests + 1;
    const all = new Map<string, number>();
    const where: Condition[] = [];
    this.#pending = [];
    for (const { column, value, port } of rows) {
      const text = `${column} ${value}`;
      const since = this.#firstRequestByClause.get(text) ?? number;
      if (since > this.#acknowledged) this.#pending.push({ since, port });
      if (!all.has(text)) where.push([column, "==", value]);
      all.set(text, since);
    }
    if (!this.#pending.some(({ since }) => since === number)) return null;
    this.#firstRequestByClause = all;
    this.#requests = number;
    return { where, number };
  }

  /** The server has sent the rows of a request, or of a later one. */
  acknowledge(number: number): void {
    this.#acknowledged = Math.max(this.#acknowledged, number);
    this.#pending = this.#pending.filter(({ since }) => since > number);
  }

  /** The server has refused: all is to be asked for anew. */
  reset(): void {
    this.#firstRequestByClause.clear();
  }

  /** Whether rows may be missing that anybody could look at. */
  get isIncomplete(): boolean {
    return this.#pending.some(({ port }) => port === null);
  }

  /** The ports of which rows may be missing. */
  get pendingPorts(): string[] {
    return this.#pending.flatMap(({ port }) => port ?? []);
  }
}
