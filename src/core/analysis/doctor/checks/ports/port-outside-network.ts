import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import {
  buildAddressFix,
  buildNetworkCommands,
  findCommonNetwork,
  listOtherPorts,
  suggestFreeAddress,
} from "#core/analysis/doctor/shared/transit-addresses";
import { networkKey } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";

export const portOutsideNetwork = defineDiagnosticCheck({
  code: "IC0410",
  name: "port-outside-network",
  severity: "error",
  title: "a router port is not in the same subnet as the other zones' ports",
  reasons: ["nexthop-not-on-network"],
  // Report one finding per port instead of one per route, because a single port can affect thousands of
  // routes.
  getKey: ({ decidedBy }) => decidedBy?.uuid ?? "",
  fix: ({ subject, decidedBy }, { name, view }) => {
    const port = decidedBy?.name ?? "";
    const [switchPort] = view.nbIndexes.switchPortByRouterPort.find(port);
    const binding = view.icSbIndexes.portByName.get(switchPort?.name ?? "");
    const isIpv6 = view.icSb.Route.get(subject.uuid)?.nexthop.includes(":") === true;
    const network = binding && findCommonNetwork(view, binding.transit_switch, isIpv6 ? 6 : 4);
    if (binding === undefined || network === undefined)
      return [buildAddressFix(name, buildNetworkCommands(port, "ADDRESS"))];
    const own = view.nbIndexes.routerPortByName.get(port)?.networks ?? [];
    // This port may already be in the same subnet as most ports on the transit switch. In that case, another
    // zone's port has the wrong address.
    if (own.some((one) => networkKey(one) === networkKey(formatPrefix(network)))) return [];
    // Keep the existing address if another port is in the same subnet, because traffic may still depend on
    // this address.
    const shared = listOtherPorts(view, binding.transit_switch, binding.logical_port)
      .flatMap(({ address }) => address.split(" ").slice(1))
      .map((one) => networkKey(one));
    const unused = own.filter((one) => one.includes(":") === isIpv6 && !shared.includes(networkKey(one)));
    const address = suggestFreeAddress(view, binding, network) ?? "ADDRESS";
    return [
      buildAddressFix(name, buildNetworkCommands(port, address, unused.length === 1 ? unused[0] : undefined)),
    ];
  },
});
