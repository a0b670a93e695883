import type { IcDatabaseName } from "#core/model/index";
import { describeLostRbac, IC_DATABASES, isRbacEnabled, SCHEMAS } from "#core/model/index";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ControllerView } from "../plan/controller-view.ts";
import { describeNameMismatch } from "../plan/name-mismatch.ts";
import type { DatabaseConnections } from "./connections.ts";
import { RoleProbe } from "./role-probe.ts";

/** Detects an IC database that no longer enforces RBAC, and a certificate that does not match the zone's name. */
export class RbacMonitor {
  /** One message for each IC database that no longer enforces RBAC, as of the last `update`. */
  lostRbac: readonly string[] = [];
  readonly #probes = new Map<IcDatabaseName, RoleProbe>();
  #errors: readonly string[] = [];

  /** @param wake requests a call to `update` */
  constructor(connections: DatabaseConnections, wake: () => void) {
    for (const name of IC_DATABASES)
      this.#probes.set(name, new RoleProbe(connections[name].client.session, SCHEMAS[name].name, wake));
  }

  /** Returns the errors that have appeared since the previous call. The replicas must be complete. */
  update(view: ControllerView): string[] {
    this.lostRbac = [...this.#probes].flatMap(([name, probe]) => {
      if (!isRbacEnabled(view, name)) {
        probe.stop();
        return [];
      }
      probe.start();
      return describeLostRbac(view, name, probe.hasZoneRole) ?? [];
    });
    const errors = this.lostRbac.map(
      (problem) =>
        `${problem}. The database was probably converted to the stock schema at startup. ` +
        `To restore the protection: ${suggestCommand("rbac", "enable")}`,
    );
    const mismatch = describeNameMismatch(view);
    if (mismatch !== null) errors.push(mismatch.text);
    const previous = this.#errors;
    this.#errors = errors;
    return errors.filter((text) => !previous.includes(text));
  }

  /** Stops polling the servers. */
  stop(): void {
    for (const probe of this.#probes.values()) probe.stop();
  }
}
