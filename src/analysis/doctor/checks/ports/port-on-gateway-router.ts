import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";
import { needsPinnedChassis } from "#analysis/fixes/gateway-fixes";

export const portOnGatewayRouter = defineCheck({
  code: "IC0406",
  name: "port-on-gateway-router",
  subject: "interconnection",
  severity: "error",
  title: "a gateway router is attached to a transit switch",
  requires: [],
  findIn: reportPortFaults(({ row, text }, { view }) => {
    const router = view.nbIndexes.routerByPort.get(row.uuid);
    if (router === undefined || !needsPinnedChassis(view, router)) return {};
    return {
      text: `${text}; the router's NAT rules or load balancers depend on that option, so attach a separate distributed router instead`,
    };
  }),
});
