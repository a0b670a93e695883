import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";
import { translatesAddresses } from "#analysis/fixes/gateway-fixes";

export const portOnGatewayRouter = defineFaultCheck({
  code: "IC0406",
  name: "port-on-gateway-router",
  severity: "error",
  title: "a gateway router is attached to a transit switch",
  refine: ({ row, text }, { view }) => {
    const router = view.nbIndexes.routerByPort.get(row.uuid);
    if (router === undefined || !translatesAddresses(router)) return {};
    return {
      text: `${text}; the router's NAT rules or load balancers depend on that option, so attach a separate distributed router instead`,
    };
  },
});
