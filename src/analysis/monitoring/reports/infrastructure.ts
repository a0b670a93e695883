/** Derives the states of the zones, components and databases from the results of a `HealthMonitor`. */

import { assessServers, listDatabases } from "#analysis/doctor/facts/servers/databases";
import type { ZoneStatus } from "#analysis/status/health";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isPresumedWorking } from "#core/connection/component-liveness";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import { SCHEMAS } from "#core/model/index";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import { listZoneComponents } from "#deployment/liveness/zone-components";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { MonitorReport } from "./monitor-report.ts";

type LivenessState = ComponentLiveness["state"];

function listMonitoredZones({ zones }: DeploymentState): ZoneState[] {
  return [...zones.values()].filter(({ kind }) => kind !== "ignored");
}

/**
 * Lists the state of each zone. Until all routing domains are evaluated, a zone is `unknown` unless it has
 * failed, because one domain can prove a failure but cannot prove health.
 */
export function listZoneStates({
  deployment,
  health,
  isComplete,
}: MonitorReport): Pick<ZoneStatus, "zone" | "state" | "isAffected">[] {
  return listMonitoredZones(deployment).map(({ name: zone }) => {
    const { state = "unknown", isAffected } = health.zones.find((status) => status.zone === zone) ?? {};
    return {
      zone,
      state: isComplete || state === "failed" ? state : "unknown",
      ...(isAffected && { isAffected }),
    };
  });
}

/** Lists the components. A probe that preceded the loss of a database does not show that they still work. */
export function listComponentStates(deployment: DeploymentState): ZoneComponent[] {
  return listMonitoredZones(deployment).flatMap((zone) =>
    listZoneComponents(zone).map((component) => ({
      ...component,
      liveness: discountIfUnread(component.liveness, isPeer(zone) || isLoaded(zone)),
    })),
  );
}

/** The state of a configured database. */
interface DatabaseState extends Pick<DatabaseLiveness, "members" | "toleratedFailures"> {
  readonly zone: string | null;
  /** The name of the schema, such as `OVN_IC_Southbound`. */
  readonly name: string;
  readonly state: LivenessState;
  /** Why the database cannot be read, or null. */
  readonly error: string | null;
}

/** Lists the configured databases. `toleratedFailures` is null unless a database is a working cluster. */
export function listDatabaseStates(deployment: DeploymentState): DatabaseState[] {
  const configured = [...listDatabases(deployment)].filter(
    ({ zone, reading }) => reading.remote !== null && deployment.zones.get(zone)?.kind !== "ignored",
  );
  return configured.map((database) => {
    const { zone, reading } = database;
    const { liveness, members, model, toleratedFailures } = assessServers(database);
    const { state } = discountIfUnread(liveness, isDatabaseDump(reading));
    return {
      zone,
      name: SCHEMAS[reading.database].name,
      state,
      error: isDatabaseDump(reading) ? null : reading.reason,
      members,
      toleratedFailures: model === "clustered" && state === "working" ? toleratedFailures : null,
    };
  });
}

function discountIfUnread(liveness: ComponentLiveness, wasRead: boolean): ComponentLiveness {
  if (!isPresumedWorking(liveness) || wasRead) return liveness;
  return {
    state: "unknown",
    text: "was not tested: a database cannot be read",
    hint: `run ${suggestCommand("doctor")}`,
  };
}
