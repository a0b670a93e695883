import { defineCheck } from "#analysis/doctor/model/check";
import { useRouterAddressesFix } from "#analysis/fixes/automatic-fixes";
import { nbctlFix } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { findTransitSwitchOfPort, routerPortRef, switchPortRef } from "#core/model/index";
import { hostKey, parsePortAddresses } from "#core/net/port-addresses";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";

/**
 * Reports switch ports whose address differs from the address of the connected router port. A mismatch
 * matters because other routers in the zone send packets to the switch port's MAC address.
 */
export const portAddressMismatch = defineCheck({
  code: "IC0409",
  name: "port-address-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "a switch port's address does not match its router port",
  requires: "inferred-ic",
  *findIn({ name, view }) {
    for (const port of view.nbIndexes.switchPortByType.find("router")) {
      const routerPort = findConnectedRouterPort(view, port.name);
      if (routerPort === undefined || findTransitSwitchOfPort(view, port) === undefined) continue;
      const own = hostKey(routerPort.mac);
      const fits = port.addresses.some(
        (text) => text === "router" || hostKey(parsePortAddresses(text)?.mac ?? "") === own,
      );
      if (fits) continue;
      const configured = port.addresses.length === 0 ? "no address" : `address ${port.addresses.join(", ")}`;
      const kept = port.addresses.filter((text) => text === "unknown");
      const hasLocalPeer = view.nbIndexes.switchByPort
        .get(port._uuid)
        ?.ports.some(
          (uuid) => uuid !== port._uuid && view.nb.Logical_Switch_Port.get(uuid)?.type === "router",
        );
      yield {
        zone: name,
        severity: hasLocalPeer === true ? "error" : "warning",
        text: `switch port ${port.name} has ${configured}, but router port ${routerPort.name} has ${routerPort.mac}`,
        rows: [switchPortRef(port), routerPortRef(routerPort)],
        key: [switchPortRef(port), ...port.addresses],
        faults: [createFaultId("router-mac-missing", name, port._uuid)],
        fix: [
          port.addresses.length === 0
            ? useRouterAddressesFix(name, port)
            : nbctlFix(name, [nbCommand("lsp-set-addresses", [port.name, "router", ...kept])]),
        ],
      };
    }
  },
});
