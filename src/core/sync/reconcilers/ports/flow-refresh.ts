/**
 * Refreshes the flows of a router port after the tunnel key of its transit switch port has changed. Work keys are
 * switch port names.
 *
 * ovn-northd gives a new port a key, which the key from IC-SB then replaces. Before OVN 24.03.2, ovn-controller keeps
 * the old key in the flows of the router port until that port's binding changes. The refresh has three steps, each of
 * which waits for the previous one, so that a controller that is killed leaves no step undone:
 *
 * 1. When SB has the requested key, set `REFRESH_OPTION` on the binding of the router port.
 * 2. Record the key in `REFRESHED_KEY` of the switch port.
 * 3. Remove the option if ovn-northd has not done so after `REMOVAL_GRACE_PERIOD_MS`.
 */
import type { ZoneView } from "#core/model/index";
import {
  isColumnChanged,
  isOptionChanged,
  memoizePerPass,
  oldAndNewRows,
  symmetricDifference,
} from "#core/model/index";
import { getNorthdVersion, versionHasBehavior } from "#core/model/releases/releases";
import {
  NORTHD_VERSION_OPTION,
  PEER_OPTION,
  REFRESH_OPTION,
  REFRESHED_KEY,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";
import { listLocalTransitPorts } from "../shared/monitor-conditions.ts";
import { getPortIndexes } from "./tables.ts";

/** How long ovn-northd has to remove the option. It does so at once, unless it is stopped or busy. */
const REMOVAL_GRACE_PERIOD_MS = 5000;

export const flowRefreshReconciler: Reconciler = {
  name: "flow-refresh",
  writes: ["nb", "sb"],
  dependsOnLeader: false,
  gracePeriod: {
    listSubjects: (view) =>
      view.sbIndexes.portByOption
        .find(REFRESH_OPTION.name)
        .map(({ logical_port: name }) => ({ name, isFaulty: true, periodMs: REMOVAL_GRACE_PERIOD_MS })),
    keysForSubject: (view, name) =>
      view.sbIndexes.portByName.find(name).map((binding) => keysForBinding(view, binding)),
  },
  watches: {
    nb: {
      NB_Global: (change) => (isOptionChanged(change, NORTHD_VERSION_OPTION) ? ALL_KEYS : []),
      Logical_Switch: (change, view) => {
        if (!oldAndNewRows(change).some(TRANSIT_SWITCH_KEY.has)) return [];
        const moved = isOptionChanged(change, TRANSIT_SWITCH_KEY)
          ? oldAndNewRows(change).flatMap(({ ports }) => ports)
          : symmetricDifference(change.old?.ports, change.new?.ports);
        return keysForPorts(view, view.nb.Logical_Switch_Port.follow(moved));
      },
      Logical_Switch_Port: (change, view) => keysForPorts(view, oldAndNewRows(change)),
    },
    sb: {
      Port_Binding: (change, view) =>
        (["logical_port", "tunnel_key", "options"] as const).some((column) => isColumnChanged(change, column))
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
    const { port, peer, key } = link;
    // The key may return to the recorded value, and that is a change too.
    if (key !== TUNNEL_KEY_OPTION.get(port)) recordKey(view, plan, port, null);
    else if (key === REFRESHED_KEY.get(port)) {
      if (view.graceTimers.getState(peer.logical_port) === "expired") setOption(view, plan, peer, null);
    } else if (key === REFRESH_OPTION.get(peer) || view.refreshedPorts.has(name, key))
      recordKey(view, plan, port, key);
    else setOption(view, plan, peer, key);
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
  return binding && peer && { port, binding, peer, key: String(binding.tunnel_key) };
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

function recordKey(view: ZoneView, plan: Plan, port: LogicalSwitchPort, key: string | null): void {
  updateRow(view, plan, "nb", "Logical_Switch_Port", port, {
    columns: {},
    mapKeys: { external_ids: { [REFRESHED_KEY.name]: key } },
    why: `flow-refresh: record the tunnel key that the flows of port ${port.name} use`,
  });
}

function setOption(view: ZoneView, plan: Plan, peer: PortBinding, key: string | null): void {
  updateRow(view, plan, "sb", "Port_Binding", peer, {
    columns: {},
    mapKeys: { options: { [REFRESH_OPTION.name]: key } },
    why: `flow-refresh: ovn-controller before 24.03.2 keeps the old tunnel key of port ${PEER_OPTION.get(peer)}`,
  });
}

/**
 * Lists the registered ports whose refresh waits for ovn-northd to apply their tunnel key. A port is omitted if
 * another port has the key and also requests it, because ovn-northd then keeps ignoring one of the requests.
 */
export function listPortsAwaitingKey(view: ZoneView): string[] {
  const isContested = ({ port, binding }: Link) =>
    view.sbIndexes.portByDatapath.find(binding.datapath).some(({ logical_port: name, tunnel_key: key }) => {
      const holder = view.nbIndexes.switchPortByName.get(name);
      return [port, holder].every((row) => TUNNEL_KEY_OPTION.get(row) === String(key));
    });
  return view.icSbIndexes.portByZone.find(view.zone).flatMap(({ logical_port: name }) => {
    const link = findLink(view, view.nbIndexes.switchPortByName.get(name));
    if (link === undefined || link.key === TUNNEL_KEY_OPTION.get(link.port)) return [];
    return isContested(link) ? [] : name;
  });
}
