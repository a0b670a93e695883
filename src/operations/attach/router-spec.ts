/** The arguments and the result of `attachRouter` and `detachRouter`. */
import type { Rule } from "ovsdb-client-ts/internal";
import type { GatewayPriority } from "#core/model/index";
import { is } from "#core/util/arguments";
import type { ChangeResult } from "../pipeline/index.ts";

/** A router, and the transit switch or transit router that it is or will be attached to. */
export interface RouterLink {
  /** The router's zone. Default: the only configured zone, or the only zone that has such a router. */
  readonly zone?: string | undefined;
  /** The name of a logical router in NB or in Neutron. Can be a logical switch if `transit` is a transit router. */
  readonly router: string;
  /** The name of a transit switch, or of a transit router (OVN 26.03). */
  readonly transit: string;
  /** The router port's name. Selects one port if the router has several. Default for a new port: `lrp-ROUTER-TRANSIT`. */
  readonly routerPort?: string | undefined;
}

export const ROUTER_LINK = is.object<RouterLink>({
  zone: is.string,
  router: is.name,
  transit: is.name,
  routerPort: is.string,
});

/**
 * The desired attachment of a router. An existing attachment keeps every setting that is omitted. The filters, tags
 * and aggregates must be neither empty nor undefined, because OVN takes an empty filter as no filter.
 */
export interface AttachRouterSpec extends RouterLink {
  /** The switch port's name. Default for a new port: `lsp-TRANSIT-ZONE-ROUTER`. */
  readonly switchPort?: string | undefined;
  /** The router port's addresses, in CIDR notation. Default for a new port: the next free addresses. */
  readonly addresses?: readonly string[] | undefined;
  /** The router port's MAC address. Default for a new port: derived from its first address. */
  readonly mac?: string | undefined;
  /** The gateway chassis. Default for a new port: all of the zone's IC gateways, ordered as in ovn-icctl-attach(8). */
  readonly gateways?: readonly GatewayPriority[] | undefined;
  /** Advertises only these prefixes on the transit switch. Null removes the filter. */
  readonly advertise?: readonly string[] | null;
  /** Learns only these prefixes from the transit switch. Null removes the filter. */
  readonly learn?: readonly string[] | null;
  /** Advertises these prefixes instead of their more specific routes. Null removes the aggregates. */
  readonly aggregate?: readonly string[] | null;
  /** The tag of the advertised routes (`ic-route-tag`). Null removes the tag. */
  readonly tag?: string | null;
  /**
   * Learns only the routes with one of these tags (`ic-route-learn-tag-rules=allow:TAG,...`). Null removes the
   * rule. The zone must run ovn-ic-tools, or OVN 26.09 or later.
   */
  readonly learnTags?: readonly string[] | null;
  /**
   * Whether a new attachment enables `ic-route-adv` and `ic-route-learn`, unless the zone sets them or has another
   * attachment. Default: true.
   */
  readonly routes?: boolean | undefined;
  /**
   * Rejects a transit router, because the caller will wait for routes.
   * @internal
   */
  readonly awaitsRoutes?: boolean | undefined;
}

/** Extends the rule for a string or a list, which becomes a comma-separated option, so that it rejects empty entries. */
function requireEntries<T>(rule: Rule<T>): Rule<T> {
  const hasEmptyEntry = (text: string) => text.split(",").some((entry) => entry.trim() === "");
  return (value, path) => {
    const error = rule(value, path);
    if (error !== undefined || !hasEmptyEntry(String(value))) return error;
    return `invalid ${path}: the value or one of its entries is empty; use null to remove the setting`;
  };
}

const ROUTE_LIST = is.defined(is.nullable(requireEntries(is.strings)));

export const ATTACH_SPEC = is.object<AttachRouterSpec>({
  ...ROUTER_LINK.shape,
  switchPort: is.string,
  addresses: is.strings,
  mac: is.string,
  gateways: is.array(is.object<GatewayPriority>({ chassis: is.name, priority: is.required(is.number) })),
  advertise: ROUTE_LIST,
  learn: ROUTE_LIST,
  aggregate: ROUTE_LIST,
  tag: is.defined(is.nullable(requireEntries(is.string))),
  learnTags: ROUTE_LIST,
  routes: is.boolean,
  awaitsRoutes: is.internal,
});

/** The outcome of attaching or detaching a router. */
export interface RouterChangeResult extends ChangeResult {
  readonly zone: string;
  /** The router's name in NB. */
  readonly router: string;
}
