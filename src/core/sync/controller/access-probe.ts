/** Determines whether the IC-SB server applies an RBAC role to the controller's connection. */
import type { Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { OWNER_COLUMN, PERMISSION_ERROR } from "#core/model/rbac/index";
import type { IcSbAccess } from "../plan/controller-view.ts";
import type { DatabaseConnection } from "./connections.ts";

/**
 * An update that matches no row, because no tunnel key is less than 1. The server checks the permission for
 * the table before it looks for rows, and zones have no permission for Datapath_Binding.
 */
const PROBE = {
  op: "update",
  table: "Datapath_Binding",
  where: [["tunnel_key", "<", 1]],
  row: { transit_switch: "" },
};

/** Extracts the client's identity from the details of a permission error. */
const CLIENT_NAME_PATTERN = /client "(.*)" role "/;

const UNRESTRICTED: IcSbAccess = { restricted: false, clientName: null };

export class AccessProbe {
  readonly #connection: DatabaseConnection<Schemas["icSb"]>;
  readonly #onResult: (access: IcSbAccess) => void;
  #pending = false;
  /** The number of the latest probe. The results of earlier probes are discarded. */
  #attempt = 0;

  /** @param onResult called after each probe; the connection is probed after each reconnect or conversion */
  constructor(connection: DatabaseConnection<Schemas["icSb"]>, onResult: (access: IcSbAccess) => void) {
    this.#connection = connection;
    this.#onResult = onResult;
    const restart = () => {
      this.#pending = this.#hasRbac;
      void this.run();
    };
    connection.client.session.onStateChange(restart);
    connection.replica.onStateChange(restart);
  }

  /** Whether the server has RBAC and the access of the current connection is not known yet. */
  get pending(): boolean {
    return this.#pending;
  }

  get #hasRbac(): boolean {
    return this.#connection.source.serverSchema?.tables.get("Route")?.columns.has(OWNER_COLUMN) === true;
  }

  /** Probes the connection. Sends no request if the server has no RBAC. Never rejects. */
  async run(): Promise<void> {
    const attempt = ++this.#attempt;
    if (!this.#connection.client.connected) return;
    // A failed probe is repeated after the reconnect.
    const access = this.#hasRbac ? await this.#send().catch(() => null) : UNRESTRICTED;
    if (access === null || attempt !== this.#attempt) return;
    this.#pending = false;
    this.#onResult(access);
  }

  async #send(): Promise<IcSbAccess> {
    const reply = await this.#connection.client.session.request("transact", [SCHEMAS.icSb.name, PROBE]);
    const [result] = Array.isArray(reply) ? reply : [];
    if (typeof result !== "object" || result === null || !("error" in result)) return UNRESTRICTED;
    // A read-only server returns a different error. The probe is repeated if a write is denied later.
    if (result["error"] !== PERMISSION_ERROR) return UNRESTRICTED;
    return { restricted: true, clientName: CLIENT_NAME_PATTERN.exec(String(result["details"]))?.[1] ?? null };
  }
}
