import { withPool } from "#core/connection/connection-pool";
import { IC_NB_UUID_KEY, RBAC_RESTRICTED_OPTION } from "#core/schema/keys/index";
import { identifyControllers } from "#deployment/probes/identify-controllers";
import { needInterconnection, readDeployment, readDumps } from "#deployment/reader/index";
import { detectController } from "#deployment/state/controller-release";
import type { ZoneState } from "#deployment/state/deployment-state";
import { DeploymentState, isPeer } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";
import type { RbacConnection } from "./database.ts";

/** The kind of IC-SB connection that a zone's controller last reported. */
export interface ZoneAccess {
  readonly name: string;
  readonly connection: "restricted" | "unrestricted" | "unknown";
  /** Why the connection is unknown. */
  readonly reason?: string;
}

const GLOBAL_ROWS: TableSelection = { icNb: {}, icSb: {}, nb: { NB_Global: true }, sb: {} };

/** Returns the NB_Global row of a zone, or undefined if its NB was not read or has another name. */
function getGlobalRow(zone: ZoneState | undefined) {
  if (zone === undefined || isPeer(zone)) return undefined;
  const [global] = zone.rows.nb.table("NB_Global");
  return global?.name === zone.name ? global : undefined;
}

/** Reads only the NB_Global row of each zone, so that an unresponsive SB does not delay the result. */
async function readGlobalRows({ endpoints, ...limits }: RbacConnection): Promise<DeploymentState> {
  const zones = endpoints.zones.map((zone) => ({ ...zone, sb: null }));
  return new DeploymentState(
    await readDumps(
      { ...limits, endpoints: { ...endpoints, zones }, diagnosesSplit: true },
      { tables: GLOBAL_ROWS },
    ),
  );
}

/**
 * Reads whether each zone uses this project's controller, keyed by zone name. A zone whose NB cannot be read has no
 * entry.
 */
export async function readOwnerSupport(connection: RbacConnection): Promise<ReadonlyMap<string, boolean>> {
  const [deployment, { zones }] = await Promise.all([
    readGlobalRows(connection),
    withPool(connection, (pool) => identifyControllers(connection.endpoints.zones, pool, connection.timeout)),
  ]);
  return new Map(
    [...deployment.zones.values()].flatMap((zone) => {
      const global = getGlobalRow(zone);
      const isOvn = zones[deployment.getConfigIndex(zone.name)]?.activeController === "ovn";
      return global === undefined ? [] : [[zone.name, IC_NB_UUID_KEY.has(global) && !isOvn]];
    }),
  );
}

/** Reads from the NB of each named zone whether its controller uses a restricted listener. */
export async function readZoneAccess(
  names: readonly string[],
  connection: RbacConnection,
): Promise<ZoneAccess[]> {
  const { endpoints } = connection;
  const globals = await readGlobalRows(connection);
  const reports = names.map((name): ZoneAccess => {
    const global = getGlobalRow(globals.zones.get(name));
    const value = RBAC_RESTRICTED_OPTION.getText(global);
    if (value === "true") return { name, connection: "restricted" };
    if (value === "false") return { name, connection: "unrestricted" };
    const isConfigured = endpoints.zones.some((zone) => zone.name === name && zone.nb !== null);
    const unread = isConfigured ? "cannot read its NB" : "its NB is not configured";
    return {
      name,
      connection: "unknown",
      reason: global === undefined ? unread : "not reported by its controller",
    };
  });
  if (reports.every((report) => report.connection !== "restricted")) return reports;
  // Check which controller each zone runs. If OVN's controller has taken over a zone, NB still has the
  // outdated report of the previous controller.
  const { loadedZones } = await readDeployment(
    { ...connection, liveness: "identify", diagnosesSplit: true },
    needInterconnection(),
  );
  return reports.map((report) => {
    const zone = loadedZones.get(report.name);
    return zone !== undefined && detectController(zone).kind === "ovn"
      ? { name: report.name, connection: "unknown", reason: "it runs OVN's controller" }
      : report;
  });
}
