import { nbctlFix, showRowFix } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import type { ZoneView } from "#core/model/index";
import { switchPortRef } from "#core/model/index";
import { PEER_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";

/**
 * Builds the commands for a router port to which several switch ports are connected. They never delete the port that
 * ovn-northd uses, or a port that is named after the zone, which Incus needs. If that leaves no port to delete, or if
 * ovn-northd uses none, they only show the ports.
 */
export function extraSwitchPortFixes(zone: string, view: ZoneView, routerPort: string): Fix[] {
  const ports = view.nbIndexes.switchPortByRouterPort.find(routerPort);
  const peer = PEER_OPTION.get(view.sbIndexes.portByName.get(routerPort));
  const unused = ports.filter(({ name }) => name !== peer && !name.endsWith(`-${view.identity.name}`));
  if (unused.length === 0 || !ports.some(({ name }) => name === peer))
    return ports.map((port) => showRowFix(zone, switchPortRef(port)));
  return unused.map(({ name }) => ({
    ...nbctlFix(zone, [nbCommand("lsp-del", [name], ["--if-exists"])]),
    condition: "this switch port is no longer needed",
  }));
}
