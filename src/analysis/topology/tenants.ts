import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { listPartnerTenants } from "#deployment/domains/tenant-intent";
import { findTenant, listTenantPorts } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathCounts } from "../paths/summary.ts";
import { countByVerdict } from "../paths/summary.ts";
import { listStatusNames } from "../paths/tenant-reach.ts";
import type { DeploymentStatus, TenantStatus } from "../status/health.ts";
import { HEALTH_STATES } from "../status/health.ts";
import { listNextSteps } from "../status/next-steps.ts";
import { summarizeTenants } from "../status/verdict.ts";
import { describeCauseOnset } from "./causes.ts";
import type { FindingIndex } from "./finding-index.ts";
import type { PathVerdict, Topology, TopologyTenant } from "./model.ts";

/** Describes each transit datapath and each tenant of a shared transit, sorted by name. */
export function buildTenants(
  deployment: DeploymentState,
  status: DeploymentStatus,
  { transits, destinations }: Pick<Topology, "transits" | "destinations">,
  findingIndex: FindingIndex,
): TopologyTenant[] {
  const paths = destinations.flatMap(({ prefixes, sources }) =>
    sources.map(({ tenants, verdict, isOneWay, networkCount }) => ({
      tenants,
      // The headline must not count delivered requests as blocked.
      verdict: isOneWay ? "reachable" : verdict,
      count: networkCount * prefixes.length,
    })),
  );
  const pathsByTenant = groupByKeys(paths, ({ tenants }) => tenants);
  const transitsByName = groupByKeys(transits, ({ name }) => [name]);
  const sharedPorts = groupByKeys(
    transits.flatMap(({ ports }) => ports),
    ({ tenants }) => tenants ?? [],
  );
  const sorted = status.transits.toSorted((left, right) => compareNatural(left.name, right.name));
  const shown = new Set(sorted.map(({ name }) => name));
  const sharesByTransit = groupByKeys(sorted, ({ transit }) => [transit]);
  return sorted.map((own): TopologyTenant => {
    const { name, transit = name } = own;
    const isRouter =
      transit === name
        ? own.kind === "transit-router"
        : deployment.ic.icNbIndexes.transitRouterByName.has(transit);
    const kind = isRouter ? "router" : "switch";
    const datapath = transitsByName.get(transit)?.find((other) => other.kind === kind);
    const ports = transit === name ? undefined : listTenantPorts(deployment, { transit, tenantName: name });
    const tenant = ports ? ports[0]?.tenant : findTenant(deployment, { kind: `transit-${kind}`, name });
    const partners = tenant?.ports.length && listPartnerTenants(deployment, tenant).flatMap(listStatusNames);
    const findings = [
      ...(ports
        ? findingIndex.omitOtherTenants(datapath?.findings ?? [], [name])
        : [datapath ?? [], datapath?.ports ?? []].flat().flatMap((element) => element.findings)),
      ...(sharedPorts.get(name) ?? []).flatMap((port) => port.findings),
    ];
    return {
      kind,
      name,
      transit,
      ...(ports && { ports: ports.map((port) => port.name).sort() }),
      ...(partners && { partners: partners.filter((other) => shown.has(other)).sort(compareNatural) }),
      ...describeHealth(
        status,
        sharesByTransit.get(name) ?? [own],
        countPaths(pathsByTenant.get(name) ?? []),
      ),
      findings: findingIndex.forTenant(name, findings),
    };
  });
}

function countPaths(paths: readonly { readonly verdict: PathVerdict; readonly count: number }[]): PathCounts {
  const counts = { ...countByVerdict([]) };
  for (const { verdict, count } of paths) counts[verdict] += count;
  return counts;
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
    causes: selectDistinct(faults, ({ text }) => text).map(({ state, text, since }) => ({
      state,
      text,
      zones: [],
      affectedZones: [],
      ...describeCauseOnset(since),
    })),
    nextSteps:
      faults.length === 0 ? [] : listNextSteps({ ...status, zones: [], transits, detachedRouters: [] }),
  };
}
