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
  /** Omits the rows of `ROUTE_TABLES` with other prefixes, exactly as they are stored. Default: no route is omitted. */
  readonly routePrefixes?: readonly string[] | undefined;
  /** Returns a wider need if a state cannot answer the question, and otherwise null. Only for a single read. */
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
