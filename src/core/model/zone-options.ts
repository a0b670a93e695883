/** Accessors for the options that configure a zone. */

import type { PrefixList } from "../net/prefix-list.ts";
import type { DecidingRow, RowRef } from "./diagnostic.ts";
import type { ZoneView } from "./zone-view.ts";
import { isTrue } from "./zone-view.ts";

/** A prefix list, with the row and option that define it. */
export interface PrefixFilter {
  readonly subject: RowRef;
  readonly option: string;
  readonly value: string;
  readonly list: PrefixList;
}

/** An option, together with the row in which it is set. */
export type OptionRef = RowRef & { readonly option: string; readonly value: string };

/** Returns the prefix filter in an NB_Global option. */
export function getZoneFilter(view: ZoneView, option: string): PrefixFilter {
  return createPrefixFilter(view, nbGlobalRef(view), option, view.options.get(option));
}

/** Creates a prefix filter from an option of any row. */
export function createPrefixFilter(
  view: ZoneView,
  subject: RowRef,
  option: string,
  value: string | undefined,
): PrefixFilter {
  return { subject, option, value: value ?? "", list: view.getPrefixList(value) };
}

/**
 * The NB_Global option in which `ovn-icctl az drain` saves the previous value of `ic-route-adv`. The saved
 * value is empty if `ic-route-adv` was not set.
 */
export const DRAINED_OPTION = "ovn-ic-drained";

/** Checks whether advertising was disabled by `ovn-icctl az drain` and is still disabled. */
export function isDrained(options: ReadonlyMap<string, string>): boolean {
  return options.has(DRAINED_OPTION) && !isTrue(options.get("ic-route-adv"));
}

/** Checks whether another client has re-enabled advertising since `ovn-icctl az drain` was run. */
export function isDrainReverted(options: ReadonlyMap<string, string>): boolean {
  return options.has(DRAINED_OPTION) && !isDrained(options);
}

/**
 * The NB_Global option that makes validation stricter than in OVN's ovn-ic. See the GUARDS section of
 * ovn-ic(8).
 */
export const STRICT_OPTION = "ic-strict";

/** Returns whether the zone has `NB_Global.options:ic-strict=true`. */
export function isStrict(view: ZoneView): boolean {
  return isTrue(view.options.get(STRICT_OPTION));
}

/**
 * The option of NB_Global, a router or a transit port that restricts route exchange to the routes and ports that
 * can forward traffic. See the USABLE ROUTES section of ovn-ic(8).
 */
export const USABLE_ONLY_OPTION = "ic-route-usable-only";

/** Returns a numeric NB_Global option, or null if it is unset or invalid. */
export function getNumericZoneOption(view: ZoneView, option: string): number | null {
  return parseOptionNumber(view.options.get(option));
}

/** Parses a non-negative integer of up to nine digits. Returns null if the text is missing or invalid. */
export function parseOptionNumber(text: string | undefined): number | null {
  return text !== undefined && /^[0-9]{1,9}$/.test(text) ? Number(text) : null;
}

/** Returns a reference to an NB_Global option, with its current value. */
export function zoneOptionRef(view: ZoneView, option: string): DecidingRow {
  const value = view.options.get(option);
  return { ...nbGlobalRef(view), option, ...(value === undefined ? {} : { value }) };
}

export function nbGlobalRef(view: ZoneView): RowRef {
  return {
    database: "nb",
    table: "NB_Global",
    uuid: view.nb.NB_Global.first()?._uuid ?? "",
    name: view.identity.name,
  };
}
