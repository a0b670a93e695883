/**
 * Sets the inactivity probe interval from `options:ic_probe_interval` in NB_Global and IC_NB_Global. See
 * ovn-nb(5).
 */

import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/index";
import { PROBE_INTERVAL_OPTION } from "#core/schema/keys/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { DatabaseConnections } from "./connections.ts";

const DEFAULT_PROBE_INTERVAL_MS = 5000;
const MIN_PROBE_INTERVAL_MS = 1000;

/**
 * Parses a probe interval in milliseconds. 0 disables probes; other values are raised to at least 1000.
 *
 * @returns null if the option is unset or invalid.
 * @example parseProbeInterval("250"); // 1000
 */
export function parseProbeInterval(text: string | undefined): number | null {
  if (text === undefined || !/^[0-9]{1,9}$/.test(text.trim())) return null;
  const milliseconds = Number(text);
  return milliseconds === 0 ? 0 : Math.max(milliseconds, MIN_PROBE_INTERVAL_MS);
}

/** Keeps the probe intervals of the four connections in sync with the options. */
export class ProbeIntervalUpdater {
  readonly #connections: DatabaseConnections;
  readonly #intervals = new Map<DatabaseName, number>();

  constructor(connections: DatabaseConnections) {
    this.#connections = connections;
  }

  /**
   * Applies the configured probe intervals. Must be called whenever the options of NB_Global or IC_NB_Global
   * may have changed.
   */
  update(view: ControllerView): void {
    const local = parseProbeInterval(PROBE_INTERVAL_OPTION.get(view));
    const ic = parseProbeInterval(PROBE_INTERVAL_OPTION.get(view.icNb.IC_NB_Global.first()));
    for (const name of DATABASE_NAMES) this.#update(name, name === "nb" || name === "sb" ? local : ic);
  }

  #update(name: DatabaseName, configured: number | null): void {
    const { client } = this.#connections[name];
    const before = this.#intervals.get(name);
    // Keep the session's default probe interval if `ic_probe_interval` has never been set.
    if (configured === null && before === undefined) return;
    const interval =
      configured ?? (client.session.remote?.startsWith("unix:") ? 0 : DEFAULT_PROBE_INTERVAL_MS);
    if (interval === before) return;
    this.#intervals.set(name, interval);
    client.setProbeInterval(interval);
  }
}
