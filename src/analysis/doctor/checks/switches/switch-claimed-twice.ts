import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { nbctlFix } from "#analysis/fixes/fixes";
import { changeElement } from "#analysis/fixes/nb-writes";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";

export const switchClaimedTwice = defineCheck({
  code: "IC0302",
  name: "switch-claimed-twice",
  subject: "interconnection",
  severity: "error",
  title: "two logical switches or routers are marked as the same transit switch or router",
  requires: "inferred-ic",
  findIn: reportDiagnostics({
    reasons: ["duplicate-transit-marker"],
    getSeverity: ({ subject: { table, uuid } }, { view: { nb } }) => {
      const hasRouterPort = nb.Logical_Switch.get(uuid)?.ports.some(
        (port) => nb.Logical_Switch_Port.get(port)?.type === "router",
      );
      return table === "Logical_Router" || hasRouterPort === true ? "error" : "warning";
    },
    fix: ({ subject: { table, uuid } }, { name }) => [
      table === "Logical_Switch"
        ? nbctlFix(name, [changeElement("remove", table, uuid, "other_config", TRANSIT_SWITCH_KEY.name)])
        : nbctlFix(name, [changeElement("remove", table, uuid, "options", TRANSIT_ROUTER_OPTION.name)]),
    ],
  }),
});
