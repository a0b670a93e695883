/** Accessors for the options that configure a zone. */

import type { PrefixList } from "../../net/prefix-list.ts";
import type { ZoneOption } from "../../schema/keys/index.ts";
import { ADVERTISE_OPTION, DRAINED_OPTION, STRICT_OPTION } from "../../schema/keys/index.ts";
import type { NBGlobal } from "../../schema/nb.ts";
import type { DecidingRow, RowRef } from "../diagnostics/diagnostic.ts";
import type { ZoneView } from "./zone-view.ts";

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
export function getZoneFilter(view: ZoneView, option: ZoneOption): PrefixFilter {
  return createPrefixFilter(view, nbGlobalRef(view), option.name, option.getText(view));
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

/** Checks whether advertising was disabled by `ovn-icctl az drain` and is still disabled. */
export function isDrained(zone: Pick<NBGlobal, "options">): boolean {
  return DRAINED_OPTION.has(zone) && !ADVERTISE_OPTION.get(zone);
}

/** Checks whether another client has re-enabled advertising since `ovn-icctl az drain` was run. */
export function isDrainReverted(zone: Pick<NBGlobal, "options"> | undefined): boolean {
  return DRAINED_OPTION.has(zone) && ADVERTISE_OPTION.get(zone);
}

/** Returns whether the zone has `NB_Global.options:ic-strict=true`. */
export function isStrict(view: ZoneView): boolean {
  return STRICT_OPTION.get(view);
}

/** Returns a reference to an NB_Global option, with its current value. */
export function zoneOptionRef(view: ZoneView, option: ZoneOption): DecidingRow {
  const value = option.getText(view);
  return { ...nbGlobalRef(view), option: option.name, ...(value === undefined ? {} : { value }) };
}

export function nbGlobalRef(view: ZoneView): RowRef {
  return {
    database: "nb",
    table: "NB_Global",
    uuid: view.nb.NB_Global.first()?._uuid ?? "",
    name: view.identity.name,
  };
}
