/**
 * How often silent servers are asked whether they are still there: NB_Global and IC_NB_Global,
 * options:ic_probe_interval (ovn-nb(5)).
 */
import type { DatabaseName, ZoneView } from "../model/index.ts";
import { DATABASE_NAMES } from "../model/index.ts";
import type { DatabaseConnections } from "./connections.ts";

const DEFAULT_PROBE_INTERVAL_MS = 5000;
const MIN_PROBE_INTERVAL_MS = 1000;

/**
 * The interval in milliseconds that an option asks for; 0: never.
 *
 * @returns null if it asks for nothing, or for nonsense.
 * @example parseProbeInterval("250"); // 1000
 */
export function parseProbeInterval(text: string | undefined): number | null {
  if (text === undefined || !/^[0-9]{1,9}$/.test(text.trim())) return null;
  const milliseconds = Number(text);
  return milliseconds === 0 ? 0 : Math.max(milliseconds, MIN_PROBE_INTERVAL_MS);
}

/** Keeps the probes of four connections as the options say. */
export class ProbeIntervalUpdater {
  readonly #connections: DatabaseConnections;
  readonly #intervals = new Map<DatabaseName, number>();

  constructor(connections: DatabaseConnections) {
    this.#connections = connections;
  }

  /** To be called when options may have changed. */
  update(view: ZoneView): void {
    const local = parseProbeInterval(view.options.get("ic_probe_interval"));
    const ic = parseProbeInterval(view.icNb.IC_NB_Global.first()?.options.get("ic_probe_interval"));
    for (const name of DATABASE_NAMES) this.#update(name, name === "nb" || name === "sb" ? local : ic);
  }

  #update(name: DatabaseName, configured: number | null): void {
    const { client } = this.#connections[name];
    const before = this.#intervals.get(name);
    // Who never asked for anything has the session's own default.
    if (configured === null && before === undefined) return;
    const interval =
      configured ?? (client.session.remote?.startsWith("unix:") ? 0 : DEFAULT_PROBE_INTERVAL_MS);
    if (interval === before) return;
    this.#intervals.set(name, interval);
    client.setProbeInterval(interval);
  }
}
