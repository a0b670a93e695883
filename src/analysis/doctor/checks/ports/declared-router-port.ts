import { defineCheck } from "#analysis/doctor/model/check";
import { findPortOwner } from "#deployment/ports/resolved-ports";

export const declaredRouterPort = defineCheck({
  code: "IC0425",
  name: "declared-router-port",
  subject: "tenant",
  severity: "note",
  title: "a router port that is declared in IC-NB exchanges no routes and cannot fail over",
  *find(deployment) {
    // Each zone has its own copy of a port without a chassis, so no route to another zone can use it.
    for (const { _uuid: uuid, name, type, chassis } of deployment.ic.icNb.Transit_Switch_Port)
      if (type === "router" && chassis !== "")
        yield {
          zone: findPortOwner(deployment, name)?.name ?? null,
          text: `port ${name} was declared with tsp-add, so it exchanges no routes and cannot fail over`,
          rows: [{ database: "icNb", table: "Transit_Switch_Port", uuid, name }],
          fix: [],
        };
  },
});
