import type { GatewayList, ListedGateway, ListedTransitPort } from "#analysis/status/gateways";
import { describePeers, describeUnavailableIc } from "#commands/icctl/format/coverage";
import { DRAIN_STATE_TEXTS } from "#commands/icctl/format/gateways";
import { formatTruncatedNames } from "#commands/icctl/format/route-explanation";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import { describeSelection, formatFollowUp } from "#commands/icctl/format/selection";
import type { TerminalPalette } from "#commands/shared/colors";
import { shortenList } from "#commands/shared/format/shorten";
import { wrapText } from "#commands/shared/format/wrap";
import { isPresumedWorking } from "#core/connection/component-liveness";
import { formatAllOf, formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";

/** The width of the labels in a gateway's section of the output, including the indentation and the gap. */
const LABEL_COLUMNS = 11;
/** The maximum width of the output. The limit also applies to output that is written to a file or pipe. */
const MAX_COLUMNS = 80;
/**
 * The maximum number of transit ports to list under their gateways. With more ports, only counts are shown.
 */
const MAX_LISTED_PORTS = 15;
/** The number of lines for the ports that have a problem, if the ports are counted. */
const MAX_PROBLEM_LINES = 8;

/**
 * Formats the verdict, a paragraph for each gateway, and the ports that have no active gateway. A table is not
 * used, because many platforms name chassis and ports after UUIDs, and such a table would be too wide.
 */
export function formatGatewayList(
  list: GatewayList,
  unavailable: readonly UnavailableDatabase[],
  palette: TerminalPalette,
  { verbose = false, ...selection }: SelectionOptions & { readonly verbose?: boolean } = {},
): string {
  const { gateways, ports } = list;
  const isCounted = ports.length > MAX_LISTED_PORTS;
  const isListed = verbose || !isCounted;
  const portsByGateway = groupByKeys(ports, ({ zone, active, standby }) =>
    [active, ...(standby ?? [])].map((name) => JSON.stringify([zone, name])),
  );
  const formatPort = (port: ListedTransitPort) =>
    formatField(port.zone ?? "-", `${formatPortName(port)}: ${describePort(port)}`, palette);
  const faulty = shortenList(
    isListed
      ? ports.filter(({ active }) => active === null)
      : ["down", "no-failover", "unknown"].flatMap((state) => ports.filter((port) => port.state === state)),
    {
      verbose: isListed,
      maxItems: 1,
      maxLines: MAX_PROBLEM_LINES,
      format: (port) => [formatPort(port)],
      describeOmitted: ({ length }) => `  ... and ${formatCountedNoun(length, "more port")}`,
    },
  ).flat();
  const heading = palette.heading(isListed ? "No active gateway" : "Ports to check");
  const peers = new Set(ports.flatMap(({ zone, state }) => (state === "peer" ? (zone ?? []) : [])));
  const paragraphs = [
    [
      formatVerdict(list, unavailable, palette),
      ...describeSelection(selection),
      ...describePeers([...peers]),
    ].join("\n"),
    ...gateways.map((gateway) => {
      const own = portsByGateway.get(JSON.stringify([gateway.zone, gateway.name])) ?? [];
      return [
        ...formatGateway(gateway, palette),
        ...(isCounted ? [formatField("ports", describePortCounts(gateway, own), palette)] : []),
        ...(isListed ? formatGatewayPorts(gateway, own, palette) : []),
      ].join("\n");
    }),
    ...(faulty.length === 0 ? [] : [[heading, ...faulty].join("\n")]),
    ...(isListed ? [] : ["Use -v to list all ports, or --switch to select a transit switch."]),
    ...(ports.some(({ state }) => state === "down")
      ? [palette.heading(`Next: ${formatFollowUp(["doctor"], selection)}`)]
      : []),
  ];
  return `${paragraphs.join("\n\n")}\n`;
}

/** Formats one sentence per line, with the most serious problem first. */
function formatVerdict(
  { gateways, ports, faults }: GatewayList,
  unavailable: readonly UnavailableDatabase[],
  palette: TerminalPalette,
): string {
  const gap = describeUnavailableIc(unavailable);
  if (gap !== null) return palette.warning(`Status unknown: ${gap}.`);
  const countPorts = (count: number) => formatCountedNoun(count, "transit port");
  const total = countPorts(ports.length);
  const count = (wanted: ListedTransitPort["state"]) => ports.filter(({ state }) => state === wanted).length;
  const [down, exposed, unknown] = [count("down"), count("no-failover"), count("unknown")];
  const unread = [...new Set(unavailable.flatMap(({ zone }) => zone ?? []))];
  const lines: string[] = [];
  const add = (style: (text: string) => string, text: string) => lines.push(style(wrapLine(text, palette)));
  if (down > 0) add(palette.failed, `${down} of ${total} ${down === 1 ? "is" : "are"} down.`);
  if (exposed > 0)
    add(palette.warning, `${countPorts(exposed)} ${exposed === 1 ? "has" : "have"} no failover.`);
  if (unread.length > 0)
    add(
      palette.warning,
      `Failover status is unknown in ${formatTruncatedNames(unread)}: NB or SB was not read.`,
    );
  else if (unknown > 0) add(palette.warning, `Failover status is unknown for ${countPorts(unknown)}.`);
  for (const { name, drain } of gateways)
    if (drain !== "none" && drain !== "unknown" && drain !== "drained")
      add(palette.warning, `Gateway ${name} is ${DRAIN_STATE_TEXTS[drain]}.`);
  for (const { name, drain, liveness } of gateways)
    if (drain !== "drained" && liveness?.state === "not-working")
      add(palette.warning, `ovn-controller on gateway ${name} ${liveness.text}.`);
  for (const { text } of faults) add(palette.warning, `${text.replace(/^the /, "The ")}.`);
  if (lines.length > 0) return lines.join("\n");
  if (ports.length === 0) return `${formatCountedNoun(gateways.length, "gateway")}, no transit ports.`;
  if (count("peer") === ports.length) return "Only peers have transit ports.";
  if (count("unused") > 0)
    return `${countPorts(count("redundant"))} can fail over, ${count("unused")} not in use yet.`;
  if (count("peer") > 0) return palette.healthy("All transit ports of the configured zones can fail over.");
  return palette.healthy(
    `${ports.length > 1 ? formatAllOf(ports.length, "transit ports") : total} can fail over.`,
  );
}

function formatGateway(
  { zone, name, hostname, encaps, ipsec, unusableReason, drain, liveness }: ListedGateway,
  palette: TerminalPalette,
): string[] {
  const states = [
    ...(drain === "none" || drain === "unknown" ? [] : [DRAIN_STATE_TEXTS[drain]]),
    ...(unusableReason === null ? [] : [`${name} ${unusableReason}`]),
    ...(liveness?.state === "not-working" ? [`ovn-controller ${liveness.text}`] : []),
    ...(drain === "unknown" ? ["drain state, IPsec and standby ports unknown"] : []),
  ];
  const inService = isPresumedWorking(liveness) ? "in service" : "in service (ovn-controller not tested)";
  const field = (label: string, text: string) => formatField(label, text, palette);
  return [
    palette.heading(toPrintable(`${name} in zone ${zone}`)),
    field("host", hostname ?? "unknown"),
    ...encaps.map(({ type, ip }) => field("encap", `${type} ${ip}${ipsec ? " with IPsec" : ""}`)),
    field("state", states.join("; ") || inService),
  ];
}

function describePortCounts({ name, drain }: ListedGateway, ports: readonly ListedTransitPort[]): string {
  const active = ports.filter((port) => port.active === name);
  const down = active.filter(({ state }) => state === "down").length;
  // Only NB has the standby gateways, and the drain state is unknown exactly if NB was not read.
  const standby = drain === "unknown" ? "standby unknown" : `${ports.length - active.length} standby`;
  return `${active.length} active${down === 0 ? "" : ` (${down} DOWN)`}, ${standby}`;
}

function formatGatewayPorts(
  { name }: ListedGateway,
  ports: readonly ListedTransitPort[],
  palette: TerminalPalette,
): string[] {
  const field = (label: string, text: string) => formatField(label, text, palette);
  return [
    ...ports
      .filter(({ active }) => active === name)
      .map((port) => field("active", `${formatPortName(port)}: ${describePort(port)}`)),
    ...ports
      .filter(({ active }) => active !== name)
      .map((port) => {
        const text = port.state === "down" ? ": DOWN" : ` (active gateway: ${port.active})`;
        return field("standby", formatPortName(port) + text);
      }),
  ];
}

function formatField(label: string, text: string, palette: TerminalPalette): string {
  const start = `  ${toPrintable(label)}  `.padEnd(LABEL_COLUMNS);
  return start + wrapLine(text, palette, start.length);
}

function wrapLine(text: string, { columns }: TerminalPalette, indent = 0): string {
  return wrapText(toPrintable(text), Math.min(columns, MAX_COLUMNS), indent);
}

function formatPortName({ name, transit }: ListedTransitPort): string {
  return `${name} on ${transit}`;
}

function describePort({ state, text }: ListedTransitPort): string {
  if (state === "redundant" || state === "peer") return text;
  return `${{ down: "DOWN", "no-failover": "no failover", unknown: "failover unknown", unused: "not in use" }[state]} (${text})`;
}
