/**
 * Finds the routes that are affected when NB_Global.options changes. Changing a deny list affects the routes
 * that match the added or removed entries. Changing any other `ic-` option affects all routes. The remaining
 * options affect no routes.
 */
import type { RowChange } from "#core/model/index";
import { symmetricDifference } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import type { ZoneOption } from "#core/schema/keys/index";
import { BLACKLIST_OPTION, DENY_LEARN_OPTION, DENYLIST_OPTION } from "#core/schema/keys/index";
import type { NBGlobal } from "#core/schema/nb";
import type { WorkKeys } from "#core/sync/plan/index";
import { ALL_KEYS } from "#core/sync/plan/index";
import { getDenyListOption } from "./route-filters.ts";

const IC_OPTION_PATTERN = /^ic-/;
const DENY_LIST_OPTIONS = new Set([DENYLIST_OPTION.name, BLACKLIST_OPTION.name, DENY_LEARN_OPTION.name]);

/**
 * Returns the work keys that are affected when the options change.
 *
 * @param getKeys returns the work keys of the routes whose `ip_prefix` satisfies `isAffected`
 */
export function keysForChangedOptions(
  change: RowChange<NBGlobal>,
  getKeys: (isAffected: (prefix: string) => boolean) => WorkKeys,
): WorkKeys {
  const { old, new: now } = change;
  if (old === null || now === null) return ALL_KEYS;
  const names = new Set([...old.options.keys(), ...now.options.keys()]);
  const changed = [...names].filter(
    (name) => IC_OPTION_PATTERN.test(name) && old.options.get(name) !== now.options.get(name),
  );
  if (changed.length === 0) return [];
  if (!changed.every((name) => DENY_LIST_OPTIONS.has(name))) return ALL_KEYS;
  const entries = parsePrefixList(diffDenyListEntries(old, now).join());
  // Requeue all routes if a deny list entry is invalid, because the warning about the entry is reported only
  // while a route is being planned.
  if (entries.invalid.length > 0) return ALL_KEYS;
  return getKeys((text) => {
    // A deny list can enable strict parsing, which affects every prefix that is not strictly valid.
    const prefix = parsePrefix(text);
    return prefix === null || prefixListMatches(entries, prefix);
  });
}

function diffDenyListEntries(old: NBGlobal, now: NBGlobal): string[] {
  const entries = (row: NBGlobal, option: ZoneOption) => (option.getText(row) ?? "").split(",").sort();
  const [before, after] = [entries(old, getDenyListOption(old)), entries(now, getDenyListOption(now))];
  return [
    // The deny list option has an old and a new name. If the list moved from one name to the other, treat
    // every entry as changed, because diagnostics include the option's name.
    ...(getDenyListOption(old) === getDenyListOption(now)
      ? symmetricDifference<string>(before, after)
      : [...before, ...after]),
    ...symmetricDifference<string>(entries(old, DENY_LEARN_OPTION), entries(now, DENY_LEARN_OPTION)),
  ];
}
