import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import {
  findIcRoutesOnSwitch,
  getPortAggregates,
  groupByKeys,
  listRouterTransitPorts,
  routerRef,
  toRowRef,
} from "#core/model/index";
import { ADVERTISE_OPTION, ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import { listContributors } from "#core/sync/reconcilers/index";

/** Reports the aggregates that have no contributor on any of the transit ports to which they apply. */
export const aggregateEmpty = defineCheck({
  code: "IC0638",
  name: "aggregate-empty",
  subject: "tenant",
  severity: "warning",
  title: "an aggregate is not advertised because it contains no route",
  requires: "inferred-ic",
  *findIn({ name: zone, view }) {
    // Draining a zone also disables this option.
    if (!ADVERTISE_OPTION.get(view)) return;
    for (const router of view.nb.Logical_Router) {
      const configured = listRouterTransitPorts(view, router).flatMap((port) =>
        getPortAggregates(port).aggregates.map((aggregate) => ({ port, aggregate })),
      );
      for (const [text, uses] of groupByKeys(configured, ({ aggregate }) => [aggregate.text])) {
        const isUsed = uses.some(
          ({ port, aggregate }) =>
            findIcRoutesOnSwitch(view, port.transitSwitch, text).some(
              (route) => ROUTE_ROUTER_KEY.get(route) === router._uuid,
            ) || listContributors(view, port, aggregate).length > 0,
        );
        const aggregate = uses[0]?.aggregate;
        if (isUsed || aggregate === undefined) continue;
        yield {
          zone,
          text: `aggregate ${text} is not advertised: it contains no route of ${router.name} that can be advertised`,
          rows: [toRowRef(aggregate.decidedBy)],
          key: [routerRef(router), text],
          fix: inspectRouteFixes(zone, aggregate.decidedBy, text),
        };
      }
    }
  },
});
