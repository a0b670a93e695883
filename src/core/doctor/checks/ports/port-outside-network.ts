import { nbctlFix, quoteCtlValue } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";
import { suggestFreeAddress } from "#core/doctor/shared/transit-addresses";
import { networkKey } from "#core/model/index";

export const portOutsideNetwork = defineDiagnosticCheck({
  code: "IC0410",
  name: "port-outside-network",
  severity: "error",
  title: "a router port is not in the same subnet as the other zones' ports",
  reasons: ["nexthop-not-on-network"],
  // Report one finding per port instead of one per route, because a single port can affect thousands of
  // routes.
  getKey: ({ decidedBy }) => decidedBy?.uuid ?? "",
  fix: ({ decidedBy }, { name, view }) => {
    const port = decidedBy?.name ?? "";
    const [switchPort] = view.nbIndexes.switchPortByRouterPort.find(port);
    const binding = view.icSbIndexes.portByName.get(switchPort?.name ?? "");
    const address =
      binding === undefined ? null : suggestFreeAddress(view, binding.transit_switch, binding.logical_port);
    // This port may already be in the same subnet as most ports on the transit switch. In that case, another
    // zone's port has the wrong address.
    const own = view.nbIndexes.routerPortByName.get(port)?.networks ?? [];
    if (address !== null && own.some((one) => networkKey(one) === networkKey(address))) return [];
    const argv = ["set", "Logical_Router_Port", port, `networks=${quoteCtlValue(address ?? "ADDRESS")}`];
    return [nbctlFix(name, argv, address === null ? { placeholders: ["ADDRESS"] } : {})];
  },
});
