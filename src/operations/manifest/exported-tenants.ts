/** Decides which routers, transit switches and transit routers belong in the export of a tenant. */
import { listTransitSwitchPorts } from "#core/model/index";
import { CREATOR_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { RouterMember, RoutingDomain } from "#deployment/domains/routing-domains";
import { divideRoutingDomains, findRoutingDomain } from "#deployment/domains/routing-domains";
import { findTagTenants, listTenantPorts } from "#deployment/domains/tag-tenants";
import { listDomainTenantPorts } from "#deployment/domains/tenant-domains";
import { isHub } from "#deployment/domains/tenant-transits";
import { findConnectedRouter } from "#deployment/ports/resolved-ports";
import { listSelectedMembers, requireKnownDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listLivePorts } from "./existing-ports.ts";
import { DEFAULT_MANIFEST_NAME } from "./manifest.ts";

/**
 * Lists the parts of the routing domains that make up the selected tenants. A tenant ends at each switch that it
 * shares with others: a hub, or a switch whose tenants are defined by route tags. `RoutingDomain.tenants` has an entry
 * for each such switch. Beyond it, a tenant includes only the routers with its tag or, on a hub, with its owner.
 *
 * If the selector names a shared switch itself, the result has its whole routing domain.
 *
 * @throws ProblemError if a switch or router is unknown
 */
export function listExportedDomains(deployment: DeploymentState, selector: DomainSelector): RoutingDomain[] {
  requireKnownDomains(deployment, selector);
  const isShared = (name: string) => isHub(deployment, name) || findTagTenants(deployment, name) !== null;
  const findPart = divideRoutingDomains(deployment, isShared);
  const members = listSelectedMembers(deployment, selector);
  const whole = members.flatMap((member) =>
    findPart(member) === null ? (findRoutingDomain(deployment, member) ?? []) : [],
  );
  const selected = new Set(members.flatMap((member) => findPart(member) ?? []));
  const parts = new Set(selected);
  for (const router of listRelatedRouters(deployment, [...selected])) {
    const part = findPart(router);
    if (part !== null) parts.add(part);
  }
  const narrow = (part: RoutingDomain): RoutingDomain => {
    const ports = groupByKeys(listDomainTenantPorts(deployment, part), ({ transit }) => [transit]);
    const listTags = (name: string) => new Set(ports.get(name)?.map(({ tag }) => tag));
    return {
      ...part,
      transitRouters: part.transitRouters.filter((name) => !isShared(name)),
      tenants: new Map(part.transitSwitches.filter(isShared).map((name) => [name, listTags(name)])),
    };
  };
  return [...new Set(whole), ...[...parts].map(narrow)];
}

/** Lists the routers that belong to the same tenant as the parts, but are linked to them only by a shared switch. */
function listRelatedRouters(deployment: DeploymentState, parts: readonly RoutingDomain[]): RouterMember[] {
  const tagged = new Set(
    parts
      .flatMap((part) => listDomainTenantPorts(deployment, part))
      .map((port) => listTenantPorts(deployment, port)),
  );
  const ownersByHub = new Map<string, Set<string | undefined>>();
  for (const { zone, uuid } of parts.flatMap(({ routers }) => routers)) {
    const view = deployment.loadedZones.get(zone)?.view;
    const ports = view === undefined ? [] : listLivePorts(view, view.nb.Logical_Router.get(uuid));
    for (const { transitSwitch: name, switchPort } of ports) {
      const owner = CREATOR_KEY.get(switchPort);
      if (owner !== undefined && isHubTenant(deployment, name, owner))
        getOrCreate(ownersByHub, name, () => new Set()).add(owner);
    }
  }
  const owned = [...ownersByHub].flatMap(([hub, owners]) =>
    [...deployment.loadedZones.values()].flatMap(({ name: zone, view }) =>
      listTransitSwitchPorts(view, hub)
        .filter((port) => owners.has(CREATOR_KEY.get(port)))
        .map((port) => ({ zone, router: findConnectedRouter(view, port.name)?._uuid })),
    ),
  );
  return [...[...tagged].flat(), ...owned].flatMap(({ zone, router: uuid }) =>
    uuid === undefined ? [] : { kind: "router", zone, uuid },
  );
}

/** Checks whether a manifest stands for one tenant of a hub. The hub's own manifest can list many tenants. */
function isHubTenant(deployment: DeploymentState, name: string, owner: string): boolean {
  const hubOwner = CREATOR_KEY.get(deployment.ic.icNbIndexes.transitSwitchByName.get(name));
  const isUntaggedHub = isHub(deployment, name) && findTagTenants(deployment, name) === null;
  return isUntaggedHub && owner !== hubOwner && owner !== DEFAULT_MANIFEST_NAME;
}
