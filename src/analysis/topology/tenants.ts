import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { listTenantPorts } from "#deployment/domains/tag-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listNextSteps } from "../status/next-steps.ts";
import type { DeploymentStatus, TenantStatus } from "../status/status.ts";
import { HEALTH_STATES } from "../status/status.ts";
import { summarizeTenants } from "../status/verdict.ts";
import type { TopologyTenant } from "./model.ts";

/** Describes the health of each transit datapath and each tenant by tag, sorted by name. */
export function buildTenants(deployment: DeploymentState, status: DeploymentStatus): TopologyTenant[] {
  const sorted = status.transits.toSorted((left, right) => compareNatural(left.name, right.name));
  const tagsBySwitch = groupByKeys(sorted, ({ transit }) => [transit]);
  return sorted.map((tenant) => {
    const { kind, name, transit = name, tag } = tenant;
    const tags = kind === "transit-switch" ? tagsBySwitch.get(name) : undefined;
    return {
      kind: kind === "transit-router" ? "router" : "switch",
      name,
      transit,
      ...(tag !== undefined && {
        ports: listTenantPorts(deployment, { transit, tag })
          .map((port) => port.name)
          .sort(),
      }),
      ...describeHealth(status, tags ?? [tenant]),
    };
  });
}

/** Uses the tenants' own texts and fixes, because `Topology.causes` combines the findings of several tenants. */
function describeHealth(
  status: DeploymentStatus,
  tenants: readonly TenantStatus[],
): Pick<TopologyTenant, "verdict" | "causes" | "nextSteps"> {
  const faults = HEALTH_STATES.flatMap((worst) =>
    tenants.filter(({ state, cause }) => state === worst && cause !== null),
  );
  // The zones are omitted, so a fault that counts against a zone needs a step of the tenant.
  const transits = faults.map((fault): TenantStatus => ({ ...fault, cause: "tenant" }));
  return {
    verdict: summarizeTenants(tenants),
    causes: selectDistinct(faults, ({ text }) => text).map(({ state, text }) => ({
      state,
      text,
      zones: [],
      affectedZones: [],
    })),
    nextSteps:
      faults.length === 0 ? [] : listNextSteps({ ...status, zones: [], transits, detachedRouters: [] }),
  };
}
