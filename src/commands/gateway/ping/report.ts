import type { TerminalPalette } from "#commands/shared/colours";
import { formatTextTable } from "#commands/shared/format/table";
import { formatAddress } from "#core/net/prefix";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { formatHintLines } from "#core/util/problem";
import type { PingContext, PingDiagnosis } from "./diagnose.ts";
import { diagnosePing, PING_VERDICTS } from "./diagnose.ts";

/** The result for one pair of transit addresses. `json-schema/gateway-ping.json` describes the fields. */
interface PingResult extends PingDiagnosis {
  readonly zone: string | null;
  readonly gateway: string | null;
  readonly transitSwitch: string;
  readonly localPort: string;
  readonly remotePort: string;
  readonly source: string | null;
  readonly destination: string | null;
  readonly tunnel: { readonly type: string; readonly localIp: string; readonly remoteIp: string } | null;
  readonly sent: number;
  readonly received: number | null;
  readonly pathMtu?: number | null;
  readonly gatewayMtu?: number | null;
}

/** The output of `gateway ping`. */
export interface PingReport {
  readonly gateway: string;
  /** The worst verdict of all paths. */
  readonly verdict: PingDiagnosis["verdict"];
  readonly paths: readonly PingResult[];
  readonly untestedZones: PingContext["untestedZones"];
}

/** Diagnoses all measurements. */
export function buildPingReport(context: PingContext): PingReport {
  const paths = context.measurements.map((measurement): PingResult => {
    const { target, tunnel, sent, received, mtu } = measurement;
    return {
      zone: target.zone,
      gateway: target.gateway,
      transitSwitch: target.local.transitSwitch,
      localPort: target.local.routerPort.logical_port,
      remotePort: target.remotePort,
      source: target.addresses && formatAddress(target.addresses.source.address),
      destination: target.addresses && formatAddress(target.addresses.destination.address),
      tunnel: tunnel && { type: tunnel.type, localIp: tunnel.localIp, remoteIp: tunnel.remoteIp },
      sent,
      received,
      ...(mtu && { pathMtu: mtu.path, gatewayMtu: mtu.gateway }),
      ...diagnosePing(measurement, context),
    };
  });
  const verdict = PING_VERDICTS.find((candidate) => paths.some((path) => path.verdict === candidate));
  return {
    gateway: context.gateway.name,
    verdict: verdict ?? "unknown",
    paths,
    untestedZones: context.untestedZones,
  };
}

/** Formats the summary, the table and the problems. Paths with the same problem share one explanation. */
export function formatPingReport(report: PingReport, palette: TerminalPalette): string {
  const { paths } = report;
  const hasMtu = paths.some(({ pathMtu }) => pathMtu !== undefined);
  const head = [
    "ZONE",
    "GATEWAY",
    "ENDPOINT",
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
  return [
    `${formatSummary(report)}\n`,
    formatTextTable(head, rows, palette),
    ...new Set(problems),
    formatScope(report),
  ].join("\n");
}

function formatScope({ gateway, untestedZones }: PingReport): string {
  const zones = (untestedZones ?? []).map((zone) =>
    toPrintable(`Not tested: zone ${zone} shares no transit switch with the active ports of ${gateway}.`),
  );
  return [...zones, "Not tested: routes, policies, NAT and transit routers. Run `ovn-icctl doctor`.\n"].join(
    "\n",
  );
}

function formatSummary({ gateway, verdict, paths }: PingReport): string {
  const from = `from ${toPrintable(gateway)}`;
  if (verdict === "healthy")
    return paths.length === 1
      ? `The path ${from} is healthy.`
      : `All ${paths.length} paths ${from} are healthy.`;
  const count = (wanted: string) => paths.filter((path) => path.verdict === wanted).length;
  const state = verdict === "failed" ? verdict : `${count(verdict) === 1 ? "is" : "are"} ${verdict}`;
  const others = PING_VERDICTS.filter(
    (other) => other !== verdict && other !== "healthy" && count(other) > 0,
  );
  const rest =
    others.length === 0 ? "" : ` (${others.map((other) => `${count(other)} ${other}`).join(", ")})`;
  return `${count(verdict)} of ${formatCountedNoun(paths.length, "path")} ${from} ${state}${rest}.`;
}
