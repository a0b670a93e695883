import { is } from "#core/util/arguments";
import { selectDistinct } from "#core/util/group-by";

/** Describes which part of a deployment a state contains. */

/** Selects the routing domains that contain any of the named objects. */
export interface DomainSelector {
  /** Transit switches or transit routers, as `[ZONE/]NAME`, or tenants by the names that `computeStatus` reports. */
  readonly switches?: readonly string[] | undefined;
  /** Logical routers, as `[ZONE/]ROUTER`. ROUTER is a name in NB, a name in Neutron or a UUID. */
  readonly routers?: readonly string[] | undefined;
  /** @internal Logical routers, switch ports or router ports, as `[ZONE/]NAME`. They need not exist. */
  readonly endpoints?: readonly string[] | undefined;
  /** @internal The names in NB of ports, switches and HA chassis groups that a change uses. They need not exist. */
  readonly names?: readonly string[] | undefined;
  /**
   * @internal Adds every domain that is or looks interconnected. The state then stands for the whole deployment: it has
   * no `scope`, and the selected switches and routers need not exist.
   */
  readonly isInterconnection?: boolean | undefined;
  /**
   * @internal Selects the routers with an internal network that contains `address`. The prefix length of the
   * network must be at least `minLength`.
   */
  readonly network?: { readonly address: string; readonly minLength: number } | undefined;
  /** @internal The chassis whose port bindings a reader must replicate. They select no domain. */
  readonly chassis?: readonly string[] | undefined;
  /** @internal Routers and switches, rows that they contain, load balancers or port groups. They need not exist. */
  readonly rows?:
    | readonly { readonly zone: string; readonly table: string; readonly uuid: string }[]
    | undefined;
}

export const DOMAIN_SELECTOR = is.object<DomainSelector>({
  switches: is.strings,
  routers: is.strings,
  endpoints: is.strings,
  names: is.strings,
  isInterconnection: is.boolean,
  network: is.data,
  chassis: is.strings,
  rows: is.data,
});

/** Returns a selector for the domains of both selectors. */
export function uniteSelectors(a: DomainSelector, b: DomainSelector): DomainSelector {
  const unite = (key: "switches" | "routers" | "endpoints" | "names" | "chassis") => [
    ...new Set([...(a[key] ?? []), ...(b[key] ?? [])]),
  ];
  return {
    switches: unite("switches"),
    routers: unite("routers"),
    endpoints: unite("endpoints"),
    names: unite("names"),
    chassis: unite("chassis"),
    network: b.network ?? a.network,
    isInterconnection: a.isInterconnection === true || b.isInterconnection === true,
    rows: selectDistinct([...(a.rows ?? []), ...(b.rows ?? [])], ({ zone, uuid }) => `${uuid} ${zone}`),
  };
}

/** Marks a state that contains only some routing domains, and the rows that belong to no domain. */
export interface DeploymentScope {
  readonly selector: DomainSelector;
  /** The number of transit switches and transit routers in the whole deployment. */
  readonly transitCount: number;
  /**
   * @internal The transit switches that were read only because an assertion of another domain names a router
   * in their domain. The assertions that are stored on these switches are not evaluated.
   */
  readonly assertedTransits?: readonly string[];
}
