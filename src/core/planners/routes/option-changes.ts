/**
 * Which routes a change of the zone's options concerns. northd and others write their own there, which
 * concern none; a list of denied prefixes concerns those within its entries, any other option of ours all.
 */
import type { RowChange } from "../../model/index.ts";
import { changedElements, optionChanged } from "../../model/index.ts";
import { parsePrefixList, prefixListMatches } from "../../net/filters.ts";
import { parseRoutePrefix } from "../../net/prefix.ts";
import type { Fed } from "../../planning/index.ts";
import { ALL } from "../../planning/index.ts";
import type { NBGlobal } from "../../schema/nb.ts";
import { DENY_LEARN, denylistIn } from "./route-filters.ts";

type Options = NBGlobal["options"];

const OURS = /^ic-/;
const DENY_LISTS = new Set(["ic-route-denylist", "ic-route-blacklist", DENY_LEARN]);

/**
 * The units that a change of the options concerns.
 *
 * @param unitsOf gives the units of those routes for whose `ip_prefix` the function that it gets is true
 */
export function unitsOfOptions(
  change: RowChange<NBGlobal>,
  unitsOf: (concerns: (prefix: string) => boolean) => Fed,
): Fed {
  const { old, new: now } = change;
  if (old === null || now === null) return ALL;
  const names = new Set([...old.options.keys(), ...now.options.keys()]);
  const changed = [...names].filter((name) => OURS.test(name) && optionChanged(change, name));
  if (changed.length === 0) return [];
  if (!changed.every((name) => DENY_LISTS.has(name))) return ALL;
  const entries = parsePrefixList(entriesInOne(old.options, now.options).join());
  // Whoever is planned says that an entry is none.
  if (entries.invalid.length > 0) return ALL;
  return unitsOf((text) => {
    const prefix = parseRoutePrefix(text);
    return prefix !== null && prefixListMatches(entries, prefix);
  });
}

/** Entries that a list had before and hasn't now, or the other way round. */
function entriesInOne(old: Options, now: Options): string[] {
  const entries = (options: Options, name: string) => (options.get(name) ?? "").split(",").sort();
  const [before, after] = [entries(old, denylistIn(old)), entries(now, denylistIn(now))];
  return [
    // Under its other name it is another list: what is said of a route names the option.
    ...(denylistIn(old) === denylistIn(now) ? changedElements<string>(before, after) : [...before, ...after]),
    ...changedElements<string>(entries(old, DENY_LEARN), entries(now, DENY_LEARN)),
  ];
}
