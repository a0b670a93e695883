import type { ListedZone } from "#analysis/status/zones";
import { describePeers, describeUnavailableIc } from "#commands/icctl/format/coverage";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";
import { formatCountedNoun } from "#core/util/counted-noun";
import { describeController } from "#deployment/state/controller-release";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";

const UNKNOWN = "unknown";

/** Formats a summary and a table with one row for each zone. */
export function formatZoneList(
  zones: readonly ListedZone[],
  unavailable: readonly UnavailableDatabase[],
  palette: TerminalPalette,
): string {
  const gap = describeUnavailableIc(unavailable);
  const rows = zones.map((zone) => [
    describeName(zone),
    zone.controller.kind === "unknown" ? UNKNOWN : describeController(zone.controller),
    zone.release ?? UNKNOWN,
    zone.drain,
    describeGateways(zone),
  ]);
  const styles = new Map([UNKNOWN, "drained", "reverted"].map((label) => [label, palette.warning]));
  const head = ["ZONE", "CONTROLLER", "OVN", "DRAIN", "GATEWAYS"];
  const parts = [
    gap === null ? formatSummary(zones) : `Zone list incomplete: ${gap}.`,
    ...(rows.length === 0 ? [] : [formatTextTable(head, rows, palette, styles).trimEnd()]),
    ...describePeers(zones.flatMap(({ name, kind }) => (kind === "peer" ? name : []))),
  ];
  return `${parts.join("\n\n")}\n`;
}

function formatSummary(zones: readonly ListedZone[]): string {
  const drained = zones.filter(({ drain }) => drain === "drained").length;
  const unread = zones.filter(({ kind }) => kind === "unread").length;
  const parts = [
    formatCountedNoun(zones.length, "zone"),
    ...(drained > 0 ? [`${drained} drained`] : []),
    ...(unread > 0 ? [`${unread} unreadable`] : []),
  ];
  return `${parts.join(", ")}.`;
}

function describeName({ name, kind, registered }: ListedZone): string {
  if (kind === "peer") return `${name} (peer)`;
  return registered === false ? `${name} (not registered)` : name;
}

function describeGateways({ kind, gateways }: ListedZone): string {
  if (gateways === null) return UNKNOWN;
  // The SB of a zone that was not read can have gateways that are not registered.
  if (gateways.length === 0) return kind === "loaded" ? "none" : "none in IC-SB";
  const labels = gateways.map(({ name, drain, unusableReason }) => {
    const remarks = [
      ...(drain === "none" || drain === "unknown" ? [] : [drain === "drained" ? drain : `drain: ${drain}`]),
      ...(unusableReason === null ? [] : [unusableReason]),
    ];
    return remarks.length === 0 ? name : `${name} (${remarks.join(", ")})`;
  });
  return labels.join(", ");
}
