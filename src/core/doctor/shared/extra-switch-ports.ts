import type { Fix } from "#core/diagnostics/fixes";
import { nbctlFix } from "#core/diagnostics/fixes";
import type { ZoneView } from "#core/model/index";
import type { LogicalSwitchPort } from "#core/schema/nb";

/**
 * Returns all but one of the switch ports that are connected to a router port. The port to keep is the one
 * named after the zone, because Incus leaves the old port behind when a zone is renamed. Otherwise it is the
 * port that ovn-northd uses.
 */
export function listExtraSwitchPorts(view: ZoneView, routerPort: string): LogicalSwitchPort[] {
  const peer = view.sbIndexes.portByName.get(routerPort)?.options.get("peer");
  const rank = ({ name }: LogicalSwitchPort) =>
    `${name.endsWith(`-${view.identity.name}`) ? 0 : 1} ${name === peer ? 0 : 1} ${name}`;
  return view.nbIndexes.switchPortByRouterPort
    .find(routerPort)
    .toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1))
    .slice(1);
}

/** Deletes an extra switch port, but not its router port. */
export function deleteExtraSwitchPortFix(zone: string, name: string): Fix {
  return {
    ...nbctlFix(zone, ["--if-exists", "lsp-del", name]),
    condition: "this switch port is the leftover",
  };
}
