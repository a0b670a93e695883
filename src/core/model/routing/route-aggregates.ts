/** Route aggregation, an extension to OVN. See ROUTE AGGREGATION in ovn-ic(8). */
import type { Prefix } from "../../net/prefix.ts";
import { clearHostBits, formatPrefix, isDefaultRoute, isSameAddress, parsePrefix } from "../../net/prefix.ts";
import { findContainingPrefix, findOutermostPrefixes } from "../../net/prefix-list.ts";
import { AGGREGATE_KEY, AGGREGATE_OPTION } from "../../schema/keys/index.ts";
import type { DecidingRow } from "../diagnostics/diagnostic.ts";
import { routerPortRef, routerRef } from "../diagnostics/diagnostic.ts";
import { memoizeByIdentity } from "../tables/memoize.ts";
import type { TransitPort } from "../transit/transit-ports.ts";

/** Checks whether an IC-SB route is an aggregate, or an NB static route is the discard route of one. */
export function isAggregateRoute(route: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return AGGREGATE_KEY.has(route);
}

/** An entry of `ic-route-aggregate` that is ignored. */
export interface InvalidAggregate {
  readonly entry: string;
  /** Why the entry is invalid, such as "host bits are set; did you mean 10.0.0.0/16?". */
  readonly problem: string;
  /** The entry with its host bits cleared, if the entry is invalid because host bits are set. */
  readonly suggestion?: string;
}

/** Parses a value of `ic-route-aggregate`. Ignores empty entries and any white space around an entry. */
export function parseAggregates(value: string): { prefixes: Prefix[]; invalid: InvalidAggregate[] } {
  const prefixes: Prefix[] = [];
  const invalid: InvalidAggregate[] = [];
  for (const entry of value.split(",").map((part) => part.trim())) {
    if (entry === "") continue;
    const prefix = entry.includes("/") ? parsePrefix(entry) : null;
    if (prefix === null) invalid.push({ entry, problem: describeSyntaxError(entry) });
    else if (isDefaultRoute(prefix))
      invalid.push({ entry, problem: "a default route cannot be an aggregate" });
    else if (isSameAddress(prefix, clearHostBits(prefix))) prefixes.push(prefix);
    else {
      // The prefix length may be the actual mistake. In that case, clearing the host bits could cause traffic
      // to other networks to be discarded.
      const suggestion = formatPrefix(clearHostBits(prefix));
      invalid.push({ entry, problem: `host bits are set; did you mean ${suggestion}?`, suggestion });
    }
  }
  return { prefixes, invalid };
}

function describeSyntaxError(entry: string): string {
  const [, address = "", length] = /^([^/]+)\/(\d+)$/.exec(entry) ?? [];
  const maxLength = parsePrefix(address)?.length;
  return maxLength !== undefined && Number(length) > maxLength
    ? `the prefix length must be at most ${maxLength}`
    : "expected a CIDR, e.g. 10.0.0.0/16";
}

/** An aggregate that is in effect on a transit port. */
export interface Aggregate extends Prefix {
  /** The prefix in canonical form. */
  readonly text: string;
  /**
   * The row and option that list the aggregate. If both the port and the router list the aggregate, the
   * port's row is used.
   */
  readonly decidedBy: DecidingRow;
}

/** The combined `ic-route-aggregate` options of a transit port and its router. */
export interface PortAggregates {
  /** The aggregates that no other aggregate contains, sorted by address. */
  readonly aggregates: readonly Aggregate[];
  readonly invalid: readonly (InvalidAggregate & { readonly decidedBy: DecidingRow })[];
}

/** The rows that have the route options of a transit port. */
export type RouterAndPort = Pick<TransitPort, "router" | "routerPort">;

const NO_AGGREGATES: PortAggregates = { aggregates: [], invalid: [] };

/** Returns the aggregates that are configured for a transit port, whether or not they have contributors. */
export function getPortAggregates(port: RouterAndPort): PortAggregates {
  const isSet = AGGREGATE_OPTION.has(port.router) || AGGREGATE_OPTION.has(port.routerPort);
  return isSet ? combineOptions(port) : NO_AGGREGATES;
}

/** Returns the port's aggregate that equals or contains a prefix. */
export function findCoveringAggregate(port: RouterAndPort, prefix: Prefix): Aggregate | undefined {
  return findContainingPrefix(getPortAggregates(port).aggregates, prefix);
}

const parseOption = memoizeByIdentity((options: ReadonlyMap<string, string>) => {
  const value = AGGREGATE_OPTION.get({ options }) ?? "";
  const { prefixes, invalid } = parseAggregates(value);
  return { value, prefixes, invalid, texts: new Set(prefixes.map(formatPrefix)) };
});

const combineOptions = memoizeByIdentity(({ router, routerPort }: RouterAndPort): PortAggregates => {
  const [ofPort, ofRouter] = [parseOption(routerPort.options), parseOption(router.options)];
  const portOption = { ...routerPortRef(routerPort), option: AGGREGATE_OPTION.name, value: ofPort.value };
  const routerOption = { ...routerRef(router), option: AGGREGATE_OPTION.name, value: ofRouter.value };
  return {
    aggregates: findOutermostPrefixes([...ofPort.prefixes, ...ofRouter.prefixes]).map((prefix) => {
      const text = formatPrefix(prefix);
      return { ...prefix, text, decidedBy: ofPort.texts.has(text) ? portOption : routerOption };
    }),
    invalid: [
      ...ofPort.invalid.map((entry) => ({ ...entry, decidedBy: portOption })),
      ...ofRouter.invalid.map((entry) => ({ ...entry, decidedBy: routerOption })),
    ],
  };
});
