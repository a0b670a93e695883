import type { OtherFamilyTrace, TrafficResult } from "#analysis/reachability/index";
import type {
  PacketPath,
  TraceDirection,
  TraceObstacle,
  TraceResult,
  TraceStep,
  TraceVerdict,
} from "#analysis/trace/index";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { addCtlTarget } from "#commands/icctl/databases/ctl-target";
import { formatFailedComponents, formatNextSteps } from "#commands/icctl/format/failed-components";
import { UNDERLAY_NOTE } from "#commands/icctl/format/gateways";
import {
  formatRouteVerdict,
  suggestRouteCommands,
  UNSPECIFIED_ROUTE_NOTE,
} from "#commands/icctl/format/route-explanation";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";
import { formatCountedNoun } from "#core/util/counted-noun";
import { selectDistinct } from "#core/util/group-by";
import { formatCommandLine, shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import type { NameAnnotator } from "#deployment/names/neutron-names";
import type { OvnTraceComparison } from "./ovn-trace.ts";

interface EndpointNames {
  readonly source: string;
  readonly target: string;
  readonly annotate: NameAnnotator;
  /** Whether the gateways' records show the state of every tunnel between the zones. Default: false. */
  readonly areTunnelsTested?: boolean;
  /** The databases that the suggested commands name. Default: placeholders. */
  readonly ctlTargets?: CtlTargets | undefined;
}

/** Formats the verdict, the hops of the request and the reply, and the next steps. */
export function formatTrace(
  found: TraceResult & Partial<Pick<TrafficResult, "otherFamily" | "leak">>,
  names: EndpointNames,
  verbose: boolean,
  palette: TerminalPalette,
): string {
  const { forward, return: back, leak } = found;
  // The missing reply to a leak is not the fault.
  const next =
    leak === undefined
      ? [forward, back].flatMap((direction) => suggestCommands(direction, names, palette))
      : [formatFix(leak.fix, names.ctlTargets)];
  const hasReply = found.verdict !== "external" && back.paths.length > 0;
  const rows = [
    ...formatDirectionRows("forward", forward, verbose),
    ...(hasReply ? [[], ...formatDirectionRows("return", back, verbose)] : []),
  ].map((row) => row.map(names.annotate));
  const style = {
    reachable: palette.healthy,
    unreachable: palette.failed,
    ambiguous: palette.warning,
    unknown: palette.warning,
    external: palette.heading,
    peer: palette.healthy,
  }[found.verdict];
  const styles = new Map([
    [DROPPED, palette.failed],
    [MAY_BE_DROPPED, palette.warning],
  ]);
  // If the databases already show that the packet is dropped, the underlay is not the next thing to check.
  const dependsOnUnderlay =
    found.verdict !== "unreachable" &&
    !names.areTunnelsTested &&
    [...forward.paths, ...back.paths].some(({ steps }) =>
      steps.some(({ kind }) => kind === "transit" || kind === "tunnel"),
    );
  return [
    `${palette.wrap(style(formatHeadline(found, names) + describeOtherFamily(found.verdict, found.otherFamily)))}\n${formatFailedComponents(found.failedComponents, palette)}`,
    ...(leak
      ? [`${palette.wrap(palette.warning(names.annotate(toPrintable(`Leak: ${leak.text}.`))))}\n`]
      : []),
    ...(found.foreignMatches === 0 ? [] : [`${palette.wrap(describeForeignMatches(found))}\n`]),
    formatTextTable(["ZONE", "HOP", "DETAILS"], rows, palette, styles),
    ...(dependsOnUnderlay ? [`${palette.wrap(UNDERLAY_NOTE)}\n`] : []),
    ...formatNextSteps(next, found.failedComponents, palette),
  ].join("\n");
}

/** Returns the sentence that follows the verdict of the printed family. */
function describeOtherFamily(printed: TraceVerdict, other: OtherFamilyTrace | null = null): string {
  if (other === null) return "";
  const { family, verdict, isNotConnected } = other;
  const too = verdict === printed ? " too" : "";
  const state = {
    reachable: `works${too}`,
    peer: `works in the configured zones${too}`,
    unreachable: `fails${too} (use -${family})`,
    ambiguous: `fails on some paths${too} (use -${family})`,
    unknown: `has an unknown result${too} (use -${family})`,
    external: `leaves OVN${too} (use -${family})`,
  }[verdict];
  return ` IPv${family} ${isNotConnected ? `is not connected (use -${family})` : state}.`;
}

function describeForeignMatches({ forward, foreignMatches }: TraceResult): string {
  return (
    `No known port in the routing domain of the source has ${forward.destination}. The address exists only in other ` +
    `domains (${formatCountedNoun(foreignMatches, "port")}); to trace to such a port, use its name.`
  );
}

/**
 * Formats a comparison of the `ovn-trace` result and the predicted result for each direction and zone. Every
 * zone on the packet's path is listed, even if no comparison was possible for the zone.
 */
export function formatOvnTraceComparison(
  { forward, return: back }: TraceResult,
  compared: readonly OvnTraceComparison[],
  annotate: NameAnnotator,
): string {
  const rows = Object.entries({ forward, return: back }).flatMap(([direction, { paths }]) => {
    const own = compared.filter((comparison) => comparison.direction === direction);
    const zones = new Set([...paths.flatMap(({ steps }) => steps), ...own].map(({ zone }) => zone));
    return [...zones].flatMap((zone) => {
      const results = own.filter((comparison) => comparison.zone === zone).map(formatComparisonCells);
      return (results.length > 0 ? results : [["not compared", ""]]).map((cells) => [
        zone,
        direction,
        ...cells.map(annotate),
      ]);
    });
  });
  if (rows.length === 0) return "No hops to compare with ovn-trace.\n";
  const wrong = compared.filter(({ agrees }) => !agrees).map(({ argv }) => `See: ${shellQuote(argv)}\n`);
  return [formatTextTable(["ZONE", "DIRECTION", "OVN-TRACE", "PACKET"], rows), ...wrong].join("\n");
}

function formatComparisonCells({ expected, found, agrees }: OvnTraceComparison): string[] {
  const actual = found.length === 0 ? "dropped" : `to ${found.join(", ")}`;
  const predicted = expected.map((port) => (port === null ? "dropped" : `to ${port}`)).join(" or ");
  return agrees ? ["agrees", actual] : ["DISAGREES", `${actual} (expected: ${predicted})`];
}

function formatHeadline(
  { verdict, forward, return: back, otherFamily }: TraceResult & Partial<Pick<TrafficResult, "otherFamily">>,
  { source, target, annotate }: EndpointNames,
): string {
  const family = otherFamily == null ? "" : ` over IPv${otherFamily.family === 4 ? 6 : 4}`;
  const [from, to] = [
    formatEndpointName(source, forward.source),
    formatEndpointName(target, forward.destination) + family,
  ];
  const isSent = forward.verdict === "reachable" || forward.verdict === "peer";
  // The certain loss of some replies takes precedence over a request with an unknown result.
  const broken = isSent || (verdict === "ambiguous" && forward.verdict !== "ambiguous") ? back : forward;
  const [reason] = broken.paths
    .filter((path) => path.verdict !== "external" || broken.verdict === "external")
    .flatMap(({ obstacles }) => findDecisiveObstacle(obstacles) ?? []);
  // The text about a failed component already names the zone.
  const where = reason?.zone == null || reason.cause.endsWith("-not-working") ? "" : `in ${reason.zone}, `;
  const actor = reason?.cause === "leaves-ovn" ? "the packet " : "";
  const because = reason === undefined ? "" : `: ${toPrintable(where + actor + annotate(reason.text))}`;
  const subject = forward.verdict === "reachable" ? `${from} reaches ${to}` : `${from} to ${to}`;
  switch (verdict) {
    case "reachable":
      return `${subject}, and the reply returns.`;
    case "unreachable":
      if (forward.verdict === "peer") return `${subject}: the reply does not return${because}.`;
      if (forward.verdict === "unknown")
        return `${subject}: no reply returns, but the request may arrive${because}.`;
      return isSent
        ? `${subject}, but the reply does not return${because}.`
        : `${from} cannot reach ${to}${because}.`;
    case "ambiguous":
      return isDecidedByUnspecifiedRoute(broken)
        ? `${from} to ${to}: one unspecified route takes all traffic, and may drop it${because}.`
        : `${from} to ${to}: ${broken === back ? "replies" : "packets"} are dropped on some paths${because}.`;
    case "unknown":
      return forward.verdict === "reachable"
        ? `${from} to ${to}: result unknown for the reply${because}.`
        : `${subject}: result unknown${because}.`;
    case "peer":
      return `${subject}: the local part works in both directions. The part in the peer was not checked.`;
    case "external":
      return `${subject}: external destination${because}. The reply is not traced.`;
  }
}

/**
 * Checks whether the paths differ only because of tied routes that do not form an ECMP group. OVN uses one
 * unspecified route of such a tie, so either all connections work or none does.
 */
function isDecidedByUnspecifiedRoute({ paths }: TraceDirection): boolean {
  const steps = paths.flatMap((path) => path.steps);
  const ties = new Set(steps.map(getRouteTie));
  return ties.has("unspecified") && !ties.has("ecmp") && !steps.some(({ kind }) => kind === "load-balancer");
}

function getRouteTie(step: TraceStep) {
  return step.kind === "router" ? (step.route?.tie ?? null) : null;
}

function formatEndpointName(text: string, address: string): string {
  return toPrintable(text === address ? text : `${text} (${address})`);
}

/**
 * Returns the first problem that definitely blocks the packet. If there is no such problem, returns the first
 * problem that may block the packet.
 */
function findDecisiveObstacle(obstacles: readonly TraceObstacle[]): TraceObstacle | undefined {
  return obstacles.find(({ certain }) => certain) ?? obstacles[0];
}

function formatDirectionRows(
  title: string,
  { paths, source, destination }: TraceDirection,
  verbose: boolean,
): string[][] {
  const shown = verbose ? paths : selectDistinctPaths(paths);
  const more = paths.length - shown.length;
  return [
    ["", title, `${source} to ${destination}`],
    ...shown.flatMap((path, i) => [
      ...(shown.length > 1 ? [["", `path ${i + 1}`, path.verdict]] : []),
      ...formatPathRows(path, verbose),
    ]),
    ...(more === 0 ? [] : [["", "", `${formatCountedNoun(more, "similar path")} not shown (use -v)`]]),
  ];
}

/**
 * Removes duplicate paths. Two paths are duplicates if the packet encounters the same sequence of problems on
 * both.
 */
function selectDistinctPaths(paths: readonly PacketPath[]): PacketPath[] {
  return selectDistinct(paths, ({ obstacles }) =>
    obstacles.map(({ cause, row }) => `${cause} ${row?.uuid}`).join(),
  );
}

/**
 * Formats a packet's path. If a step definitely drops the packet, later steps are listed only if they could
 * also block the packet. If `verbose` is set, all steps are listed.
 */
function formatPathRows({ steps, obstacles }: PacketPath, verbose: boolean): string[][] {
  const first = findDecisiveObstacle(obstacles);
  const end = verbose || first?.certain !== true ? steps.length : first.after;
  const met = (after: number) =>
    obstacles
      .filter((candidate) => Math.min(candidate.after, end) === after)
      .map((candidate) => [
        candidate.zone ?? "",
        candidate === first || !candidate.certain ? formatObstacleLabel(candidate) : "then",
        candidate.text,
      ]);
  const passed = steps
    .slice(0, end)
    .flatMap((step, i) => [
      ...met(i),
      [step.zone, ...formatHop(step)],
      ...(getRouteTie(step) === "unspecified" ? [["", "", UNSPECIFIED_ROUTE_NOTE]] : []),
    ]);
  return [...passed, ...met(end)];
}

const DROPPED = "DROPPED";
const MAY_BE_DROPPED = "MAY BE DROPPED";

function formatObstacleLabel({ cause, certain }: TraceObstacle): string {
  if (cause === "leaves-ovn") return "exit";
  return certain ? DROPPED : MAY_BE_DROPPED;
}

function formatHop(step: TraceStep): [hop: string, details: string] {
  const { name } = step.row;
  switch (step.kind) {
    case "port":
      if (step.row.table === "Logical_Switch")
        return [`switch ${name}`, `from a host${formatChassisSuffix(step.chassis)}`];
      return [`port ${name}`, `on ${step.switch}${formatChassisSuffix(step.chassis)}`];
    case "router": {
      const { route, nexthop, port, mtu } = step;
      const by = route === null ? "a policy" : `${route.kind} ${route.network}`;
      return [`router ${name}`, `${by}: to ${nexthop} via ${port}${mtu === null ? "" : `, MTU ${mtu}`}`];
    }
    case "switch":
      return [`switch ${name}`, `from ${step.from} to ${step.port}`];
    case "transit": {
      // A port of a transit router has the same name in both zones.
      const from = step.from === step.port ? "" : `from ${step.from} `;
      return [`transit ${name}`, `${from}to ${step.port} in zone ${step.to}`];
    }
    case "tunnel": {
      const { type, ipsec, from, to, datapathKey, portKey, overhead } = step;
      const keys = datapathKey === null ? "" : `, keys: datapath ${datapathKey}, port ${portKey}`;
      const ends = [from, to].map(({ chassis, addresses }) => `${chassis} ${addresses.join(" or ")}`);
      return [
        "tunnel",
        `${type} ${ends.join(" to ")}${ipsec ? " with IPsec" : ""}, +${overhead} bytes${keys}`,
      ];
    }
    case "nat":
      return ["NAT", `${step.side} ${step.from} translated to ${step.to} (${name})`];
    case "load-balancer":
      return [`load balancer ${name}`, `${step.from} translated to ${step.to}`];
    case "acl":
      return ["ACL", `${step.action}: ${name}`];
    case "policy":
      return ["policy", `${step.action}: ${name}`];
    case "delivery":
      return [
        `${DELIVERY_NOUNS[step.row.table] ?? "port"} ${name}`,
        `delivered${formatChassisSuffix(step.chassis)}`,
      ];
  }
}

const DELIVERY_NOUNS: Readonly<Record<string, string>> = {
  Logical_Router: "router",
  Logical_Switch: "switch",
};

function formatChassisSuffix(chassis: string | null): string {
  return chassis === null ? "" : ` at ${chassis}`;
}

/** Suggests fixes for the first problem on each path. */
function suggestCommands(
  { paths }: TraceDirection,
  { annotate, ctlTargets }: EndpointNames,
  palette: TerminalPalette,
): string[] {
  return selectDistinctPaths(paths).flatMap(({ obstacles }) => {
    const first = findDecisiveObstacle(obstacles);
    if (first?.explanation !== undefined)
      return [
        palette.wrap(`Route: ${annotate(formatRouteVerdict(first.explanation))}`),
        ...suggestRouteCommands(first.explanation, {}, ctlTargets),
      ];
    return first?.fix === undefined ? [] : [formatFix(first.fix, ctlTargets)];
  });
}

function formatFix(fix: Fix, ctlTargets: CtlTargets | undefined): string {
  const { zone, host, condition, isInspection } = fix;
  let where = "";
  if (host !== undefined) where = `, on ${host}`;
  else if (zone !== null) where = `, in ${zone}`;
  const caveat = condition === undefined ? "" : `\n  Only if ${toPrintable(condition)}.`;
  return `${isInspection ? "Inspect" : "Next"}${toPrintable(where)}: ${formatCommandLine(addCtlTarget(fix, ctlTargets))}${caveat}`;
}
