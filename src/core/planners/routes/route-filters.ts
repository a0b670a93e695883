/**
 * The rules by which a route is dropped, on its way out and on its way in, and their machine-readable
 * reasons.
 */
import type { FilterList, Reason, TransitPort, View } from "../../model/index.ts";
import {
  fact,
  filterList,
  isStrict,
  isTrue,
  routerPortSubject,
  routerSubject,
  zoneFilter,
  zoneOption,
} from "../../model/index.ts";
import { prefixListMatches } from "../../net/filters.ts";
import type { Prefix } from "../../net/prefix.ts";
import { isDefaultRoute, isLinkLocal, isLoopback, isMulticast } from "../../net/prefix.ts";
import type { Drop, Warns } from "../drops.ts";
import { warnOfInvalid } from "../drops.ts";
import type { Rule } from "../rules.ts";

type Direction = "adv" | "learn";

/** The zone's list for what it learns alone. */
export const DENY_LEARN = "ic-route-deny-learn";

/** A prefix that is on its way out or in by a port. */
export interface Passage {
  readonly view: View;
  readonly plan: Warns;
  readonly port: TransitPort;
  /** null if it can't be read: another rule says so. */
  readonly prefix: Prefix | null;
}

/** The rules about a prefix alone, in their order: nearly the same in both directions. */
export function prefixRules(direction: Direction): readonly Rule<Passage>[] {
  const option = `ic-route-${direction}-default`;
  const denials = (passage: Passage) => denialsOf(passage, direction);
  return [
    {
      name: "default-route",
      drop: ({ view, prefix }) =>
        prefix !== null && isDefaultRoute(prefix) && !isTrue(view.options.get(option))
          ? { reason: "default-route-not-allowed", decidedBy: zoneOption(view, option) }
          : null,
    },
    dropWhen("link-local-prefix", isLinkLocal),
    // Strict mode validates input from other zones only.
    ...(direction === "learn"
      ? [dropWhenStrict("loopback-prefix", isLoopback), dropWhenStrict("multicast-prefix", isMulticast)]
      : []),
    { name: "deny-list", drop: (passage) => denials(passage)[0] ?? null, drops: denials },
    { name: "allow-list", drop: (passage) => dropByAllowList(passage, direction) },
  ];
}

function dropWhen(reason: Reason, holds: (prefix: Prefix) => boolean): Rule<Passage> {
  return { name: reason, drop: ({ prefix }) => (prefix !== null && holds(prefix) ? { reason } : null) };
}

function dropWhenStrict(reason: Reason, holds: (prefix: Prefix) => boolean): Rule<Passage> {
  const { name, drop } = dropWhen(reason, holds);
  return { name, drop: (passage) => (isStrict(passage.view) ? drop(passage) : null) };
}

const NONE: readonly Drop[] = [];

/** What each list says that denies a prefix. */
function denialsOf({ view, plan, port, prefix }: Passage, direction: Direction): readonly Drop[] {
  const { deny, allow } = filtersOf(view, port, direction);
  if (prefix === null || deny.length + allow.length === 0) return NONE;
  for (const list of [...deny, ...allow]) warnOfInvalid(plan, list);
  return deny
    .filter(({ list }) => prefixListMatches(list, prefix))
    .map((denying) => ({ reason: "deny-list", decidedBy: decision(denying) }));
}

function dropByAllowList({ view, port, prefix }: Passage, direction: Direction): Drop | null {
  const { allow } = filtersOf(view, port, direction);
  const [first] = allow;
  if (prefix === null || first === undefined) return null;
  if (allow.some(({ list }) => prefixListMatches(list, prefix))) return null;
  return { reason: "allow-list", decidedBy: decision(first) };
}

/** The lists that decide about all routes of a port in one direction; only those that there are. */
interface PortFilters {
  readonly deny: readonly FilterList[];
  readonly allow: readonly FilterList[];
}

const filtersOf = fact((view: View, port: TransitPort, direction: Direction): PortFilters => {
  const own = (key: string): FilterList[] => [
    filterList(view, routerPortSubject(port.routerPort), key, port.routerPort.options.get(key)),
    filterList(view, routerSubject(port.router), key, port.router.options.get(key)),
  ];
  return {
    deny: [...own(`ic-route-deny-${direction}`), ...zoneDenyLists(view, direction)].filter(
      ({ list }) => list.exists,
    ),
    allow: own(`ic-route-filter-${direction}`).filter(({ list }) => list.exists),
  };
});

/**
 * The list for one direction only is ours. Of it there is one for what is learned: what is advertised is the
 * zone's own.
 */
function zoneDenyLists(view: View, direction: Direction): FilterList[] {
  if (direction === "adv") return [globalDenyList(view)];
  return [globalDenyList(view), zoneFilter(view, DENY_LEARN)];
}

function globalDenyList(view: View): FilterList {
  return zoneFilter(view, denylistIn(view.options));
}

/** The option of the zone that holds its list for both directions: that before 24.09 had another name. */
export function denylistIn(options: ReadonlyMap<string, string>): string {
  const current = options.get("ic-route-denylist");
  return current === undefined || current === "" ? "ic-route-blacklist" : "ic-route-denylist";
}

function decision({ subject, option, value }: FilterList) {
  return { ...subject, option, value };
}
