/**
 * Tracks which clauses of a `RowSelector` condition the server has acknowledged.
 *
 * Other zones can add ports faster than the server applies condition changes, so the latest request may never
 * be acknowledged. Each clause is therefore tracked separately. The rows for a clause are complete once the
 * server acknowledges the request that added the clause, or any later request.
 */
import type { Condition } from "ovsdb-client-ts";
import type { RowSelector } from "../plan/index.ts";

export class RowSelectorTracker {
  /**
   * Maps each clause in the most recent request to a sequence number. The number identifies the first request
   * that included the clause.
   */
  #firstRequestByClause = new Map<string, number>();
  #requests = 0;
  #acknowledged = 0;
  #pending: { readonly since: number; readonly port: string | null }[] = [];

  /**
   * Sets the rows that must be replicated.
   *
   * @returns the next request to send, or null if the last request already selects these rows.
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

  /** Records that the server has sent the requested rows. */
  acknowledge(number: number): void {
    this.#acknowledged = Math.max(this.#acknowledged, number);
    this.#pending = this.#pending.filter(({ since }) => since > number);
  }

  /**
   * Forces the next call to `update` to resend all clauses. This is needed after the server has rejected a
   * request.
   */
  reset(): void {
    this.#firstRequestByClause.clear();
  }

  /**
   * Whether the replica may lack a required row that is not associated with a port. Missing rows that are
   * associated with a port are reported by `pendingPorts`.
   */
  get isIncomplete(): boolean {
    return this.#pending.some(({ port }) => port === null);
  }

  /** The ports whose rows may be missing. */
  get pendingPorts(): string[] {
    return this.#pending.flatMap(({ port }) => port ?? []);
  }
}
