import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";
import type { Finding } from "#analysis/fixes/finding";
import { completeSyncFixes, syncOnceFix } from "#analysis/fixes/fixes";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { findFormerSwitchUuid, listLeftoverPorts, switchPortRef } from "#core/model/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { detectController } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

const reportWithdrawnPorts = reportPortFaults();

export const portWithdrawn = defineCheck({
  code: "IC0427",
  name: "port-withdrawn",
  subject: "interconnection",
  severity: "error",
  title: "a port belongs to a deleted transit switch whose name was reused",
  // A simulation does not update the switch's record, so each port that it registers would appear to be left over.
  inChange: { validation: "skip", find: findUnsafeJoins },
  *findIn(zone, planned, deployment, check) {
    yield* reportWithdrawnPorts(zone, planned, deployment, check);
    for (const { name } of zone.view.icNb.Transit_Switch)
      for (const port of listPortsToWithdraw(zone, name))
        yield describeLeftover(deployment, zone, port, name);
  },
});

/** OVN's controller withdraws no ports, and does not update a record that this project's controller has left. */
function listPortsToWithdraw(zone: LoadedZone, transitSwitch: string): LogicalSwitchPort[] {
  const ports = listLeftoverPorts(zone.view, transitSwitch);
  return ports.length > 0 && detectController(zone).kind === "ovn-ic-tools" ? ports : [];
}

function describeLeftover(
  deployment: DeploymentState,
  { name: zone }: LoadedZone,
  port: LogicalSwitchPort,
  transitSwitch: string,
): Finding {
  return {
    zone,
    text: `port ${port.name} belongs to a deleted transit switch with the name ${transitSwitch}, and is connected to the new one until the zone synchronizes`,
    rows: [switchPortRef(port)],
    fix: completeSyncFixes(deployment, [syncOnceFix(zone)]),
  };
}

/** Reports the leftover ports of the switches that gain a port. */
function* findUnsafeJoins({ current, unchanged, after }: SimulatedChange): Generator<ChangeFinding> {
  const added = [...after.ic.icSb.Port_Binding].filter(
    ({ logical_port: name, transit_switch: transit }) =>
      unchanged.ic.icSbIndexes.portByName.get(name)?.transit_switch !== transit,
  );
  // The simulation has updated the ports of the copy, so only the current state shows which are left over.
  for (const transit of new Set(added.map((binding) => binding.transit_switch)))
    for (const zone of current.loadedZones.values()) {
      const later = after.loadedZones.get(zone.name)?.view;
      // A snapshot can restore the row that the copy represents.
      if (later === undefined || findFormerSwitchUuid(later, transit) === undefined) continue;
      for (const port of listPortsToWithdraw(zone, transit)) {
        if (later.nb.Logical_Switch_Port.get(port._uuid) === undefined) continue;
        const { fix, ...finding } = describeLeftover(current, zone, port, transit);
        const hints = [
          `let zone ${zone.name} synchronize, so that it withdraws the port, and then repeat the command`,
          ...fix.map(({ argv }) => ({ text: `in ${zone.name}, run`, argv })),
        ];
        yield { ...finding, severity: "error", hints };
      }
    }
}
