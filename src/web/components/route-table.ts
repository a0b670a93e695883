/** Tables of outgoing and incoming routes. */
import type { RouteState, TransitRoute } from "#analysis/topology/model";
import { describeRouter } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { getRouteTenant } from "../model/tenants.ts";
import type { IncomingRoute, TopologyIndex } from "../model/topology-index.ts";
import type { Child, IconName } from "../util/dom.ts";
import { h, icon } from "../util/dom.ts";
import { renderLink } from "./link.ts";
import type { HtmlTableColumn } from "./table.ts";
import { renderHtmlTable } from "./table.ts";

const STATE_ICONS: Readonly<Record<RouteState, IconName>> = {
  advertised: "ok",
  learned: "ok",
  aggregated: "off",
  filtered: "failed",
  pending: "unknown",
};

/**
 * Renders the state of a route, including the reason if the route was filtered.
 *
 * @param evaluationIndex index of the route's rule evaluation in `Topology.ruleChains`
 */
export function renderRouteState(
  index: TopologyIndex,
  state: RouteState,
  evaluationIndex: number | null,
): Child[] {
  const results = evaluationIndex === null ? undefined : index.topology.ruleChains[evaluationIndex]?.checks;
  const stop = results?.find((result) => result.state === "rejected");
  const why =
    state === "filtered" && stop?.reason !== undefined ? `: ${stop.reason.replaceAll("-", " ")}` : "";
  return [h("span", { class: `state ${state}` }, icon(STATE_ICONS[state]), `${state}${why}`)];
}

function renderPrefixLink(route: TransitRoute): HTMLElement {
  const prefix = networkKey(route.prefix);
  return renderLink({ view: "route", prefix, tenant: getRouteTenant(route) }, prefix);
}

/**
 * Renders a table of outgoing routes. Returns null if there are no routes.
 *
 * @param common a property that has the same value for all routes, or null. The column for that property is omitted.
 */
export function renderOutgoingRoutes(
  index: TopologyIndex,
  routes: readonly TransitRoute[],
  common: "transit" | "zone" | "router" | null,
  title = "Outgoing routes",
): HTMLElement | null {
  if (routes.length === 0) return null;
  const nameRouter = ({ router, port }: TransitRoute) =>
    describeRouter({ router, routerId: index.ports.get(port ?? "")?.port.routerId });
  const from = {
    title: "From",
    cell: (route: TransitRoute) => `${route.zone} / ${nameRouter(route) ?? "?"}`,
  };
  const scopeColumns: Readonly<Record<NonNullable<typeof common>, readonly HtmlTableColumn<TransitRoute>[]>> =
    {
      transit: [from],
      zone: [{ title: "Router", cell: nameRouter }, TRANSIT_SWITCH_COLUMN],
      router: [TRANSIT_SWITCH_COLUMN],
    };
  return renderHtmlTable(title, routes, [
    { title: "Prefix", cell: (route) => renderPrefixLink(route) },
    ...(common === null ? [from, TRANSIT_SWITCH_COLUMN] : scopeColumns[common]),
    {
      title: "State",
      cell: ({ state, ruleChain: evaluationIndex }) => renderRouteState(index, state, evaluationIndex),
    },
    { title: "Origin", cell: ({ origin, isAggregate }) => (isAggregate ? "aggregate" : (origin ?? "")) },
  ]);
}

const TRANSIT_SWITCH_COLUMN: HtmlTableColumn<TransitRoute> = {
  title: "Transit switch",
  cell: ({ transitSwitch: name }) => renderLink({ view: "switch", name }, name),
};

export function renderIncomingRoutes(
  index: TopologyIndex,
  routes: readonly IncomingRoute[],
  common: "zone" | "router",
): HTMLElement | null {
  if (routes.length === 0) return null;
  const into: HtmlTableColumn<IncomingRoute> = {
    title: "Router",
    cell: ({ port }) => describeRouter(index.ports.get(port)?.port ?? { router: null }) ?? port,
  };
  return renderHtmlTable("Incoming routes", routes, [
    { title: "Prefix", cell: ({ route }) => renderPrefixLink(route) },
    { title: "From", cell: ({ route: { zone } }) => renderLink({ view: "zone", zone }, zone) },
    { title: "Transit switch", cell: ({ route }) => TRANSIT_SWITCH_COLUMN.cell(route) },
    ...(common === "zone" ? [into] : []),
    { title: "State", cell: ({ outcome }) => renderRouteState(index, outcome.state, outcome.ruleChain) },
  ]);
}
