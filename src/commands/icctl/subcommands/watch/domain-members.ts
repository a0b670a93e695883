import { findRoutersByName, joinKey } from "#core/model/index";
import { listLocalNames } from "#core/util/local-names";
import type { RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { listNamedMembers } from "#deployment/names/tenant-names";
import { isRouterName } from "#deployment/names/transit-names";
import { findSelectedDomain } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * The transit switches, transit routers and logical routers in the routing domains of some named objects. A member
 * stays in the set after it has left the domain, so that its removal and its return are reported.
 */
export class DomainMembers {
  readonly #switches: readonly string[];
  readonly #routers: readonly string[];
  readonly #transitNames: Set<string>;
  readonly #routerKeys = new Set<string>();
  readonly #tenantKeys = new Set<string>();

  /** @param routers in the form `[ZONE/]ROUTER`. The named objects need not exist yet. */
  constructor(switches: readonly string[] = [], routers: readonly string[] = []) {
    this.#switches = switches;
    this.#routers = routers;
    this.#transitNames = new Set(switches);
  }

  /** Whether no object is named. */
  get isEmpty(): boolean {
    return this.#switches.length + this.#routers.length === 0;
  }

  /** Adds the members that the domains have in `deployment`. */
  update(deployment: DeploymentState): void {
    for (const start of this.#listNamedObjects(deployment)) {
      const domain = findSelectedDomain(deployment, start);
      if (domain === null) continue;
      for (const name of [...domain.transitSwitches, ...domain.transitRouters])
        if (!domain.tenants?.has(name)) this.#transitNames.add(name);
      for (const [name, tenants] of domain.tenants ?? [])
        for (const tenant of tenants) this.#tenantKeys.add(joinKey(name, tenant));
      for (const { zone, name } of domain.routers) this.#routerKeys.add(joinKey(zone, name ?? ""));
    }
  }

  /** Checks whether any of the named objects exists in `deployment`. */
  existsIn(deployment: DeploymentState): boolean {
    return [...this.#listNamedObjects(deployment)].some(
      (start) => findRoutingDomain(deployment, start) !== null,
    );
  }

  /** @param tenant the name of the tenant, if the transit is shared */
  hasTransit(name: string, tenant = ""): boolean {
    return this.#transitNames.has(name) || this.#tenantKeys.has(joinKey(name, tenant));
  }

  /** Checks whether the set has one of the tenants of a shared transit. */
  hasTenantOn(name: string): boolean {
    return [...this.#tenantKeys].some((key) => key.startsWith(joinKey(name, "")));
  }

  hasRouter(zone: string, name: string): boolean {
    // Each zone's copy of a transit router has the name of the transit router.
    return this.#routerKeys.has(joinKey(zone, name)) || this.#transitNames.has(name);
  }

  *#listNamedObjects(deployment: DeploymentState): Generator<RoutingDomainMember> {
    for (const text of this.#switches) yield* listNamedMembers(deployment, text);
    for (const text of [...this.#switches.filter((name) => isRouterName(deployment, name)), ...this.#routers])
      for (const { name: zone, view } of deployment.loadedZones.values())
        for (const name of listLocalNames(zone, text))
          for (const { _uuid: uuid } of findRoutersByName(view.nb.Logical_Router, name))
            yield { kind: "router", zone, uuid };
  }
}
