import { requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DeploymentLiveness } from "#deployment/liveness/liveness";
import { describeZoneComponent } from "#deployment/liveness/zone-components";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import type { ChangeSession } from "../pipeline/index.ts";
import type { RbacConnection, RbacState } from "./database.ts";
import { RBAC_CONNECTION, readRbacStates } from "./database.ts";
import type { RbacVerdict } from "./drift.ts";
import { assessDatabase, isRestricted } from "./drift.ts";
import type { ZoneAccess } from "./zones.ts";
import { readZoneAccess } from "./zones.ts";

/** The state of RBAC. `json-schema/rbac-status.json` describes the fields. */
export interface RbacStatus {
  readonly state: RbacVerdict;
  /** The reasons for the states `lost` and `drifted`, followed by the controllers that are not working. */
  readonly findings: readonly string[];
  readonly listeners: readonly { database: string; target: string; role: string; restricted: boolean }[];
  readonly zones: readonly (ZoneAccess & { readonly rowsWithoutOwner: number })[];
}

/**
 * Reads which listeners and zones are restricted, and compares the configuration with the policy, like
 * `ovn-icctl rbac status`.
 *
 * @throws ProblemError if an IC database cannot be read
 * @example const { state, findings } = await readRbacStatus(session);
 */
export function readRbacStatus(session: ChangeSession): Promise<RbacStatus>;
/** @internal RBAC uses no replicas, so the command opens no session. */
export function readRbacStatus(connection: RbacConnection): Promise<RbacStatus>;
export async function readRbacStatus(connection: RbacConnection): Promise<RbacStatus> {
  requireArguments(arguments, { session: RBAC_CONNECTION });
  const [nb, sb] = await readRbacStates(connection);
  const sbVerdict = assessDatabase(sb).verdict;
  // Without the RBAC tables no zone is restricted, whatever its controller last reported.
  if (sbVerdict === "disabled" || sbVerdict === "lost")
    return buildStatus(
      [nb, sb],
      sb.zones.map((name) => ({ name, connection: "unrestricted" })),
    );
  const { endpoints, pool, timeout, maxMessageSize } = connection;
  const [reports, liveness] = await Promise.all([
    readZoneAccess(sb.zones, connection),
    probeLiveness(endpoints, { pool, timeout, maxMessageSize }),
  ]);
  connection.pool?.closedSignal.throwIfAborted();
  return applyLiveness(buildStatus([nb, sb], reports), liveness);
}

/**
 * Discards the reports of the controllers that are not known to work, and adds a problem for each failed one. A
 * controller that RBAC has locked out cannot update its report.
 */
function applyLiveness(status: RbacStatus, deployment: DeploymentLiveness): RbacStatus {
  const findings = [...status.findings];
  const zones = status.zones.map((zone): RbacStatus["zones"][number] => {
    const found = deployment.zones.find((candidate) => candidate.zone === zone.name);
    if (found === undefined || found.activeController === "cron") return zone;
    const { controller: liveness, activeController } = found;
    const discard = (reason: string) => ({ ...zone, connection: "unknown", reason }) as const;
    if (liveness.state === "not-working") {
      findings.push(describeZoneComponent({ zone: zone.name, kind: "controller", chassis: null, liveness }));
      return discard("it does not synchronize");
    }
    if (activeController === "ovn") return discard("it runs OVN's controller");
    const isUnconfirmed = liveness.state === "unknown" && zone.connection !== "unknown";
    return isUnconfirmed ? discard(`its controller ${liveness.text}`) : zone;
  });
  return { ...status, findings, zones };
}

function buildStatus(states: readonly RbacState[], access: readonly ZoneAccess[]): RbacStatus {
  const assessed = states.map((state) => ({ label: state.database.label, ...assessDatabase(state) }));
  const isDisabled = assessed.every(({ verdict }) => verdict === "disabled");
  const unowned = new Map<string, number>();
  for (const { zone } of states.flatMap((state) => state.unownedRows))
    unowned.set(zone, (unowned.get(zone) ?? 0) + 1);
  const zones = access.map((zone) => ({ ...zone, rowsWithoutOwner: unowned.get(zone.name) ?? 0 }));
  const findings = [
    ...assessed.flatMap(({ label, verdict, findings }) =>
      (verdict === "disabled" && !isDisabled ? ["RBAC is not enabled"] : findings).map(
        (text) => `${label}: ${text}`,
      ),
    ),
    ...zones
      .filter(({ connection, rowsWithoutOwner }) => connection === "restricted" && rowsWithoutOwner > 0)
      .map(
        ({ name, rowsWithoutOwner }) =>
          `zone ${name} cannot change or delete ${formatCountedNoun(rowsWithoutOwner, "row")} without an owner`,
      ),
  ];
  const listeners = states.flatMap((state) =>
    state.listeners.map((listener) => ({
      database: state.database.label,
      target: listener.target,
      role: listener.role,
      restricted: isRestricted(state, listener),
    })),
  );
  const isLost = assessed.some(({ verdict }) => verdict === "lost");
  let state: RbacVerdict = "enabled";
  if (isLost) state = "lost";
  else if (findings.length > 0) state = "drifted";
  else if (isDisabled) state = "disabled";
  return { state, findings, listeners, zones };
}
