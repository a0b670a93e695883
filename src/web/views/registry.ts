import type { TopologyIndex } from "../model/topology-index.ts";
import type { ViewLocation } from "../model/view-location.ts";
import { buildFindingsView } from "./findings.ts";
import { buildRouterView } from "./logical-router.ts";
import { buildNetworkView } from "./network.ts";
import { buildOverview } from "./overview.ts";
import { buildPathsView } from "./paths.ts";
import { buildRouteView } from "./route.ts";
import { buildTransitDatapathView } from "./transit.ts";
import type { WebView } from "./view.ts";
import { buildZoneView } from "./zone.ts";

export function buildView(index: TopologyIndex, target: ViewLocation): WebView {
  switch (target.view) {
    case "overview":
      return buildOverview(index);
    case "zone":
      return buildZoneView(index, target.zone);
    case "switch":
      return buildTransitDatapathView(index, "switch", target.name);
    case "transit-router":
      return buildTransitDatapathView(index, "router", target.name);
    case "router":
      return buildRouterView(index, target.zone, target.router);
    case "route":
      return buildRouteView(index, target.prefix, target.tenant);
    case "paths":
      return buildPathsView(index);
    case "network":
      return buildNetworkView(index, target);
    case "findings":
      return buildFindingsView(index, target.code);
  }
}
