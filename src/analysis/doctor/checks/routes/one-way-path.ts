import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { findPathRouter } from "#analysis/paths/path-routers";
import type { PathGroup } from "#analysis/paths/paths";
import { listEnds } from "#analysis/paths/paths";
import { sortPathSets } from "#analysis/paths/summary";
import { analyzeReachability } from "#analysis/reachability/index";
import { routerRef } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import { suggestArgv } from "#core/util/suggested-commands";
import { listAttachedRouters } from "#deployment/domains/local-parts";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { isForbidden, isMeantToReach } from "#deployment/domains/tenant-intent";
import { admitsPrefixes } from "#deployment/domains/tenant-routes";
import type { TenantPort } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const oneWayPath = defineCheck({
  code: "IC0662",
  name: "one-way-path",
  subject: "tenant",
  severity: "warning",
  title: "requests reach another tenant whose filter rejects the sender",
  inChange: { needsPaths: true },
  find: (deployment) =>
    sortPathSets(analyzeReachability(deployment).groups.filter(({ isOneWay }) => isOneWay)).flatMap(
      (group) => reportLeak(deployment, group) ?? [],
    ),
});

function reportLeak(deployment: DeploymentState, group: PathGroup): Finding | null {
  const [from, to] = listEnds(group).map((end) => findPathRouter(deployment, end, group.transits));
  if (from === undefined || to === undefined) return null;
  // A violated assertion has a finding of its own.
  if (isForbidden(deployment, from, to) || isMeantToReach(deployment, from, to)) return null;
  const senders = listHubPorts(deployment, from);
  const links = listHubPorts(deployment, to).flatMap((receiver) =>
    senders.filter(({ transit }) => transit === receiver.transit).map((sender) => ({ receiver, sender })),
  );
  const isRejected = group.sources.some(({ prefix }) =>
    links.every(
      ({ receiver, sender }) =>
        !admitsPrefixes(deployment, receiver, sender, [parsePrefix(prefix) ?? []].flat()),
    ),
  );
  if (links.length === 0 || !isRejected) return null;
  // Both tenants see the finding, so it has the addresses of neither.
  const names = listEnds(group).map(({ zone, router }) => `${zone}/${router}`);
  return {
    zone: from.zone,
    text: `requests from ${names.join(" to ")} arrive, although the receiver's filter rejects the sender's routes`,
    rows: [from, to].flatMap(({ zone, uuid }) => {
      const router = deployment.loadedZones.get(zone)?.view.nb.Logical_Router.get(uuid);
      return router === undefined ? [] : routerRef(router);
    }),
    key: listEnds(group).flatMap(({ zone, router }) => [zone, router ?? ""]),
    fix: [{ zone: null, argv: suggestArgv("reachability") }],
  };
}

/** Lists the ports through which a router is attached to shared transits. */
function listHubPorts(deployment: DeploymentState, member: RouterMember): TenantPort[] {
  const attached = listAttachedRouters(deployment, member).map(({ router }) => router._uuid);
  const ports = findTenant(deployment, member)?.ports ?? [];
  return ports.filter(({ router }) => router !== undefined && attached.includes(router));
}
