import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";
import { formatHintLines } from "#commands/shared/hints";
import { isCutOffFromHypervisors } from "#core/model/gateways/tunnel-record";
import { formatAllOf, formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { getStandardMtu } from "#ping/path-mtu";
import type { PingReport } from "#ping/report";
import { getWorstVerdict, PING_VERDICTS } from "#ping/verdicts";

/** Formats the summary, the table and the problems. Paths with the same problem share one explanation. */
export function formatPingReport(report: PingReport, palette: TerminalPalette): string {
  const { paths } = report;
  const hasMtu = paths.some(({ pathMtu }) => pathMtu !== undefined);
  const hasIpsec = paths.some(({ tunnel }) => tunnel?.ipsec);
  const head = [
    "ZONE",
    "GATEWAY",
    "ENDPOINT",
    ...(hasIpsec ? ["IPSEC"] : []),
    "FROM",
    "TO",
    "SENT",
    "RECEIVED",
    ...(hasMtu ? ["MTU"] : []),
    "VERDICT",
  ];
  const rows = paths.map((path) =>
    [
      path.zone,
      path.gateway,
      path.tunnel?.remoteIp,
      ...(hasIpsec ? [path.tunnel?.ipsec ? "configured" : null] : []),
      path.localPort,
      path.destination ?? path.remotePort,
      path.sent,
      path.received,
      ...(hasMtu ? [path.pathMtu] : []),
      path.verdict,
    ].map((cell) => String(cell ?? "-")),
  );
  const problems = paths.flatMap(({ localPort, remotePort, reason, hints }) => {
    if (reason === null) return [];
    const lines = [`${localPort} to ${remotePort}: ${reason}`, ...formatHintLines(hints, "  ")];
    return `${lines.map((line) => toPrintable(line)).join("\n")}\n`;
  });
  const sessions = report.downBfdSessions.map(({ chassis, remoteIp }) => `${chassis} (${remoteIp})`).sort();
  return [
    ...(isCutOffFromHypervisors(report.hypervisorSessions) ? [formatCutOff(report)] : []),
    `${formatSummary(report)}\n`,
    formatTextTable(head, rows, palette),
    ...new Set(problems),
    ...(sessions.length === 0 ? [] : [`BFD sessions that are down: ${toPrintable(sessions.join(", "))}.\n`]),
    formatScope(report),
  ].join("\n");
}

function formatCutOff({ gateway }: PingReport): string {
  const hints = [
    `check that the hypervisors are running, and check the underlay between them and ${gateway}`,
    `if a standby reaches them, run \`${suggestCommand("gateway", "drain", gateway)}\``,
  ];
  const lines = [
    `Gateway ${gateway} has failed: all of its BFD sessions with hypervisors are down.`,
    ...formatHintLines(hints, "  "),
  ];
  return `${lines.map((line) => toPrintable(line)).join("\n")}\n`;
}

function formatScope({ gateway, paths, untestedZones, untestedAddresses }: PingReport): string {
  const zones = (untestedZones ?? []).map((zone) =>
    toPrintable(`Not tested: zone ${zone} shares no transit switch with the active ports of ${gateway}.`),
  );
  const addresses = untestedAddresses.map(({ chassis, remoteIp }) =>
    toPrintable(
      `Not tested: address ${remoteIp} of ${chassis}, which ovn-controller may use after a restart.`,
    ),
  );
  const lacksMtu = paths.some(({ gatewayMtu, pathMtu }) => gatewayMtu === null && pathMtu === undefined);
  const lacksRemoteMtu = paths.some(
    ({ tunnel, gatewayMtu, remoteGatewayMtu }) =>
      tunnel && gatewayMtu && gatewayMtu < getStandardMtu(tunnel) && remoteGatewayMtu === undefined,
  );
  return [
    ...zones,
    ...addresses,
    ...(lacksMtu ? ["Not tested: large packets from ports without gateway_mtu. Use --mtu."] : []),
    ...(lacksRemoteMtu
      ? ["Not tested: gateway_mtu of remote ports whose NB was not read. Use --mtu on their gateways."]
      : []),
    `Not tested: routes, policies, NAT and transit routers. Run \`${suggestCommand("doctor")}\`.\n`,
  ].join("\n");
}

function formatSummary({ gateway, paths }: PingReport): string {
  const verdict = getWorstVerdict(paths);
  const from = `from ${toPrintable(gateway)}`;
  if (verdict === "healthy")
    return paths.length === 1
      ? `The path ${from} is healthy.`
      : `${formatAllOf(paths.length, "paths")} ${from} are healthy.`;
  const count = (wanted: string) => paths.filter((path) => path.verdict === wanted).length;
  const state = verdict === "failed" ? verdict : `${count(verdict) === 1 ? "is" : "are"} ${verdict}`;
  const others = PING_VERDICTS.filter(
    (other) => other !== verdict && other !== "healthy" && count(other) > 0,
  );
  const rest =
    others.length === 0 ? "" : ` (${others.map((other) => `${count(other)} ${other}`).join(", ")})`;
  return `${count(verdict)} of ${formatCountedNoun(paths.length, "path")} ${from} ${state}${rest}.`;
}
