import { OvsdbError } from "ovsdb-client-ts";
import type { RowOf } from "#core/model/index";
import { detectController, IC_NB_UUID_KEY } from "#core/model/index";
import { RBAC_RESTRICTED_OPTION } from "#core/model/rbac/index";
import type { QueryOptions } from "../shared/change/options.ts";
import { withClients } from "../shared/databases/endpoints.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { toTimeoutMs } from "../shared/seconds.ts";

/** The kind of IC-SB connection that a zone's controller last reported. */
export interface ZoneAccess {
  readonly name: string;
  readonly connection: "restricted" | "unrestricted" | "unknown";
  /** Why the connection is unknown. */
  readonly reason?: string;
}

/** Reads the NB_Global row of each configured zone that is reachable, keyed by zone name. */
function readZoneGlobals(options: QueryOptions) {
  return withClients(options, async (clients, { zones }) => {
    const globals = new Map<string, RowOf<"nb", "NB_Global">>();
    const timeout = toTimeoutMs(options.timeout);
    await Promise.all(
      zones.map(async ({ nb }) => {
        try {
          const rows =
            nb === null ? [] : await clients.open("nb", nb, false).select("NB_Global", { timeout });
          for (const row of rows) globals.set(row.name, row);
        } catch (error) {
          if (!(error instanceof OvsdbError)) throw error;
        }
      }),
    );
    return { globals, zones };
  });
}

/**
 * Reads whether this project's controller has run in each zone, keyed by zone name. A zone whose NB cannot be
 * read has no entry.
 */
export async function readOwnerSupport(options: QueryOptions): Promise<ReadonlyMap<string, boolean>> {
  const { globals } = await readZoneGlobals(options);
  return new Map([...globals].map(([name, row]) => [name, row.external_ids.has(IC_NB_UUID_KEY)]));
}

/** Reads from the NB of each named zone whether its controller uses a restricted listener. */
export async function readZoneAccess(names: readonly string[], options: QueryOptions): Promise<ZoneAccess[]> {
  const reports = await readReportedAccess(names, options);
  if (reports.every(({ connection }) => connection !== "restricted")) return reports;
  // The report remains in NB after OVN's controller has taken over the zone.
  const { zones } = await readFleet(options, process.env);
  return reports.map((report) => {
    const view = zones.get(report.name)?.view;
    return view != null && detectController(view).kind === "ovn"
      ? { name: report.name, connection: "unknown", reason: "it runs OVN's controller" }
      : report;
  });
}

async function readReportedAccess(names: readonly string[], options: QueryOptions): Promise<ZoneAccess[]> {
  const { globals, zones } = await readZoneGlobals(options);
  return names.map((name): ZoneAccess => {
    const value = globals.get(name)?.options.get(RBAC_RESTRICTED_OPTION);
    if (value === "true") return { name, connection: "restricted" };
    if (value === "false") return { name, connection: "unrestricted" };
    const isConfigured = zones.some((zone) => zone.name === name && zone.nb !== null);
    const unread = isConfigured ? "cannot read its NB" : "its NB is not configured";
    return {
      name,
      connection: "unknown",
      reason: globals.has(name) ? "not reported by its controller" : unread,
    };
  });
}
