import type { ObjectOwner, Topology, TopologyPort, TransitDatapath } from "#analysis/topology/index";
import { describeActiveGateway, describeStandbyGateways, NO_ACTIVE_GATEWAY } from "#analysis/topology/index";
import type { HealthState } from "#analysis/topology/model";
import { describePortRouter, indexTransitStates } from "#analysis/topology/model";
import { describePeers, describeUnavailableIc } from "#commands/icctl/format/coverage";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import { formatFollowUp } from "#commands/icctl/format/selection";
import type { TerminalPalette } from "#commands/shared/colors";
import { takeFitting } from "#commands/shared/format/shorten";
import { measureColumns } from "#commands/shared/format/table";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";

/**
 * Up to this many transit switches and routers are all shown. With more, the trees must fit in
 * `MAX_TREE_LINES`.
 */
const MAX_TREES = 10;
const MAX_TREE_LINES = 45;

/** Renders each transit switch and transit router as a tree of its ports. */
export function renderTree(
  topology: Topology,
  palette: TerminalPalette,
  { verbose = false, ...selection }: SelectionOptions & { readonly verbose?: boolean } = {},
): string {
  const { zones, findings } = topology;
  const transits = verbose ? topology.transits : selectTransits(topology);
  const omitted = topology.transits.length - transits.length;
  const routes = countRoutesByPort(topology);
  const getState = indexTransitStates(topology.tenants);
  // Without any manifest or platform, the same label on each line would only lengthen the tree.
  const showsOwners = topology.transits.some((transit) =>
    [transit, ...transit.ports].some(({ owner }) => owner !== undefined && "name" in owner),
  );
  const describe = ({ owner }: Pick<TopologyPort, "owner">) =>
    showsOwners && owner ? [describeOwner(owner)] : [];
  const rows = transits.map(({ ports }) =>
    ports.map((port) => formatPortCells(port, routes.get(port.name) ?? 0, describe(port), findings)),
  );
  const widths = measureColumns(rows.flat(), palette);
  const trees = transits.map((transit, i) => {
    const branches = (rows[i] ?? []).map((cells, n, all) => {
      const line = cells
        .map(
          (cell, column) =>
            (cell === NO_ACTIVE_GATEWAY ? palette.failed(cell) : cell) +
            " ".repeat((widths[column] ?? 0) - palette.measure(cell)),
        )
        .join("  ");
      return `${palette.dim(n === all.length - 1 ? "└─" : "├─")} ${line.trimEnd()}`;
    });
    return [formatTransitHeader(transit, getState(transit), describe(transit), palette), ...branches].join(
      "\n",
    );
  });
  const joined = new Set(topology.transits.flatMap(({ ports }) => ports.map(({ zone }) => zone)));
  const hasAllPorts = describeUnavailableIc(topology.unavailable) === null;
  const alone = zones.flatMap(({ name }) => (hasAllPorts && !joined.has(name) ? [name] : []));
  const parts = [
    formatSummary(topology),
    ...trees,
    ...(omitted === 0 ? [] : [`... and ${omitted} more (use -v, or select them with --switch)`]),
    ...(alone.length === 0 ? [] : [palette.wrap(`Zones without ports: ${toPrintable(alone.join(", "))}`)]),
    ...describePeers(zones.flatMap(({ name, peer }) => (peer ? name : []))),
    ...(findings.some(({ severity }) => severity !== "note")
      ? [palette.heading(`Next: ${formatFollowUp(["doctor"], selection)}`)]
      : []),
  ];
  return `${parts.join("\n\n")}\n`;
}

/** Selects the trees that fit on a screen. Those that have failed or have a fault of their own come first, then those with findings. */
function selectTransits({ transits, tenants, findings }: Topology): readonly TransitDatapath[] {
  if (transits.length <= MAX_TREES) return transits;
  const getState = indexTransitStates(tenants);
  const hasFindings = (element: Pick<TransitDatapath, "findings">) =>
    element.findings.some((index) => findings[index]?.severity !== "note");
  const getRank = (transit: TransitDatapath) => {
    if (getState(transit) === "failed" || transit.fault !== undefined) return 0;
    return [transit, ...transit.ports].some(hasFindings) ? 1 : 2;
  };
  const sorted = transits.toSorted((a, b) => getRank(a) - getRank(b));
  // Each tree has a heading and an empty line.
  return takeFitting(sorted, MAX_TREE_LINES, ({ ports }) => ports.length + 2);
}

function formatSummary({ zones, transits, routes, unavailable }: Topology): string {
  const gap = describeUnavailableIc(unavailable);
  if (gap !== null) return `Topology incomplete: ${gap}.`;
  const several = transits.some(({ kind }) => kind === "router")
    ? formatCountedNoun(transits.length, "transit switch or router", "transit switches and routers")
    : formatCountedNoun(transits.length, "transit switch", "transit switches");
  const ports = transits.reduce((sum, transit) => sum + transit.ports.length, 0);
  const advertised = routes.filter(({ state }) => state === "advertised").length;
  return `${formatCountedNoun(zones.length, "zone")}, ${several}, ${formatCountedNoun(ports, "port")}, ${formatCountedNoun(advertised, "advertised route")}.`;
}

function formatTransitHeader(
  { kind, name, ports }: TransitDatapath,
  state: HealthState,
  owner: readonly string[],
  palette: TerminalPalette,
): string {
  const details = [
    ...(kind === "router" ? ["transit router"] : []),
    ...owner,
    ...(ports.length === 0 ? ["no ports"] : []),
  ];
  const label = state === "failed" ? palette.failed("FAILED") : palette.warning(state);
  const heading =
    palette.heading(toPrintable(name)) + (state === "healthy" || state === "peer" ? "" : `  ${label}`);
  return details.length === 0 ? heading : `${heading}  ${palette.dim(toPrintable(details.join(", ")))}`;
}

function describeOwner(owner: ObjectOwner): string {
  if ("name" in owner) return `${owner.kind} ${owner.name}`;
  return owner.kind === "none" ? "no owner" : "owner unknown";
}

function countRoutesByPort({ routes }: Topology): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { port, state } of routes)
    if (port !== null && state === "advertised") counts.set(port, (counts.get(port) ?? 0) + 1);
  return counts;
}

function formatPortCells(
  port: TopologyPort,
  routes: number,
  owner: readonly string[],
  findings: Topology["findings"],
): string[] {
  const { zone, addresses } = port;
  const codes = new Set(port.findings.flatMap((index) => findings[index]?.code ?? []));
  return [
    zone,
    describePortRouter(port),
    addresses.join(" "),
    describeActiveGateway(port),
    describeStandbyGateways(port),
    formatCountedNoun(routes, "route"),
    ...owner,
    [...codes].join(" "),
  ].map((cell) => toPrintable(cell));
}
