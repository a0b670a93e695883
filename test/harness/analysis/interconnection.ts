/** Compares the analyses of a whole deployment with those of its interconnection. */
import { randomUUID } from "node:crypto";
import { MemoryDatabase } from "ovsdb-client-ts";
import { expect } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { hasOnlyForeignDatapaths } from "#core/model/recovery/foreign-sb";
import { selectDomains } from "#deployment/scope/select-domains";
import type { AnyRowSource } from "#deployment/state/deployment-state";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import { buildUnattachedTenants } from "../zones/unattached-tenants.ts";

/** The first tunnel key of the added datapaths, far from those that ovn-northd assigns in a test. */
const FIRST_TUNNEL_KEY = 3000;

export function selectInterconnection(deployment: DeploymentState): DeploymentState {
  return selectDomains(deployment, { isInterconnection: true });
}

/** Returns a copy in which each readable zone has two more tenants, as ovn-northd would have translated them. */
export function addUnattachedTenants({ dumps, rows, loadedZones }: DeploymentState): DeploymentState {
  const zones = rows.zones.map((zone) => {
    if (!zone.nb.table("NB_Global").exists || !zone.sb.table("Datapath_Binding").exists) return zone;
    // Skip a zone whose SB belongs to another zone, because ovn-northd would not add the tenants there.
    if (
      [...loadedZones.values()].some(
        ({ view }) => view.sources.nb === zone.nb && hasOnlyForeignDatapaths(view),
      )
    )
      return zone;
    const [nb, sb] = [copyRows("nb", zone.nb), copyRows("sb", zone.sb)];
    const inserts = buildUnattachedTenants({ tenants: 2, vms: 2 });
    const uuids = new Map(inserts.map((insert) => [insert["uuid-name"], randomUUID()]));
    const maxKeys = Number([...zone.nb.table("NB_Global")][0]?.options.get("max_tunid"));
    const resolve = (_: string, value: unknown) =>
      Array.isArray(value) && value[0] === "named-uuid" ? ["uuid", uuids.get(value[1])] : value;
    for (const [i, { table, row, "uuid-name": label }] of inserts.entries()) {
      const uuid = uuids.get(label) ?? "";
      nb.load(table, [{ ...JSON.parse(JSON.stringify(row, resolve)), _uuid: ["uuid", uuid] }]);
      if (table !== "Logical_Switch" && table !== "Logical_Router") continue;
      if (sb.table("Datapath_Binding").size >= maxKeys) continue;
      const external_ids = ["map", [[table.toLowerCase().replace("_", "-"), uuid]]];
      sb.load("Datapath_Binding", [
        { _uuid: ["uuid", randomUUID()], tunnel_key: FIRST_TUNNEL_KEY + i, external_ids },
      ]);
    }
    return { nb, sb };
  });
  return new DeploymentState(dumps, { ...rows, zones });
}

function copyRows<D extends DatabaseName>(database: D, source: AnyRowSource) {
  const copy = new MemoryDatabase<Schemas[D]>(SCHEMAS[database], source.serverSchema ?? undefined);
  for (const table of Object.keys(SCHEMAS[database].tables)) copy.loadDecoded(table, getTable(source, table));
  return copy;
}

/** Describes all findings with their fixes, the skipped checks, and all paths. */
export function describeDiagnosis(deployment: DeploymentState) {
  const { findings, skipped } = runChecks(deployment, DOCTOR_CHECKS, { verbose: true });
  return {
    findings: findings.map(({ code, zone, severity, text, fix }) =>
      [`${code} ${zone} ${severity} ${text}`, ...fix.map(({ argv }) => argv.join(" "))].join("; "),
    ),
    skipped,
    paths: analyzeReachability(deployment).groups.map(({ sources, destinations, verdict, causes }) =>
      JSON.stringify([sources, destinations, verdict, causes.map(({ text }) => text)]),
    ),
  };
}

/** Adds tenants to a deployment that has no unattached ones, and expects that its interconnection is unchanged. */
export function expectSameInterconnection(deployment: DeploymentState, message: string): void {
  const [actual, expected] = [selectInterconnection(addUnattachedTenants(deployment)), deployment].map(
    (state) => {
      const { findings, ...rest } = describeDiagnosis(state);
      // Ignore the number of tunnel keys in use, which the added tenants increase.
      return { findings: findings.map((text) => text.replace(/\(\d+ in use\)/, "")), ...rest };
    },
  );
  expect(actual, message).toEqual(expected);
}
