import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentState } from "../state/deployment-state.ts";

/** The rows that a caller needs. They depend neither on the size of the deployment nor on the source. */
export interface Need {
  /** The routing domains, or null for all rows. */
  readonly domains: DomainSelector | null;
  /**
   * Whether to add the interconnection instead of failing, if a name in `domains` is unknown or the domains cannot be
   * evaluated on their own. Default: false.
   */
  readonly fallsBack?: boolean;
  /**
   * Reads only the routes in `ROUTE_TABLES` whose `ip_prefix` is exactly one of these strings. Default: all
   * routes.
   */
  readonly routePrefixes?: readonly string[] | undefined;
  /**
   * Called with the state that was read. Returns a wider need if the caller requires more rows, and otherwise
   * null. Only `readDeployment` calls it; `LiveDeployment` does not.
   */
  readonly widen?: (deployment: DeploymentState) => Need | null;
}

/** The tables whose size is proportional to the number of routes in all zones. */
export const ROUTE_TABLES: Readonly<Record<string, string>> = {
  icSb: "Route",
  nb: "Logical_Router_Static_Route",
};

export const EVERYTHING: Need = { domains: null };

/** Returns the need for every domain that is or looks interconnected, and for the domains of `others`. */
export function needInterconnection(others: DomainSelector | null = null): Need {
  return { domains: { ...others, isInterconnection: true } };
}
