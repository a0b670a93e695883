import { joinKey } from "#core/model/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { TenantPort } from "#deployment/domains/tenants";
import { listTenantPorts } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathGroup, PathNetwork } from "../paths/paths.ts";
import type { PathCounts } from "../paths/summary.ts";
import { countByVerdict } from "../paths/summary.ts";
import type { DeploymentStatus, TenantStatus } from "../status/health.ts";
import { HEALTH_STATES } from "../status/health.ts";
import { listNextSteps } from "../status/next-steps.ts";
import { summarizeTenants } from "../status/verdict.ts";
import type { TopologyTenant } from "./model.ts";

/** Describes the health of each transit datapath and each tenant by tag, sorted by name. */
export function buildTenants(
  deployment: DeploymentState,
  status: DeploymentStatus,
  paths: readonly PathGroup[],
): TopologyTenant[] {
  const pathsByTransit = groupByKeys(paths, ({ transits }) => transits);
  const pathsBySource = groupByKeys(paths, ({ sources }) => [getRouterKey(sources[0])]);
  const selectPathsOf = (ports: readonly TenantPort[]) => {
    const routers = new Set(
      ports.map(({ zone, router }) =>
        getRouterKey({
          zone,
          router: deployment.loadedZones.get(zone)?.view.nb.Logical_Router.get(router)?.name ?? null,
        }),
      ),
    );
    return [...routers]
      .flatMap((router) => pathsBySource.get(router) ?? [])
      .filter(({ destinations }) => routers.has(getRouterKey(destinations[0])));
  };
  const sorted = status.transits.toSorted((left, right) => compareNatural(left.name, right.name));
  const tagsBySwitch = groupByKeys(sorted, ({ transit }) => [transit]);
  return sorted.map((tenant) => {
    const { kind, name, transit = name } = tenant;
    const tags = kind === "transit-switch" ? tagsBySwitch.get(name) : undefined;
    const ports = transit === name ? undefined : listTenantPorts(deployment, { transit, tenantName: name });
    const own = ports ? selectPathsOf(ports) : (pathsByTransit.get(transit) ?? []);
    return {
      kind: kind === "transit-router" ? "router" : "switch",
      name,
      transit,
      ...(ports && { ports: ports.map((port) => port.name).sort() }),
      ...describeHealth(status, tags ?? [tenant], countByVerdict(own)),
    };
  });
}

function getRouterKey(end: Pick<PathNetwork, "zone" | "router"> | undefined): string {
  return joinKey(end?.zone ?? "", end?.router ?? "");
}

/** Uses the tenants' own texts and fixes, because `Topology.causes` combines the findings of several tenants. */
function describeHealth(
  status: DeploymentStatus,
  tenants: readonly TenantStatus[],
  paths: PathCounts,
): Pick<TopologyTenant, "verdict" | "causes" | "nextSteps"> {
  const faults = HEALTH_STATES.flatMap((worst) =>
    tenants.filter(({ state, cause }) => state === worst && cause !== null),
  );
  // The zones are omitted, so a fault that counts against a zone needs a step of the tenant.
  const transits = faults.map((fault): TenantStatus => ({ ...fault, cause: "tenant" }));
  return {
    verdict: summarizeTenants(tenants, paths),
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
