/**
 * Compares a drain or undrain with the plan that was approved. The digest cannot decide that, because it changes
 * with each port that a platform adds to a transit switch or deletes.
 */

import type { RowDescription } from "#core/sync/plan/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { getRowSignature } from "../simulate/describe-edit.ts";
import { redactRow } from "./redact-row.ts";
import type { ApprovedPlan } from "./run-types.ts";

/** Checks whether a plan has no new error, and differs from the approved plan only by deleted ports. */
export function matchesApprovedPlan(
  plan: ApprovedPlan,
  approved: ApprovedPlan,
  deployment: DeploymentState,
): boolean {
  const hasRow = ({ table, uuid }: RowDescription) =>
    deployment.rows.zones.some(({ nb }) => getTable(nb, table).get(uuid ?? "") !== undefined);
  const hasPort = (zone: string, name: string) =>
    deployment.loadedZones.get(zone)?.view.nbIndexes.switchPortByName.has(name) !== false;
  const summarize = ({ steps, impact, paths, domainJoins, connections }: ApprovedPlan) =>
    JSON.stringify([
      // A saved plan has no secrets.
      steps.flatMap(({ rows }) =>
        rows.filter(hasRow).map((row) => [row.uuid, getRowSignature(redactRow(row))]),
      ),
      impact.flatMap(({ kind, effect, zone, items, text, gateway }): unknown[] => {
        if (kind !== "gateway") return [text, items];
        return items.filter((port) => hasPort(zone, port)).map((port) => [effect, port, gateway]);
      }),
      // The moved paths follow from the moved ports, and include those from new routers on the same switch.
      paths.flatMap(({ effect, sets }) => (effect === "moved" ? [] : [effect, sets])),
      domainJoins,
      connections,
    ]);
  const isApproved = ({ zone, text }: ApprovedPlan["errors"][number]) =>
    approved.errors.some((error) => error.zone === zone && error.text === text);
  return summarize(plan) === summarize(approved) && plan.errors.every(isApproved);
}
