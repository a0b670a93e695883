/** Polls the RBAC role of an IC database, because the controller does not replicate the RBAC tables. */
import type { Session } from "ovsdb-client-ts";
import { isZoneRoleInstalled, ZONE_ROLE_QUERY } from "#core/model/rbac/index";

const POLL_INTERVAL_MS = 2000;

export class RoleProbe {
  /** The latest result. Undefined if RBAC is not enabled, or until the server has replied. */
  hasZoneRole: boolean | undefined;
  readonly #session: Session;
  readonly #schemaName: string;
  readonly #onChange: () => void;
  #timer: NodeJS.Timeout | null = null;

  constructor(session: Session, schemaName: string, onChange: () => void) {
    this.#session = session;
    this.#schemaName = schemaName;
    this.#onChange = onChange;
  }

  /** Starts polling, unless the probe is already running. */
  start(): void {
    if (this.#timer === null) this.#schedule(0);
  }

  /** Stops polling, and discards the latest result and any pending reply. */
  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.hasZoneRole = undefined;
  }

  #schedule(delayMs: number): void {
    const timer = setTimeout(async () => {
      // The previous result remains valid while the server is unreachable.
      const result = await this.#session
        .request("transact", [this.#schemaName, ...ZONE_ROLE_QUERY])
        .then(isZoneRoleInstalled, () => this.hasZoneRole);
      if (this.#timer !== timer) return;
      this.#schedule(POLL_INTERVAL_MS);
      if (result === this.hasZoneRole) return;
      this.hasZoneRole = result;
      this.#onChange();
    }, delayMs).unref();
    this.#timer = timer;
  }
}
