import { explainRouteFix } from "#analysis/fixes/fixes";
import type { Fix } from "#core/util/problem";
import { listNearestTransits } from "#deployment/domains/local-parts";
import { listRowMembers } from "#deployment/domains/row-domains";
import { preferPrivate } from "#deployment/domains/shared-transits";
import { listRowTenantPorts } from "#deployment/domains/tenant-domains";
import { hasTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Detection } from "../model/doctor-finding.ts";

/**
 * Completes a `route explain` command with the prefix of the finding's example. Tenants reuse prefixes, so the command
 * also selects the tenant. Any other command is returned unchanged.
 */
export function completeExplainFix(deployment: DeploymentState, detection: Detection, fix: Fix): Fix {
  if (fix.argv[1] !== "route" || fix.argv[2] !== "explain") return fix;
  const { example } = detection;
  const named = fix.placeholders !== undefined && example !== undefined ? explainRouteFix(example.text) : fix;
  const transit = hasTenants(deployment) ? findTransit(deployment, detection) : undefined;
  if (transit === undefined) return named;
  const router = findTenantRouter(deployment, detection, transit);
  return {
    ...named,
    argv: [...named.argv, router === undefined ? `--switch=${transit}` : `--router=${router}`],
  };
}

/** Returns a router of the finding as `ZONE/ROUTER`, if the switch is shared. */
function findTenantRouter(
  deployment: DeploymentState,
  { finding }: Detection,
  transit: string,
): string | undefined {
  const port = finding.rows
    .flatMap((row) => listRowTenantPorts(deployment, row))
    .find((candidate) => candidate.transit === transit);
  const router = port && deployment.loadedZones.get(port.zone)?.view.nb.Logical_Router.get(port.router);
  return port && router && `${port.zone}/${router.name || router._uuid}`;
}

function findTransit(deployment: DeploymentState, { finding, example }: Detection): string | undefined {
  const ofRows = [example?.subject ?? [], finding.rows]
    .flat()
    .flatMap((row) => listRowMembers(deployment, row))
    .flatMap((member) => (member.kind === "router" ? listNearestTransits(deployment, member) : member.name));
  return preferPrivate(deployment, [...ofRows, ...(finding.paths?.transits ?? [])])[0];
}
