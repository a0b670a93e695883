/** Decides which files of the state directory belong to the deployment that a monitor follows. */
import { identifyZones } from "#analysis/monitoring/index";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** The deployment of the monitor that ran last on this address. */
interface EarlierRun {
  /** The identity in the names of its files. */
  readonly identity: string;
  /** See `DeploymentIdentity.zoneRows`. */
  readonly zoneRows: readonly string[];
}

/** The UUID of IC_NB_Global names the files. It changes when IC-NB is recreated, so the zones identify the deployment. */
export class DeploymentIdentity {
  /** The identity under which the files are written; undefined until IC-NB has been read. */
  current: string | undefined;
  earlier: EarlierRun | undefined;
  /** The UUIDs of the zones' NB_Global and Availability_Zone rows that this process has seen. */
  readonly zoneRows = new Set<string>();

  /** The identity of the earlier run, if it has followed one of these zones. */
  get former(): string | undefined {
    return this.earlier?.zoneRows.some((uuid) => this.zoneRows.has(uuid)) ? this.earlier.identity : undefined;
  }

  /** Must be called with each state, while its rows are valid. */
  update(deployment: DeploymentState): void {
    const state = deployment.withOptionalIc();
    for (const { nbGlobal, registration } of identifyZones(state))
      for (const uuid of [nbGlobal, registration]) if (uuid !== undefined) this.zoneRows.add(uuid);
    if (!state.isAvailable("icNb")) return;
    // Before OVN 24.03, only ovn-ic-nbctl creates the row, so a working IC-NB can lack it.
    this.current = state.ic.icNb.IC_NB_Global.first()?._uuid ?? this.current ?? [...this.zoneRows][0];
  }
}
