/** Finds the routers that the remaining rows show to have lost a port on a transit switch. They stay in their tenants. */
import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizeByIdentity } from "#core/model/index";
import { CREATOR_KEY, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "../state/deployment-state.ts";
import { findFormerSwitch, listDisconnectedGatewayPorts } from "./former-switches.ts";
import { listSettingOwners } from "./port-manifests.ts";
import type { RouterMember } from "./routing-domains.ts";

/** A router port that is no longer connected to its transit switch. */
export interface LostLink {
  readonly transit: string;
  readonly router: RouterMember;
  readonly routerPort: LogicalRouterPort;
  /** The manifest that had attached the port, if the remaining rows name exactly one. */
  readonly owner: string | undefined;
}

/** Returns the lost links of all zones that were read, by the name of the transit switch. */
export const groupLostLinks = memoizeByIdentity((deployment: DeploymentState) => {
  const links = [...deployment.loadedZones.values()].flatMap(({ name: zone, view }) =>
    listDisconnectedGatewayPorts(view).flatMap((routerPort): LostLink[] => {
      const row = view.nbIndexes.routerByPort.get(routerPort._uuid);
      const transit = findFormerSwitch(view, routerPort);
      if (row === undefined || transit === undefined) return [];
      const router = { kind: "router", zone, uuid: row._uuid } as const;
      return [{ transit, router, routerPort, owner: findFormerOwner(view, row, routerPort) }];
    }),
  );
  return groupByKeys(links, ({ transit }) => [transit]);
});

/**
 * The owner is recorded on the switch port, which is usually the row that was deleted. The same manifest usually owns
 * the filters of the router port, or the router's other transit ports.
 */
function findFormerOwner(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): string | undefined {
  const listCreators = ({ name }: LogicalRouterPort) =>
    view.nbIndexes.switchPortByRouterPort
      .find(name)
      .flatMap((row) => (WITHDRAWN_KEY.has(row) ? [] : (CREATOR_KEY.get(row) ?? [])));
  const candidates = [
    listCreators(port),
    listSettingOwners(port),
    listRouterPorts(view, router).flatMap(listCreators),
  ];
  const [only, other] = new Set(candidates.find(({ length }) => length > 0));
  return other === undefined ? only : undefined;
}
