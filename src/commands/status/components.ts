// The output of `status` about the liveness of each zone's processes.

import type { FleetStatus, ZoneStatus } from "#core/analysis/status/status";
import type { ActiveController, ComponentLiveness } from "#core/deployment/liveness/liveness";
import type { TerminalPalette } from "../shared/colours.ts";
import { formatTextTable } from "../shared/format/table.ts";

const STATE_TEXTS = { working: "working", "not-working": "NOT WORKING", unknown: "unknown" } as const;

/** Formats a table with a row for each zone's controller, ovn-northd and gateways. */
export function formatComponentTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.flatMap(({ zone, liveness: { activeController, controller, northd, gateways } }) =>
    [
      { name: nameController(activeController), liveness: controller },
      { name: "ovn-northd", liveness: northd },
      ...gateways.map(({ name, liveness }) => ({ name: `gateway ${name}`, liveness })),
    ].map(({ name, liveness }, i) => [
      i === 0 ? zone : "",
      name,
      STATE_TEXTS[liveness.state],
      describe(liveness),
    ]),
  );
  const styles = new Map([
    [STATE_TEXTS.working, palette.healthy],
    [STATE_TEXTS["not-working"], palette.failed],
    [STATE_TEXTS.unknown, palette.warning],
  ]);
  return formatTextTable(["ZONE", "COMPONENT", "STATE", "DETAILS"], rows, palette, styles);
}

/**
 * Returns a sentence that lists the components that could have failed without affecting the verdict, or null if
 * there are none.
 */
export function describeUntested({ zones }: FleetStatus): string | null {
  const all = zones.map(({ liveness }) => liveness);
  const gateways = all.flatMap((zone) => zone.gateways.map(({ liveness }) => liveness));
  const names = [
    ...(all.some(({ controller }) => isPassive(controller)) ? [nameController("ovn")] : []),
    ...(all.some(({ northd }) => isPassive(northd)) ? ["ovn-northd"] : []),
  ];
  const canProbe = names.length > 0 || gateways.some(isPassive);
  if (gateways.some((gateway) => isPassive(gateway) || gateway.state === "unknown")) names.push("gateways");
  if (names.length === 0) return null;
  return `Not tested: ${names.join(", ")}; ${canProbe ? "run ovn-icctl status --probe" : "see ovn-icctl status -v"}.`;
}

function nameController(active: ActiveController): string {
  return active === "ovn" ? "OVN's ovn-ic" : "controller";
}

function isPassive(liveness: ComponentLiveness): boolean {
  return liveness.state === "working" && liveness.evidence === "passive";
}

function describe(liveness: ComponentLiveness): string {
  if (liveness.state === "unknown") return `${liveness.text}; ${liveness.hint}`;
  return isPassive(liveness) ? `${liveness.text} (not tested)` : liveness.text;
}
