import type { TransitRoute } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { formatNameList } from "#core/util/summarize-names";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderOutgoingRoutes, renderRouteState } from "../components/route-table.ts";
import { renderRuleEvaluation } from "../components/rule-evaluation.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import { createLinkStatusLookup } from "../model/link-status.ts";
import { countVerdicts, findDestinations } from "../model/paths.ts";
import { hasPort, hasRoute, selectTenantPaths } from "../model/tenants.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

/** @param tenantName restricts the view to a transit switch or a tenant by tag */
export function buildRouteView(index: TopologyIndex, prefix: string, tenantName?: string): WebView {
  const tenant =
    tenantName === undefined ? null : (index.findTenant("switch", tenantName) ?? { transit: tenantName });
  const isShown = (route: TransitRoute) => tenant === null || hasRoute(tenant, route);
  const network = networkKey(prefix);
  const routes = index.getRoutesToNetwork(network).filter(isShown);
  if (routes.length === 0) return buildNotFoundView(`route to ${prefix}`);
  const aggregates = routes.flatMap((route) => findAggregates(index, route));
  const aggregate = routes.some(({ state }) => state === "advertised")
    ? undefined
    : routes.find(({ suppressedBy }) => suppressedBy)?.suppressedBy;
  const current = [...aggregates, ...routes];
  const nexthops = [...index.ports.values()].filter(({ port }) =>
    current.some((route) => route.port === port.name),
  );
  const paths = tenant === null ? index.topology.destinations : selectTenantPaths(index, tenant);
  const destinations = findDestinations(paths, network, current);
  const contributors = routes.some(({ isAggregate }) => isAggregate)
    ? index.topology.routes.filter(({ suppressedBy }) => suppressedBy === network).filter(isShown)
    : [];
  const sides = {
    left: nexthops,
    right: index.getPeerPorts(nexthops).filter(({ port }) => tenant === null || hasPort(tenant, port.name)),
    getLinkStatus: createLinkStatusLookup(
      index,
      destinations.flatMap(({ sources }) => sources),
    ),
  };
  const label = `Forward and return paths to ${network}`;
  return {
    kind: "Route",
    title: network,
    facts: [
      ...(routes.some(({ isAggregate }) => isAggregate) ? ["aggregate"] : []),
      ...(aggregate === undefined ? [] : [`suppressed by aggregate ${aggregate}`]),
      describeNexthops(nexthops),
      ...describeVerdicts(countVerdicts(destinations)),
    ],
    diagram: nexthops.length === 0 ? null : new GraphDiagram(index, sides, label),
    sections: [
      renderPathTable(`Reachability of ${network}`, destinations),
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
    .filter((other) => other.port === port && other.state !== "filtered");
}

function describeNexthops(nexthops: readonly AttachedPort[]): string {
  const routers = new Set(
    nexthops.map((attached) => `${attached.port.zone} / ${formatRouterName(attached)}`),
  );
  return `via ${[...routers].slice(0, 3).join(", ") || "a router without a transit switch port"}`;
}

/**
 * Renders the rules that determined whether a route was advertised and learned. Only the steps that failed
 * are expanded.
 */
function renderRouteExplanation(index: TopologyIndex, route: TransitRoute): HTMLElement {
  const { zone, router, transitSwitch, state, prefix, outcomes } = route;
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
    ports.map((name) => {
      const attached = index.ports.get(name);
      return attached === undefined ? name : `${attached.port.zone} / ${formatRouterName(attached)}`;
    });
  return h(
    "article",
    { class: "route" },
    h(
      "h3",
      {},
      h("span", { class: "prefix" }, networkKey(prefix)),
      ` from ${zone}${router === null ? "" : ` / ${router}`} on ${transitSwitch}`,
    ),
    step(
      "Advertising",
      route.ruleChain,
      [zone],
      state !== "advertised" && state !== "aggregated",
      renderRouteState(index, state, route.ruleChain),
    ),
    ...outcomes.map((outcome) => {
      const title = `Learning at ${formatNameList(formatRouters(outcome.ports))}`;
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
