import type { TopologyDestination, TransitRoute } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { formatNameList } from "#core/util/summarize-names";
import { renderLink } from "../components/link.ts";
import { renderPrefixHealth } from "../components/prefix-health.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderOutgoingRoutes, renderRouteState } from "../components/route-table.ts";
import { renderRuleEvaluation } from "../components/rule-evaluation.ts";
import { renderHtmlTable } from "../components/table.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import { createLinkStatusLookup } from "../model/link-status.ts";
import { NetworkIndex } from "../model/networks.ts";
import { countVerdicts } from "../model/paths.ts";
import type { PrefixUse } from "../model/prefix-tenants.ts";
import { countTenants, findRoutePaths, findTenantScope, listPrefixUses } from "../model/prefix-tenants.ts";
import type { TenantScope } from "../model/tenants.ts";
import { hasPort, hasRoute } from "../model/tenants.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

/**
 * Builds the view of the routes to a prefix. If several tenants use the prefix and none is selected, it lists them.
 *
 * @param tenantName restricts the view to a transit switch or a tenant by tag
 */
export function buildRouteView(index: TopologyIndex, prefix: string, tenantName?: string): WebView {
  const network = networkKey(prefix);
  const networks = new NetworkIndex(index.topology);
  const tenant = tenantName === undefined ? null : findTenantScope(index, tenantName);
  const isShown = (route: TransitRoute) => tenant === null || hasRoute(tenant, route);
  const routes = index.getRoutesToNetwork(network).filter(isShown);
  const uses = tenant === null ? listPrefixUses(index, networks, network) : [];
  if (countTenants(uses) > 1 || (uses.length > 0 && routes.length === 0))
    return buildTenantList(network, uses);
  if (routes.length === 0) return buildNotFoundView(index.topology, `route to ${prefix}`);
  const aggregate = routes.some(({ state }) => state === "advertised")
    ? undefined
    : routes.find(({ suppressedBy }) => suppressedBy)?.suppressedBy;
  const isAggregate = routes.some((route) => route.isAggregate);
  const contributors = isAggregate
    ? index.topology.routes.filter(({ suppressedBy }) => suppressedBy === network).filter(isShown)
    : [];
  const paths = findRoutePaths(index, network, routes, tenant);
  const { nexthops, diagram, sections } = buildRouteDetails(
    index,
    network,
    routes,
    paths,
    tenant ? [tenant] : [],
  );
  return {
    kind: "Route",
    title: network,
    facts: [
      ...(isAggregate ? ["aggregate"] : []),
      ...(aggregate === undefined ? [] : [`suppressed by aggregate ${aggregate}`]),
      describeNexthops(nexthops),
      ...describeVerdicts(countVerdicts(paths)),
      ...(tenant === null ? [] : renderOtherTenantsLink(index, networks, network)),
    ],
    diagram,
    sections: [
      renderPathTable(`Reachability of ${network}`, paths),
      renderOutgoingRoutes(index, contributors, "transit", "Contributors"),
      ...sections,
    ],
  };
}

function buildTenantList(prefix: string, uses: readonly PrefixUse[]): WebView {
  const table = renderHtmlTable("Tenants", uses, [
    { title: "Tenant", cell: ({ target, tenants }) => renderLink(target, formatNameList(tenants)) },
    { title: "State", cell: ({ health }) => health.tenantState },
    { title: "Router", cell: ({ owners }) => formatNameList(owners) },
    { title: "Paths", cell: ({ health }) => renderPrefixHealth(health) },
  ]);
  const facts = [
    `used by ${formatQuantity(countTenants(uses), "tenant")}`,
    "select a tenant to see its paths and routes",
  ];
  return { kind: "Route", title: prefix, facts, diagram: null, sections: [table] };
}

/** Renders a link to the list of the tenants that use a prefix, if there are several. */
export function renderOtherTenantsLink(
  index: TopologyIndex,
  networks: NetworkIndex,
  prefix: string,
): HTMLElement[] {
  const count = countTenants(listPrefixUses(index, networks, prefix));
  return count > 1
    ? [renderLink({ view: "route", prefix }, `${formatQuantity(count, "tenant")} use this prefix`)]
    : [];
}

/**
 * Builds the diagram and the rule evaluation of some routes to a network, and of the aggregates that replace them.
 *
 * @param tenants the tenants whose ports the diagram shows on their switches. Other switches show all ports.
 */
export function buildRouteDetails(
  index: TopologyIndex,
  network: string,
  routes: readonly TransitRoute[],
  paths: readonly TopologyDestination[],
  tenants: readonly TenantScope[],
): Pick<WebView, "diagram" | "sections"> & { readonly nexthops: readonly AttachedPort[] } {
  const all = [...routes, ...new Set(routes.flatMap((route) => findAggregates(index, route)))];
  const nexthops = [...index.ports.values()].filter(({ port }) =>
    all.some((route) => route.port === port.name),
  );
  const isShown = ({ port, transit }: AttachedPort) => {
    const own = tenants.filter((tenant) => tenant.transit === transit.name);
    return own.length === 0 || own.some((tenant) => hasPort(tenant, port.name));
  };
  const sides = {
    left: nexthops,
    right: index.getPeerPorts(nexthops).filter(isShown),
    getLinkStatus: createLinkStatusLookup(
      index,
      paths.flatMap(({ sources }) => sources),
    ),
  };
  const explanations = all.map((route) => renderRouteExplanation(index, route));
  return {
    nexthops,
    diagram:
      nexthops.length === 0 ? null : new GraphDiagram(index, sides, `Forward and return paths to ${network}`),
    sections: all.length === 0 ? [] : [h("section", {}, h("h2", {}, "Rule evaluation"), ...explanations)],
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
