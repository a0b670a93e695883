import type { TransitRoute } from "#core/analysis/topology/model";
import { NO_ACTIVE_GATEWAY } from "#core/analysis/topology/port-gateways";
import { renderChangeBadge, renderLink } from "../components/link.ts";
import { renderOutgoingRoutes, renderRouteState } from "../components/route-table.ts";
import { renderRuleEvaluation } from "../components/rule-evaluation.ts";
import { renderHtmlTable } from "../components/table.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import type { NetworkReachability, PeerReachability } from "../model/reachability.ts";
import { computeReachability, createLinkStatusLookup } from "../model/reachability.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getPortLocation, normalizePrefix } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

export function buildRouteView(index: TopologyIndex, prefix: string): WebView {
  const network = normalizePrefix(prefix);
  const routes = index.getRoutesToNetwork(network);
  if (routes.length === 0) return buildNotFoundView(`route to ${prefix}`);
  const aggregates = routes.flatMap((route) => findAggregates(index, route));
  // If no route is advertised, the aggregate determines where the network is reachable.
  const aggregate = routes.some(({ state }) => state === "advertised")
    ? undefined
    : routes.find(({ suppressedBy }) => suppressedBy)?.suppressedBy;
  const reachability = computeReachability(index, [...aggregates, ...routes]);
  const contributors = routes.some(({ isAggregate }) => isAggregate)
    ? index.topology.routes.filter(({ suppressedBy }) => suppressedBy === network)
    : [];
  const sides = {
    left: reachability.sources,
    right: reachability.peers.map(({ attached }) => attached),
    getLinkStatus: createLinkStatusLookup(reachability),
  };
  const label = `Forward and return paths to ${network}`;
  return {
    kind: "Route",
    title: network,
    facts: [
      ...(routes.some(({ isAggregate }) => isAggregate) ? ["aggregate"] : []),
      ...(aggregate === undefined ? [] : [`suppressed by aggregate ${aggregate}`]),
      ...summarizeReachability(reachability),
    ],
    diagram: reachability.sources.length === 0 ? null : new GraphDiagram(index, sides, label),
    sections: [
      reachability.peers.length === 0
        ? null
        : renderReachabilityTable(
            aggregate === undefined ? network : `aggregate ${aggregate}`,
            reachability.peers,
          ),
      renderOutgoingRoutes(index, contributors, "transit", "Contributors"),
      h(
        "section",
        {},
        h("h2", {}, "Rule evaluation"),
        ...[...routes, ...new Set(aggregates)].map((route) => renderRouteExplanation(index, route)),
      ),
    ],
  };
}

/** Finds the aggregates that a router advertises instead of a suppressed route. */
function findAggregates(index: TopologyIndex, { suppressedBy, port }: TransitRoute): TransitRoute[] {
  return index
    .getRoutesToNetwork(suppressedBy ?? "")
    .filter((one) => one.port === port && one.state !== "filtered");
}

function summarizeReachability({ sources, peers }: NetworkReachability): string[] {
  const zones = [
    ...new Set(sources.map((attached) => `${attached.port.zone} / ${formatRouterName(attached)}`)),
  ];
  const has = (forwardRoute: PeerReachability["forwardRoute"]) =>
    peers.filter((peer) => peer.forwardRoute === forwardRoute).length;
  return [
    `via ${zones.slice(0, 3).join(", ") || "a router without a transit switch port"}`,
    `reachable from ${formatQuantity(has("yes"), "port")}`,
    ...(has("no") === 0 ? [] : [`${has("no")} without a route`]),
    ...(has("noGateway") === 0 ? [] : [`${has("noGateway")} with no active gateway on the path`]),
    ...(has("unknown") === 0 ? [] : [`${has("unknown")} unknown`]),
  ];
}

const ROUTE_STATUS_CELLS = {
  yes: () => [icon("ok"), "has a route"],
  no: () => [icon("failed"), "no route"],
  noGateway: () => [icon("failed"), NO_ACTIVE_GATEWAY],
  unknown: () => [icon("unknown"), "unknown"],
} as const;

function renderReachabilityTable(network: string, peers: readonly PeerReachability[]): HTMLElement {
  const state = (name: string, parts: readonly (Node | string)[]) =>
    h("span", { class: `state ${name}` }, ...parts);
  return renderHtmlTable(`Reachability of ${network}`, peers, [
    {
      title: "Router",
      cell: ({ attached }) =>
        renderLink(getPortLocation(attached), `${attached.port.zone} / ${formatRouterName(attached)}`),
    },
    {
      title: "Transit switch",
      cell: ({ attached: { transit } }) => renderLink({ view: "switch", name: transit.name }, transit.name),
    },
    {
      title: "Forward path",
      cell: ({ forwardRoute }) =>
        state(
          forwardRoute === "no" || forwardRoute === "noGateway" ? "filtered" : forwardRoute,
          ROUTE_STATUS_CELLS[forwardRoute](),
        ),
    },
    {
      title: "Return path",
      cell: ({ forwardRoute, returnRoutes }) =>
        forwardRoute === "noGateway"
          ? state("filtered", ROUTE_STATUS_CELLS.noGateway())
          : returnRoutes === null
            ? state("unknown", ROUTE_STATUS_CELLS.unknown())
            : returnRoutes === 0
              ? state("filtered", ROUTE_STATUS_CELLS.no())
              : state("yes", [icon("ok"), formatQuantity(returnRoutes, "route")]),
    },
  ]);
}

/**
 * Renders the rules that determined whether a route was advertised and learned. Only the steps that failed
 * are expanded.
 */
function renderRouteExplanation(index: TopologyIndex, route: TransitRoute): HTMLElement {
  const { zone, router, transitSwitch, state, prefix, outcomes, change } = route;
  const step = (
    title: string,
    evaluationIndex: number | null,
    zones: readonly string[],
    isOpen: boolean,
    mark: readonly (Node | string | number | null)[],
  ) => {
    const rules = renderRuleEvaluation(index, evaluationIndex, zones);
    const head = [h("span", {}, title), ...mark];
    if (rules === null) return h("p", { class: "step" }, ...head);
    return h("details", { open: isOpen }, h("summary", {}, ...head), rules);
  };
  const formatRouters = (ports: readonly string[]) =>
    ports.slice(0, 3).map((name) => {
      const attached = index.ports.get(name);
      return attached === undefined ? name : `${attached.port.zone} / ${formatRouterName(attached)}`;
    });
  return h(
    "article",
    { class: "route" },
    h(
      "h3",
      {},
      h("span", { class: "prefix" }, prefix),
      ` from ${zone}${router === null ? "" : ` / ${router}`} on ${transitSwitch}`,
      renderChangeBadge(change),
    ),
    step(
      "Advertising",
      route.ruleChain,
      [zone],
      state !== "advertised" && state !== "aggregated",
      renderRouteState(index, state, route.ruleChain),
    ),
    ...outcomes.map((outcome) => {
      const more = outcome.ports.length - 3;
      const title = `Learning at ${formatRouters(outcome.ports).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
      return step(
        title,
        outcome.ruleChain,
        [...new Set(outcome.ports.flatMap((name) => index.ports.get(name)?.port.zone ?? []))],
        outcome.state !== "learned",
        renderRouteState(index, outcome.state, outcome.ruleChain),
      );
    }),
  );
}
