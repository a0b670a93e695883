// Text output of `ovn-ic status`.

import type { FleetStatus, StageState, ZoneStatus } from "#core/status/status";
import { findDecisiveStage } from "#core/status/status";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colours.ts";
import { formatTextTable } from "../shared/format/table.ts";

interface FormatOptions {
  readonly verbose: boolean;
  /** Not from a file. */
  readonly live: boolean;
}

/** Formats the verdict, a table of zones and the suggested next commands. */
export function formatStatus(
  status: FleetStatus,
  { verbose, live }: FormatOptions,
  palette: TerminalPalette,
): string {
  const parts = [`${formatHeadline(status)}\n`];
  if (status.zones.length > 0)
    parts.push(verbose ? formatDetailTable(status.zones) : formatOverviewTable(status.zones));
  parts.push(`${formatIcSummary(status)}\n`);
  const next = suggestCommands(status, live);
  if (next.length > 0) parts.push(`${next.map((line) => palette.heading(line)).join("\n")}\n`);
  return parts.join("\n");
}

function formatHeadline({ zones, unreachable }: FleetStatus): string {
  const failed = zones.filter(({ state }) => state === "failed").length;
  // Without one of these nothing is exchanged any more, and no zone is known to be in order.
  if (unreachable.length > 0 && failed === 0)
    return `It can't be told: ${unreachable.length === 1 ? "a global database" : "the global databases"} could not be read.`;
  if (zones.length === 0) return "No availability zone has registered yet.";
  const unclear = zones.filter(({ state }) => state === "unknown").length;
  if (failed > 0)
    return zones.length === 1
      ? `Zone ${toPrintable(zones[0]?.zone ?? "")} is not in order.`
      : `${failed} of ${formatCountedNoun(zones.length, "zone")} ${failed === 1 ? "is" : "are"} not in order.`;
  if (unclear > 0)
    return `${formatCountedNoun(zones.length, "zone")}, no step failed; of ${unclear} not all could be told.`;
  const off = zones.filter(({ state }) => state === "off").length;
  if (off > 0)
    return `${formatCountedNoun(zones.length, "zone")}, nothing broken; ${off} with something switched off.`;
  // There is more that can be wrong than these steps show.
  return `${formatCountedNoun(zones.length, "zone")}, all steps done.`;
}

const STATE_LABELS: Readonly<Record<StageState, string>> = {
  ok: "ok",
  failed: "FAILED",
  off: "off",
  unknown: "?",
};

function formatOverviewTable(zones: readonly ZoneStatus[]): string {
  const rows = zones.map((zone) => {
    const step = findDecisiveStage(zone.steps);
    const text = step === undefined ? summarizeZone(zone) : `${step.stage}: ${step.text}`;
    return [zone.zone, STATE_LABELS[zone.state], text];
  });
  return formatTextTable(["ZONE", "STATE", ""], rows, process.stdout);
}

/** What of a zone in order is worth a line. */
function summarizeZone({ steps }: ZoneStatus): string {
  const summarySteps = steps.filter(({ stage }) =>
    ["gateways", "ports", "advertised-routes", "learned-routes"].includes(stage),
  );
  return summarySteps.map(({ text }) => text).join(", ");
}

function formatDetailTable(zones: readonly ZoneStatus[]): string {
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ stage, state, text }, i) => [i === 0 ? zone : "", stage, STATE_LABELS[state], text]),
  );
  return formatTextTable(["ZONE", "STEP", "STATE", ""], rows, process.stdout);
}

function formatIcSummary({ ic, unreachable }: FleetStatus): string {
  if (unreachable.length > 0) return "Not all of the global databases could be read.";
  const { transitSwitches, transitRouters, routes } = ic;
  const counts = [
    formatCountedNoun(transitSwitches, "transit switch", "transit switches"),
    formatCountedNoun(transitRouters, "transit router"),
    ...(routes === null ? [] : [formatCountedNoun(routes, "route")]),
  ];
  const missing =
    ic.nbIcCfg === null
      ? "\nWhether controllers run can't be told: databases of OVN before 24.03 don't show it. Ask each, in its zone:\n`ovn-appctl -t ovn-ic status`."
      : "";
  return `${counts.join(", ")}.${missing}`;
}

/** What to type next. */
function suggestCommands({ zones, ic, unreachable }: FleetStatus, live: boolean): string[] {
  if (unreachable.length > 0) {
    if (!live) return [];
    // If both local sockets are unreachable, the remotes are probably not configured.
    const usesDefaultRemotes = unreachable.every(
      ({ remote }) => remote === null || remote.startsWith("unix:"),
    );
    if (!usesDefaultRemotes || unreachable.length < 2)
      return ["Next: see whether the servers run that could not be read, and ask again"];
    return [
      "Next: say where they are (OVN_IC_NB_DB and OVN_IC_SB_DB, or --ic-nb-db and --ic-sb-db), or start them here:",
      "/usr/share/ovn/scripts/ovn-ctl start_ic_ovsdb",
    ];
  }
  if (zones.length === 0)
    return [
      "Next: name a zone (ovn-nbctl set NB_Global . name=az1), and run its controller (ovn-ic sync, or ovn-ic).",
    ];
  const fixes = zones.flatMap((zone) => {
    const fix = findDecisiveStage(zone.steps)?.fix;
    return fix === undefined ? [] : [`Next, in ${toPrintable(zone.zone)}: ${shellQuote(fix)}`];
  });
  if (fixes.length > 0) return fixes;
  // Where there are ports on some, a database without any is not the one that they come from.
  const hasPorts = zones.some(({ steps }) =>
    steps.some(({ stage, state }) => stage === "ports" && state === "ok"),
  );
  if (ic.transitSwitches + ic.transitRouters === 0 && !hasPorts) return ["Next: ovn-ic-nbctl ts-add ts1"];
  const isFailed = zones.some(({ state }) => state === "failed");
  return [isFailed ? "Next: ovn-ic doctor" : "If packets don't arrive all the same: ovn-ic doctor"];
}
