/**
 * Refreshes the flows of a router port after the tunnel key of its transit switch port has changed. Work keys are
 * switch port names.
 *
 * ovn-northd gives a new port a key, which the key from IC-SB then replaces. Before OVN 24.03.2, ovn-controller keeps
 * the old key in the flows of the router port until that port's binding changes. The controller therefore writes the
 * key that SB has to `virtual_parent` of that binding. OVN uses the column only for virtual ports. A port that requests
 * no key needs the mark too: ovn-northd gives a withdrawn port another key when a new port requests the old one.
 *
 * The controller never removes the mark, because the server can merge two changes into none before it notifies
 * ovn-controller. For the same reason, the mark is not an option, which ovn-northd would remove within milliseconds.
 */
import type { ZoneView } from "#core/model/index";
import { isColumnChanged, isOptionChanged, memoizePerPass, oldAndNewRows } from "#core/model/index";
import { getNorthdVersion, versionHasBehavior } from "#core/model/releases/releases";
import { NORTHD_VERSION_OPTION, PEER_OPTION, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";
import { listLocalTransitPorts } from "../shared/monitor-conditions.ts";
import { listPortsChangingTransitSwitch } from "./switch-changes.ts";
import { getPortIndexes } from "./tables.ts";

export const flowRefreshReconciler: Reconciler = {
  name: "flow-refresh",
  writes: ["sb"],
  dependsOnLeader: false,
  watches: {
    nb: {
      NB_Global: (change) => (isOptionChanged(change, NORTHD_VERSION_OPTION) ? ALL_KEYS : []),
      Logical_Switch: (change, view) => keysForPorts(view, listPortsChangingTransitSwitch(view, change)),
      Logical_Switch_Port: (change, view) => keysForPorts(view, oldAndNewRows(change)),
    },
    sb: {
      Port_Binding: (change, view) =>
        (["logical_port", "tunnel_key", "options", "virtual_parent"] as const).some((column) =>
          isColumnChanged(change, column),
        )
          ? oldAndNewRows(change).flatMap((binding) => keysForBinding(view, binding))
          : [],
    },
  },
  keys: (view) =>
    keysForPorts(
      view,
      listLocalTransitPorts(view).flatMap(({ row }) => row ?? []),
    ),
  plan(name, view, plan) {
    if (view.zone === null) return;
    if (view.pendingPorts.has(name)) return plan.waitForRows();
    const link = findLink(view, view.nbIndexes.switchPortByName.get(name));
    if (link === undefined) return;
    updateRow(view, plan, "sb", "Port_Binding", link.peer, {
      columns: { virtual_parent: `interconn-peer-key-${link.key}` },
      why: `flow-refresh: ovn-controller before 24.03.2 keeps the old tunnel key of port ${name}`,
    });
  },
};

/** A transit switch port whose router port can have outdated flows. */
interface Link {
  readonly port: LogicalSwitchPort;
  /** The binding of the switch port. */
  readonly binding: PortBinding;
  /** The binding of the router port. */
  readonly peer: PortBinding;
  /** The current tunnel key of the switch port. */
  readonly key: string;
}

function findLink(view: ZoneView, port: LogicalSwitchPort | undefined): Link | undefined {
  if (port === undefined || !needsRefresh(view, port)) return undefined;
  const binding = view.sbIndexes.portByName.get(port.name);
  const peer = view.sbIndexes.portByName.get(PEER_OPTION.get(binding));
  // Several switch ports can name one router port, but its flows lead to only one of them.
  if (binding === undefined || peer === undefined || PEER_OPTION.get(peer) !== port.name) return undefined;
  return { port, binding, peer, key: String(binding.tunnel_key) };
}

function needsRefresh(view: ZoneView, port: LogicalSwitchPort): boolean {
  return port.type === "router" && mayKeepOldKeys(view) && view.nbIndexes.switchByPort.has(port._uuid);
}

const mayKeepOldKeys = memoizePerPass((view: ZoneView) => {
  const version = getNorthdVersion(view);
  return version === null || versionHasBehavior(version, "keeps-old-peer-key");
});

function keysForPorts(view: ZoneView, ports: readonly LogicalSwitchPort[]): string[] {
  return ports.filter((port) => needsRefresh(view, port)).map(({ name }) => name);
}

/** Returns the work key of a binding that belongs to a switch port or to its router port. */
function keysForBinding(view: ZoneView, binding: PortBinding): string[] {
  const bindings = [binding, ...getPortIndexes(view).sbPortByPeer.find(binding.logical_port)];
  return keysForPorts(
    view,
    bindings.flatMap(({ logical_port: name }) => view.nbIndexes.switchPortByName.find(name)),
  );
}

/**
 * Lists the registered ports whose refresh waits for ovn-northd to apply their tunnel key. A port is omitted if
 * another port has the key and also requests it, because ovn-northd then keeps ignoring one of the requests.
 */
export function listPortsAwaitingKey(view: ZoneView): string[] {
  const isContested = ({ port, binding }: Link) => {
    const requested = TUNNEL_KEY_OPTION.get(port);
    return view.sb.Port_Binding.index("tunnel_key")
      .find(Number(requested))
      .filter(({ datapath }) => datapath === binding.datapath)
      .some(
        ({ logical_port: name }) =>
          TUNNEL_KEY_OPTION.get(view.nbIndexes.switchPortByName.get(name)) === requested,
      );
  };
  return view.icSbIndexes.portByZone.find(view.zone).flatMap(({ logical_port: name }) => {
    const link = findLink(view, view.nbIndexes.switchPortByName.get(name));
    if (link === undefined || link.key === TUNNEL_KEY_OPTION.get(link.port)) return [];
    return isContested(link) ? [] : name;
  });
}
