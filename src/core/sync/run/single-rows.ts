/**
 * The conditions of a need that names single rows, and which of them the server has acknowledged.
 *
 * Other zones may make ports faster than a server takes other conditions. Then the last request is never
 * answered, so each condition counts by itself: its rows are there once a request is acknowledged since which
 * it has been in all.
 */
import type { Condition } from "ovsdb-client-ts";
import type { NamedRow } from "../../planning/index.ts";

export class SingleRows {
  /** By the text of each condition of the last request, the number of the one since which it is asked for. */
  #since = new Map<string, number>();
  #requests = 0;
  #acknowledged = 0;
  #lacking: { readonly since: number; readonly port: string | null }[] = [];

  /**
   * Takes in what is needed now.
   *
   * @returns the next request; null if the last one brings all that. What it brings besides may stay.
   */
  want(rows: readonly NamedRow[]): { readonly where: Condition[]; readonly number: number } | null {
    const number = this.#requests + 1;
    const all = new Map<string, number>();
    const where: Condition[] = [];
    this.#lacking = [];
    for (const { column, value, port } of rows) {
      const text = `${column} ${value}`;
      const since = this.#since.get(text) ?? number;
      if (since > this.#acknowledged) this.#lacking.push({ since, port });
      if (!all.has(text)) where.push([column, "==", value]);
      all.set(text, since);
    }
    if (!this.#lacking.some(({ since }) => since === number)) return null;
    this.#since = all;
    this.#requests = number;
    return { where, number };
  }

  /** The server has sent the rows of a request, or of a later one. */
  acknowledge(number: number): void {
    this.#acknowledged = Math.max(this.#acknowledged, number);
    this.#lacking = this.#lacking.filter(({ since }) => since > number);
  }

  /** The server has refused: all is to be asked for anew. */
  forget(): void {
    this.#since.clear();
  }

  /** Whether rows may be missing that anybody could look at. */
  get isIncomplete(): boolean {
    return this.#lacking.some(({ port }) => port === null);
  }

  /** The ports of which rows may be missing. */
  get awaited(): string[] {
    return this.#lacking.flatMap(({ port }) => port ?? []);
  }
}
