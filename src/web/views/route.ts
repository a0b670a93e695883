import type { TopologyDestination, TransitRoute } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { formatNameList, MAX_LISTED_NAMES } from "#core/util/summarize-names";
import { renderLink } from "../components/link.ts";
import { renderNameList } from "../components/name-list.ts";
import { renderPrefixHealth } from "../components/prefix-health.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderOutgoingRoutes, renderRouteState } from "../components/route-table.ts";
import { renderRuleEvaluation } from "../components/rule-evaluation.ts";
import { renderHtmlTable } from "../components/table.ts";
import { renderLeakWarning } from "../components/tenant-reach.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import { createLinkStatusLookup } from "../model/link-status.ts";
import { NetworkIndex } from "../model/networks.ts";
import { countVerdicts } from "../model/paths.ts";
import type { PrefixUse } from "../model/prefix-tenants.ts";
import { countTenants, findRoutePaths, listPrefixUses } from "../model/prefix-tenants.ts";
import { getRouteTenant } from "../model/tenants.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { renderDetails } from "../util/expansions.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

/**
 * Builds the view of the routes to a prefix. If several tenants use the prefix and none is selected, it lists them.
 *
 * @param tenantName restricts the view to a tenant
 */
export function buildRouteView(index: TopologyIndex, prefix: string, tenantName?: string): WebView {
  const network = networkKey(prefix);
  const networks = new NetworkIndex(index.topology);
  const all = index.getRoutesToNetwork(network);
  const own = all.filter((route) => getRouteTenant(route) === tenantName);
  // A link can be older than the division of its switch into tenants.
  const isShared = own.length === 0 && all.some(({ transitSwitch }) => transitSwitch === tenantName);
  const tenant = isShared ? null : (tenantName ?? null);
  const routes = tenant === null ? all : own;
  const uses = tenant === null ? listPrefixUses(index, networks, network) : [];
  if (countTenants(uses) > 1 || (uses.length > 0 && routes.length === 0))
    return buildTenantList(network, uses);
  if (routes.length === 0) return buildNotFoundView(index.topology, `route to ${prefix}`);
  const aggregate = routes.some(({ state }) => state === "advertised")
    ? undefined
    : routes.find(({ suppressedBy }) => suppressedBy)?.suppressedBy;
  const isAggregate = routes.some((route) => route.isAggregate);
  const tenants = new Set(routes.map(getRouteTenant));
  const contributors = isAggregate
    ? index.topology.routes.filter(
        (route) => route.suppressedBy === network && tenants.has(getRouteTenant(route)),
      )
    : [];
  const paths = findRoutePaths(index, network, routes);
  const { nexthops, diagram, sections } = buildRouteDetails(index, network, routes, paths);
  return {
    kind: "Route",
    title: network,
    facts: [
      ...(isAggregate ? ["aggregate"] : []),
      ...(aggregate === undefined ? [] : [`suppressed by aggregate ${aggregate}`]),
      describeNexthops(nexthops),
      ...describeVerdicts(countVerdicts(paths)),
      ...renderLeakWarning(index, [...tenants]),
      ...(tenant === null ? [] : renderOtherTenantsLink(index, networks, network)),
    ],
    diagram,
    sections: [
      renderPathTable(index.topology, `Reachability of ${network}`, paths),
      renderOutgoingRoutes(index, contributors, "transit", "Contributors"),
      ...sections,
    ],
  };
}

function buildTenantList(prefix: string, uses: readonly PrefixUse[]): WebView {
  const table = renderHtmlTable("Tenants", uses, [
    {
      title: "Tenant",
      cell: ({ target, tenants }) => renderNameList(tenants.map((name) => renderLink(target, name))),
    },
    { title: "State", cell: ({ health }) => health.tenantState },
    { title: "Router", cell: ({ owners }) => renderNameList(owners) },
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

/** Builds the diagram and the rule evaluation of some routes to a network, and of the aggregates that replace them. */
export function buildRouteDetails(
  index: TopologyIndex,
  network: string,
  routes: readonly TransitRoute[],
  paths: readonly TopologyDestination[],
): Pick<WebView, "diagram" | "sections"> & { readonly nexthops: readonly AttachedPort[] } {
  const all = [...routes, ...new Set(routes.flatMap((route) => findAggregates(index, route)))];
  const nexthops = [...index.ports.values()].filter(({ port }) =>
    all.some((route) => route.port === port.name),
  );
  const sides = {
    left: nexthops,
    right: index.getPeerPorts(nexthops),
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
  const { zone, router, transitSwitch, state, prefix } = route;
  const step = (
    title: string,
    evaluationIndex: number | null,
    zones: readonly string[],
    isOpen: boolean,
    mark: readonly (Node | string | number | null)[],
    introduction: HTMLElement | null = null,
  ) => {
    const rules = renderRuleEvaluation(index, evaluationIndex, zones);
    const head = [h("span", {}, title), ...mark];
    if (rules === null) return h("p", { class: "step" }, ...head);
    return renderDetails(
      [zone, router, transitSwitch, title].join(),
      { open: isOpen },
      h("summary", {}, ...head),
      introduction,
      rules,
    );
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
    ...index.getOutcomes(route).map((outcome) => {
      const routers = formatRouters(outcome.ports);
      return step(
        `Learning at ${formatNameList(routers)}`,
        outcome.ruleChain,
        [...new Set(outcome.ports.flatMap((name) => index.ports.get(name)?.port.zone ?? []))],
        outcome.state !== "learned",
        renderRouteState(index, outcome.state, outcome.ruleChain),
        routers.length > MAX_LISTED_NAMES
          ? h("p", { class: "step" }, `Routers: ${routers.join(", ")}`)
          : null,
      );
    }),
  );
}
