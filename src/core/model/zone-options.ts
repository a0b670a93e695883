/** Options by which an administrator decides: where they are, and what they say. */

import type { PrefixList } from "../net/prefix-list.ts";
import type { DecidingRow, RowRef } from "./diagnostic.ts";
import type { ZoneView } from "./zone-view.ts";
import { isTrue } from "./zone-view.ts";

/** A list of prefixes by which routes are dropped, and where it is written. */
export interface PrefixFilter {
  readonly subject: RowRef;
  readonly option: string;
  readonly value: string;
  readonly list: PrefixList;
}

/** An option that decides, with the row that has it. */
export type OptionRef = RowRef & { readonly option: string; readonly value: string };

/** A list of prefixes that is an option of the zone. */
export function getZoneFilter(view: ZoneView, option: string): PrefixFilter {
  return createPrefixFilter(view, nbGlobalRef(view), option, view.options.get(option));
}

/** A list of prefixes that is an option of some row. */
export function createPrefixFilter(
  view: ZoneView,
  subject: RowRef,
  option: string,
  value: string | undefined,
): PrefixFilter {
  return { subject, option, value: value ?? "", list: view.getPrefixList(value) };
}

/**
 * An option of `NB_Global`: what `ic-route-adv` was before `ovn-ic az drain`; empty: it was not set.
 */
export const DRAINED_OPTION = "ovn-ic-drained";

export function isDrained(options: ReadonlyMap<string, string>): boolean {
  return options.has(DRAINED_OPTION);
}

/** The NB_Global option that enables validation beyond OVN's; see GUARDS in ovn-ic(8). */
export const STRICT_OPTION = "ic-strict";

/** Returns whether the zone has `NB_Global.options:ic-strict=true`. */
export function isStrict(view: ZoneView): boolean {
  return isTrue(view.options.get(STRICT_OPTION));
}

/** external_ids of a transit switch: `ovn-ic-address:169.254.100.3/24=az1/lr1`. */
const RESERVATION_KEY_PREFIX = "ovn-ic-address:";

/** The key of a transit switch's `external_ids` that reserves an address. */
export function formatReservationKey(address: string): string {
  return `${RESERVATION_KEY_PREFIX}${address}`;
}

/** Which addresses of a transit switch are reserved, and by whom: `ZONE/ROUTER`, if it was `attach`. */
export function listReservations(
  externalIds: ReadonlyMap<string, string>,
): { address: string; owner: string }[] {
  return [...externalIds].flatMap(([key, owner]) =>
    key.startsWith(RESERVATION_KEY_PREFIX)
      ? [{ address: key.slice(RESERVATION_KEY_PREFIX.length), owner }]
      : [],
  );
}

/** An option of the zone that is a number: null if it isn't there, or is none. */
export function getNumericZoneOption(view: ZoneView, option: string): number | null {
  return parseOptionNumber(view.options.get(option));
}

/** A whole number, as an option's value; null if it is none, or there is no value. */
export function parseOptionNumber(text: string | undefined): number | null {
  return text !== undefined && /^[0-9]{1,9}$/.test(text) ? Number(text) : null;
}

/** An option of the zone that decides about routes: the value that it has counts. */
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
