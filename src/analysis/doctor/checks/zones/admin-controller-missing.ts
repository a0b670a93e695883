import { isControllerRestricted } from "#analysis/doctor/facts/zones/rbac";
import { defineCheck } from "#analysis/doctor/model/check";
import { ovnCtlFix } from "#analysis/fixes/fixes";
import { summarizeMissingDatapaths } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

export const adminControllerMissing = defineCheck({
  code: "IC0217",
  name: "admin-controller-missing",
  subject: "interconnection",
  severity: "error",
  degrades: "failure-foreseeable",
  title: "no controller can allocate tunnel keys, because all running controllers are restricted",
  skipReason(deployment) {
    const states = listControllerStates(deployment);
    return states.has("restricted") && states.has("unknown") && !states.has("unrestricted")
      ? "the state of some controllers is unknown, and the other controllers are restricted or stopped"
      : null;
  },
  *find(deployment) {
    const states = listControllerStates(deployment);
    if (!states.has("restricted") || states.has("unrestricted")) return;
    const waiting = summarizeMissingDatapaths(deployment.ic);
    const effect =
      waiting === null
        ? "new transit switches will get no tunnel key"
        : `no tunnel key is allocated for ${waiting}`;
    const remotes = ["--ovn-ic-nb-db=IC_NB", "--ovn-ic-sb-db=IC_SB"];
    const condition =
      "IC_NB and IC_SB are unrestricted listeners that /etc/ovn/ovn-ic-db-params.conf does not override";
    const restart = ovnCtlFix(
      null,
      "the ovn-ic host of a trusted zone",
      [...remotes, "restart_ic"],
      condition,
    );
    yield {
      zone: null,
      severity: waiting === null ? "warning" : "error",
      text: `no controller can write Datapath_Binding, because all running controllers are restricted by RBAC: ${effect}`,
      rows: [],
      fix: [{ ...restart, placeholders: ["IC_NB", "IC_SB"] }],
    };
  },
});

type ControllerState = "restricted" | "unrestricted" | "stopped" | "unknown";

/** Returns the states that occur among the controllers of the registered zones. */
function listControllerStates({ zones }: DeploymentState): ReadonlySet<ControllerState> {
  const states = new Set<ControllerState>();
  for (const zone of zones.values()) {
    if (zone.row === undefined) continue;
    const { controller, activeController } = zone.liveness;
    if (controller.state === "not-working") states.add("stopped");
    else if (!isLoaded(zone) || (controller.state === "unknown" && activeController === null))
      states.add("unknown");
    else states.add(isControllerRestricted(zone) ? "restricted" : "unrestricted");
  }
  return states;
}
