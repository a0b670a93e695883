/**
 * Detects a zone that was renamed while no controller was running. The controller creates an
 * Availability_Zone row for the new name, but the old row still owns the zone's gateways and ports. Gateway
 * and port names must be unique, so the two rows conflict. An administrator must resolve the conflict,
 * because the old row could belong to a different zone. Learned routes are kept until the conflict is
 * resolved.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { Diagnostic, TransitPort, ZoneView } from "#core/model/index";
import { joinKey, memoizePerPass, resolveTransitPort, summarizeNames } from "#core/model/index";
import type { AvailabilityZone } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";
import type { Plan } from "#core/sync/plan/index";
import { getOrCreate } from "#core/util/maps";
import { shellQuote } from "#core/util/printable";
import { suggestArgv } from "#core/util/suggested-commands";

/** Returns the diagnostic for a zone whose NB_Global.name is empty. */
export function describeUnnamedZone({ nb }: ZoneView): Diagnostic {
  const uuid = nb.NB_Global.first()?._uuid ?? "";
  const summary = "NB_Global.name is empty: interconnection is disabled for this zone";
  return {
    reason: UNNAMED_ZONE_REASON,
    text: `${summary}; to enable it, run: ovn-nbctl set NB_Global . name=<NAME>`,
    summary,
    subject: { database: "nb", table: "NB_Global", uuid, name: "" },
  };
}

/** Another Availability_Zone row that owns some of this zone's resources. */
export interface FormerZone {
  readonly row: AvailabilityZone;
  /**
   * The names of the local gateways that are registered under the other Availability_Zone row, in sorted
   * order.
   */
  readonly gateways: readonly string[];
  readonly ports: readonly string[];
}

export const UNNAMED_ZONE_REASON = "no-zone-name";
export const FORMER_ZONE_REASON = "former-zone-owns-rows";

/**
 * Finds the other Availability_Zone rows that own some of this zone's resources, and returns the row that
 * owns the most. Returns null if there is no such row.
 */
export function findFormerZone(view: ZoneView): FormerZone | null {
  if (view.identity.name === "") return null;
  const owned = new Map<Uuid, { gateways: string[]; ports: string[] }>();
  const getEntry = (zone: Uuid) => getOrCreate(owned, zone, () => ({ gateways: [], ports: [] }));
  for (const [zone, names] of view.listOwnGatewaysByZone())
    if (zone !== view.zone) for (const name of names) getEntry(zone).gateways.push(name);
  for (const binding of view.icSb.Port_Binding) {
    if (binding.availability_zone !== view.zone && resolveTransitPort(view, binding) !== undefined)
      getEntry(binding.availability_zone).ports.push(binding.logical_port);
  }
  const count = ([, { gateways, ports }]: [Uuid, { gateways: string[]; ports: string[] }]) =>
    gateways.length + ports.length;
  const [largest] = [...owned].sort((a, b) => count(b) - count(a) || (a[0] < b[0] ? -1 : 1));
  const row = largest === undefined ? undefined : view.icSb.Availability_Zone.get(largest[0]);
  if (largest === undefined || row === undefined) return null;
  return { row, gateways: largest[1].gateways.sort(), ports: largest[1].ports.sort() };
}

/**
 * Returns a local router's transit ports, but only those that are registered under another Availability_Zone
 * row. The router continues to learn routes through these ports.
 */
export const listFormerZonePorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter, transitSwitch: string): readonly TransitPort[] => {
    const bindings = view.icSbIndexes.portByRouterAndSwitch.find(joinKey(router._uuid, transitSwitch));
    const ports = bindings.flatMap((binding) =>
      binding.availability_zone === view.zone ? [] : (resolveTransitPort(view, binding) ?? []),
    );
    // Another zone may have written the binding, so its `router-id` must be checked against NB.
    return ports.filter(({ routerPort }) => router.ports.includes(routerPort._uuid));
  },
);

/** Warns if any of this zone's gateways or ports are registered under another Availability_Zone row. */
export function warnAboutFormerZone(view: ZoneView, plan: Plan): void {
  const former = findFormerZone(view);
  if (former !== null) plan.warn(describeFormerZone(view, former));
}

export function describeFormerZone(view: ZoneView, { row, gateways, ports }: FormerZone): Diagnostic {
  const { name } = view.identity;
  const owned = [...summarizeNames("gateway", gateways), ...summarizeNames("port", ports)].join(" and ");
  const summary =
    `this zone is named ${name}, but Availability_Zone ${row.name} still owns its ${owned}: ` +
    "registration is blocked, and learned routes are kept";
  const { advice, command } = suggestFormerZoneFix(view, row);
  return {
    reason: FORMER_ZONE_REASON,
    text: `${summary}. ${advice}: ${shellQuote(command)}`,
    summary,
    subject: { database: "icSb", table: "Availability_Zone", uuid: row._uuid, name: row.name },
  };
}

/** Returns the suggested fix, which consists of an explanation and a command line. */
export function suggestFormerZoneFix(
  view: ZoneView,
  row: AvailabilityZone,
): { readonly advice: string; readonly command: readonly string[] } {
  const { name } = view.identity;
  const nameOwner = view.icSbIndexes.zoneByName.get(name);
  if (view.zone === null && nameOwner !== undefined)
    return {
      advice:
        `Another zone uses the name ${name} (Availability_Zone ${nameOwner._uuid}). Give this zone a unique name, ` +
        "such as its former name",
      command: ["ovn-nbctl", "set", "NB_Global", ".", `name=${row.name}`],
    };
  // Renaming only the Availability_Zone row would make all of the zone's rows misowned.
  if (view.hasRbac)
    return {
      advice: `If ${row.name} is this zone's former name, adopt its rows`,
      command: suggestArgv("az", "adopt", row.name, name),
    };
  // A zone row cannot be destroyed while other rows refer to it.
  const emptied =
    view.zone !== null && view.zoneOwnsRows(view.zone) ? `delete the IC-SB rows of ${name}, then ` : "";
  const destroy = view.zone === null ? [] : ["destroy", "Availability_Zone", name, "--"];
  return {
    advice: `If ${row.name} is this zone's former name, ${emptied}rename the row`,
    command: ["ovn-ic-sbctl", ...destroy, "set", "Availability_Zone", row.name, `name=${name}`],
  };
}
