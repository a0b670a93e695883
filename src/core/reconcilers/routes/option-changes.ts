/**
 * Which routes a change of the zone's options concerns. northd and others write their own there, which
 * concern none; a list of denied prefixes concerns those within its entries, any other option of ours all.
 */
import type { RowChange } from "#core/model/index";
import { isOptionChanged, symmetricDifference } from "#core/model/index";
import { parseRoutePrefix } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import type { WorkKeys } from "#core/reconcile/index";
import { ALL_KEYS } from "#core/reconcile/index";
import type { NBGlobal } from "#core/schema/nb";
import { DENY_LEARN_OPTION, getDenyListOptionName } from "./route-filters.ts";

type ZoneOptions = NBGlobal["options"];

const IC_OPTION_PATTERN = /^ic-/;
const DENY_LIST_OPTIONS = new Set(["ic-route-denylist", "ic-route-blacklist", DENY_LEARN_OPTION]);

/**
 * The units that a change of the options concerns.
 *
 * @param getKeys gives the units of those routes for whose `ip_prefix` the function that it gets is true
 */
export function keysForChangedOptions(
  change: RowChange<NBGlobal>,
  getKeys: (isAffected: (prefix: string) => boolean) => WorkKeys,
): WorkKeys {
  const { old, new: now } = change;
  if (old === null || now === null) return ALL_KEYS;
  const names = new Set([...old.options.keys(), ...now.options.keys()]);
  const changed = [...names].filter((name) => IC_OPTION_PATTERN.test(name) && isOptionChanged(change, name));
  if (changed.length === 0) return [];
  if (!changed.every((name) => DENY_LIST_OPTIONS.has(name))) return ALL_KEYS;
  const entries = parsePrefixList(diffDenyListEntries(old.options, now.options).join());
  // Whoever is planned says that an entry is none.
  if (entries.invalid.length > 0) return ALL_KEYS;
  return getKeys((text) => {
    const prefix = parseRoutePrefix(text);
    return prefix !== null && prefixListMatches(entries, prefix);
  });
}

/** Entries that a list had before and hasn't now, or the other way round. */
function diffDenyListEntries(old: ZoneOptions, now: ZoneOptions): string[] {
  const entries = (options: ZoneOptions, name: string) => (options.get(name) ?? "").split(",").sort();
  const [before, after] = [
    entries(old, getDenyListOptionName(old)),
    entries(now, getDenyListOptionName(now)),
  ];
  return [
    // Under its other name it is another list: what is said of a route names the option.
    ...(getDenyListOptionName(old) === getDenyListOptionName(now)
      ? symmetricDifference<string>(before, after)
      : [...before, ...after]),
    ...symmetricDifference<string>(entries(old, DENY_LEARN_OPTION), entries(now, DENY_LEARN_OPTION)),
  ];
}
