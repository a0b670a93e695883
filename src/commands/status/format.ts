import type { FleetStatus, StageState, ZoneStatus } from "#core/status/status";
import { findDecisiveStage } from "#core/status/status";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { TerminalPalette, TextStyle } from "../shared/colours.ts";
import { formatTextTable } from "../shared/format/table.ts";

interface FormatOptions {
  readonly verbose: boolean;
  /** False if the data comes from a file. */
  readonly live: boolean;
}

/** Formats the verdict, a table of zones and the suggested next commands. */
export function formatStatus(
  status: FleetStatus,
  { verbose, live }: FormatOptions,
  palette: TerminalPalette,
): string {
  const parts = [`${palette.wrap(formatHeadline(status, palette))}\n`];
  if (status.zones.length > 0)
    parts.push((verbose ? formatDetailTable : formatOverviewTable)(status.zones, palette));
  if (status.unreachable.length === 0) parts.push(`${palette.wrap(formatIcSummary(status, verbose))}\n`);
  const next = suggestCommands(status, live, palette);
  if (next.length > 0) parts.push(`${next.map((line) => palette.heading(line)).join("\n")}\n`);
  return parts.join("\n");
}

function formatHeadline({ zones, unreachable }: FleetStatus, palette: TerminalPalette): string {
  const count = (state: StageState) => zones.filter((zone) => zone.state === state).length;
  const describe = (matching: number) =>
    zones.length === 1 ? `Zone ${toPrintable(zones[0]?.zone ?? "")}` : `${matching} of ${zones.length} zones`;
  const [failed, unknown, off] = [count("failed"), count("unknown"), count("off")];
  if (failed > 0) return palette.failed(`${describe(failed)} ${failed === 1 ? "is" : "are"} unhealthy.`);
  // If an IC database is unreachable, do not report any zone as healthy, because zones cannot exchange data
  // without the IC databases.
  if (unreachable.length > 0)
    return palette.warning(
      `Status unknown: cannot read ${unreachable.length === 1 ? "one of " : ""}the IC databases.`,
    );
  if (zones.length === 0) return palette.warning("No availability zone has registered yet.");
  if (unknown > 0)
    return palette.warning(`No failures found. ${describe(unknown)} could not be fully checked.`);
  if (off > 0)
    return palette.warning(
      `No failures found. ${describe(off)} ${off === 1 ? "has" : "have"} a disabled stage.`,
    );
  return palette.healthy(
    zones.length === 1 ? `${describe(1)} is healthy.` : `All ${zones.length} zones are healthy.`,
  );
}

const STATE_LABELS: Readonly<Record<StageState, string>> = {
  ok: "ok",
  failed: "FAILED",
  off: "off",
  unknown: "?",
};

function getStateStyles({ healthy, failed, warning }: TerminalPalette): Map<string, TextStyle> {
  return new Map([
    [STATE_LABELS.ok, healthy],
    [STATE_LABELS.failed, failed],
    [STATE_LABELS.off, warning],
    [STATE_LABELS.unknown, warning],
  ]);
}

function formatOverviewTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.map((zone) => {
    const step = findDecisiveStage(zone.steps);
    const text = step === undefined ? summarizeZone(zone) : `${step.stage}: ${step.text}`;
    return [zone.zone, STATE_LABELS[zone.state], text];
  });
  return formatTextTable(["ZONE", "STATE", "DETAILS"], rows, palette, getStateStyles(palette));
}

/** Summarizes a healthy zone in one line. */
function summarizeZone({ steps }: ZoneStatus): string {
  const summarySteps = steps.filter(({ stage }) =>
    ["gateways", "ports", "advertised-routes", "learned-routes"].includes(stage),
  );
  return summarySteps.map(({ text }) => text).join(", ");
}

function formatDetailTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ stage, state, text }, i) => [i === 0 ? zone : "", stage, STATE_LABELS[state], text]),
  );
  return formatTextTable(["ZONE", "STAGE", "STATE", "DETAILS"], rows, palette, getStateStyles(palette));
}

function formatIcSummary({ ic }: FleetStatus, verbose: boolean): string {
  const { transitSwitches, transitRouters, routes } = ic;
  const counts = [
    formatCountedNoun(transitSwitches, "transit switch", "transit switches"),
    formatCountedNoun(transitRouters, "transit router"),
    ...(routes === null ? [] : [formatCountedNoun(routes, "route")]),
  ];
  const lines = [`${counts.join(", ")}.`];
  if (ic.nbIcCfg === null) {
    lines.push("Controller liveness was not checked (requires OVN 24.03 or later).");
    if (verbose) lines.push("To check a controller, run this in its zone: ovn-appctl -t ovn-ic status");
  }
  return lines.join("\n");
}

function suggestCommands(
  { zones, ic, unreachable }: FleetStatus,
  live: boolean,
  palette: TerminalPalette,
): string[] {
  if (unreachable.length > 0) {
    if (!live) return [];
    // If both IC databases are unreachable and their addresses are local Unix sockets, the user has probably
    // not configured the addresses.
    const usesDefaultRemotes = unreachable.every(
      ({ remote }) => remote === null || remote.startsWith("unix:"),
    );
    if (!usesDefaultRemotes || unreachable.length < 2)
      return ["Next: check that the database servers are running, then retry"];
    return [
      palette.wrap(
        "Next: set OVN_IC_NB_DB and OVN_IC_SB_DB (or --ic-nb-db and --ic-sb-db), or start the IC databases on this host:",
      ),
      "  /usr/share/ovn/scripts/ovn-ctl start_ic_ovsdb",
    ];
  }
  if (zones.length === 0)
    return [
      "Next: set the zone's name and run its controller:",
      "  ovn-nbctl set NB_Global . name=az1",
      "  ovn-icctl sync",
    ];
  const fixes = zones.flatMap((zone) => {
    const fix = findDecisiveStage(zone.steps)?.fix;
    return fix === undefined ? [] : [`Next, in ${toPrintable(zone.zone)}: ${shellQuote(fix)}`];
  });
  if (fixes.length > 0) return fixes;
  // Suggest adding a transit switch only if no zone has ports. If there are ports but no transit switches,
  // the command is connected to the wrong IC-NB.
  const hasPorts = zones.some(({ steps }) =>
    steps.some(({ stage, state }) => stage === "ports" && state === "ok"),
  );
  if (ic.transitSwitches + ic.transitRouters === 0 && !hasPorts) return ["Next: ovn-ic-nbctl ts-add ts1"];
  return zones.some(({ state }) => state === "failed") ? ["Next: ovn-icctl doctor"] : [];
}
