import { nbctlFix } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import type { ZoneView } from "#core/model/index";
import { PEER_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";

/**
 * Returns the redundant switch ports when several switch ports are connected to one router port. One port is
 * kept and is not returned. A port that is named after the zone is preferred, because Incus leaves the old
 * port behind when a zone is renamed. Otherwise, the port that ovn-northd uses is kept.
 */
export function listExtraSwitchPorts(view: ZoneView, routerPort: string): LogicalSwitchPort[] {
  const peer = PEER_OPTION.get(view.sbIndexes.portByName.get(routerPort));
  const rank = ({ name }: LogicalSwitchPort) =>
    `${name.endsWith(`-${view.identity.name}`) ? 0 : 1} ${name === peer ? 0 : 1} ${name}`;
  return view.nbIndexes.switchPortByRouterPort
    .find(routerPort)
    .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))
    .slice(1);
}

/** Deletes an extra switch port, but not its router port. */
export function deleteExtraSwitchPortFix(zone: string, name: string): Fix {
  return {
    ...nbctlFix(zone, [nbCommand("lsp-del", [name], ["--if-exists"])]),
    condition: "this switch port is no longer needed",
  };
}
