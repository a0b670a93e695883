import { explainRouteFix } from "#analysis/fixes/fixes";
import type { Fix } from "#core/util/problem";
import { listRowMembers } from "#deployment/row-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hasTenants, listNearestTransits, preferPrivate } from "#deployment/tenant-transits";
import type { Detection } from "./problem.ts";

/**
 * Completes a `route explain` command with the prefix of the finding's example. Tenants reuse prefixes, so the command
 * also selects the tenant. Any other command is returned unchanged.
 */
export function completeExplainFix(deployment: DeploymentState, detection: Detection, fix: Fix): Fix {
  if (fix.argv[1] !== "route" || fix.argv[2] !== "explain") return fix;
  const { example } = detection;
  const named = fix.placeholders !== undefined && example !== undefined ? explainRouteFix(example.text) : fix;
  const transit = hasTenants(deployment) ? findTransit(deployment, detection) : undefined;
  return transit === undefined ? named : { ...named, argv: [...named.argv, `--switch=${transit}`] };
}

function findTransit(deployment: DeploymentState, { problem, example }: Detection): string | undefined {
  const ofRows = [example?.subject ?? [], problem.rows]
    .flat()
    .flatMap((row) => listRowMembers(deployment, row))
    .flatMap((member) => (member.kind === "router" ? listNearestTransits(deployment, member) : member.name));
  return preferPrivate(deployment, [...ofRows, ...(problem.paths?.transits ?? [])])[0];
}
