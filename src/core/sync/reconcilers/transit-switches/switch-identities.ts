/**
 * Records which Transit_Switch row each copy represents, and withdraws the ports that are left over from a deleted
 * switch with the same name (see `recreated-switches.ts`). Work keys are transit switch names.
 *
 * The marks of the ports and the new record are written in one transaction. The `port-bindings` reconciler then
 * deletes the bindings of the marked ports, which also removes their routes.
 */
import type { ZoneView } from "#core/model/index";
import {
  findContendedTransitSwitch,
  findFormerSwitchUuid,
  findMarkedTransitSwitch,
  findSwitchForTransitSwitch,
  formatSwitchIdentity,
  isColumnChanged,
  isOptionChanged,
  listLeftoverPorts,
  oldAndNewRows,
  requestsGracePeriod,
  switchPortRef,
} from "#core/model/index";
import {
  REQUESTED_GRACE_KEY,
  SWITCH_IDENTITY_KEY,
  TRANSIT_SWITCH_KEY,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";
import { suggestCommand } from "#core/util/suggested-commands";

export const switchIdentityReconciler: Reconciler = {
  name: "switch-identities",
  writes: ["nb"],
  dependsOnLeader: false,
  // `port-bindings` would register the leftover ports again, and replace the remote ports that identify them.
  runsFirst: true,
  watches: {
    icNb: {
      IC_NB_Global: (change) => (isColumnChanged(change, "_uuid") ? ALL_KEYS : []),
      Transit_Switch: (change) => oldAndNewRows(change).map(({ name }) => name),
      Transit_Switch_Port: (change, view) =>
        filterRecreated(
          view,
          oldAndNewRows(change).flatMap(({ name }) => findSwitchOfRemotePort(view, name)),
        ),
    },
    nb: {
      Logical_Switch: (change) => oldAndNewRows(change).flatMap((row) => TRANSIT_SWITCH_KEY.get(row) ?? []),
      Logical_Switch_Port: (change, view) => [
        ...findContendedTransitSwitch(view, change),
        ...filterRecreated(
          view,
          oldAndNewRows(change).flatMap((port) => findMarkedTransitSwitch(view, port) ?? []),
        ),
      ],
    },
    icSb: {
      Port_Binding: (change, view) =>
        filterRecreated(
          view,
          oldAndNewRows(change).flatMap(({ logical_port: name, transit_switch: transitSwitch }) =>
            // A binding on any switch ends the move of a declared port.
            view.icNbIndexes.transitSwitchPortByName.has(name)
              ? [transitSwitch, ...findSwitchOfRemotePort(view, name)]
              : transitSwitch,
          ),
        ),
      Gateway: (change) =>
        requestsGracePeriod(oldAndNewRows(change)) &&
        (isOptionChanged(change, REQUESTED_GRACE_KEY) || isColumnChanged(change, "availability_zone"))
          ? ALL_KEYS
          : [],
    },
  },
  keys: (view) => Array.from(view.icNb.Transit_Switch, ({ name }) => name),
  plan(name, view, plan) {
    const copy = findSwitchForTransitSwitch(view, name);
    const identity = formatSwitchIdentity(view, name);
    if (view.zone === null || copy === undefined || identity === undefined) return;
    const former = findFormerSwitchUuid(view, name);
    if (former !== undefined) withdrawPorts(view, plan, name, former);
    updateRow(view, plan, "nb", "Logical_Switch", copy, {
      columns: {},
      mapKeys: { external_ids: { [SWITCH_IDENTITY_KEY.name]: identity } },
      why: `switch-identities: record the UUID of IC-NB Transit_Switch ${name}`,
    });
  },
};

function findSwitchOfRemotePort(view: ZoneView, name: string): string[] {
  return view.nbIndexes.remotePortByName
    .find(name)
    .flatMap((port) => findMarkedTransitSwitch(view, port) ?? []);
}

/** Selects the switches whose record is outdated. The plans of the others do not depend on ports. */
function filterRecreated(view: ZoneView, names: readonly string[]): string[] {
  return names.filter((name) => findFormerSwitchUuid(view, name) !== undefined);
}

function withdrawPorts(view: ZoneView, plan: Plan, transitSwitch: string, former: string): void {
  for (const port of listLeftoverPorts(view, transitSwitch)) {
    const cause = `port ${port.name} belongs to a deleted transit switch with the name ${transitSwitch}`;
    plan.warn({
      reason: "port-withdrawn",
      text: `${cause}: withdrawing the port; to detach or keep its router, run: ${suggestCommand("doctor")}`,
      subject: switchPortRef(port),
    });
    updateRow(view, plan, "nb", "Logical_Switch_Port", port, {
      // An enabled port would still carry the packets of static routes, and reach the local routers on the switch.
      columns: { enabled: false },
      mapKeys: { external_ids: { [WITHDRAWN_KEY.name]: former } },
      why: `switch-identities: ${cause}`,
    });
  }
}
