/** The inputs of the analyses other than rows. They belong to no routing domain. */

import { certificateInvalid } from "#analysis/doctor/checks/servers/certificate-invalid";
import { assessServers, listDatabases } from "#analysis/doctor/facts/servers/databases";
import type { DoctorCheck, Mute } from "#analysis/doctor/index";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import { isDeploymentCheck } from "#analysis/doctor/model/check";
import { listObservedFaults } from "#analysis/trace/index";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, createLagId } from "#core/model/diagnostics/faults";
import { listLateHypervisors } from "#deployment/domains/late-hypervisors";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { findPortOutages } from "#deployment/gateways/port-outages";
import { listZoneComponents } from "#deployment/liveness/zone-components";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";

/** The mutes, and keys that are equal if the other inputs lead to the same states. */
export interface SharedInputs {
  /** The mutes that have not expired. A result depends only on those that hide one of its findings. */
  readonly mutes: readonly Mute[];
  /** Identifies the findings of `SERVER_CHECKS`. No other result depends on a single cluster member. */
  readonly servers: string;
  /** Identifies the databases that can be read. */
  readonly readable: string;
  /** The faults of the components and tunnels that are not working. */
  readonly failures: readonly FaultId[];
  /**
   * Identifies the inputs on which all results depend: `readable`, the schemas, the quorums, liveness, outages, the
   * observed faults with their mutes, and the invalid certificates. A new sequence number does not change it.
   */
  readonly key: string;
}

export const SERVER_CHECKS = DOCTOR_CHECKS.filter(({ readsOnlyServers }) => readsOnlyServers);

const DATAPATH_COUNT_STEP = 32;

export function describeSharedInputs(deployment: DeploymentState, mutes: readonly Mute[]): SharedInputs {
  const databases = [...listDatabases(deployment)];
  const readable = databases.map(({ reading }) => isDatabaseDump(reading)).join();
  const services = databases.map((database) => {
    const { reading, rows } = database;
    const schema = isDatabaseDump(reading) && [reading.schema.version, reading.schema.cksum];
    return [schema, rows.serverSchema?.version, assessServers(database).liveness.state === "not-working"];
  });
  const components = [...deployment.zones.values()].map((zone) => [
    zone.name,
    zone.kind === "ignored" ? zone.reason : undefined,
    zone.liveness.activeController,
    zone.liveness.cronJob?.state,
    // Outages are a shared input, because a port in one routing domain can decide whether the faults in all
    // other domains count against the zone.
    [...new Set(Array.from(findPortOutages(deployment, zone).values(), ({ id }) => id))].sort(),
    listZoneComponents(zone).map(({ chassis, liveness }) => [chassis, omitVaryingText(liveness)]),
    listLateHypervisors(deployment, zone).map(({ name }) => name),
  ]);
  const observed = listObservedFaults(deployment);
  const down = listDownGateways(deployment);
  const certificates = describeFindings(deployment, [certificateInvalid]);
  // Round the number of datapaths that were not read. Otherwise, each new tenant would invalidate all
  // results.
  const omitted = deployment.dumps.omittedDatapaths?.map((count) => Math.floor(count / DATAPATH_COUNT_STEP));
  return {
    mutes,
    servers: describeFindings(deployment, SERVER_CHECKS),
    readable,
    failures: [...[...deployment.zones.values()].flatMap(listFailures), ...observed.map(({ id }) => id)],
    key: JSON.stringify([readable, services, components, down, observed, certificates, omitted]),
  };
}

/** Omits the texts that can contain a time or a sequence number. The text of `impaired` has the reason, and stays. */
function omitVaryingText(liveness: ComponentLiveness) {
  const isImpaired = liveness.state === "not-working" && liveness.cause === "impaired";
  return { ...liveness, text: isImpaired ? liveness.text : "", hint: "" };
}

/** Returns a key for the results of checks that are cheap enough to run before each evaluation. */
function describeFindings(deployment: DeploymentState, checks: readonly DoctorCheck[]): string {
  const results = checks
    .filter(isDeploymentCheck)
    .map((check) => check.skipReason?.(deployment) ?? [...check.find(deployment, deployment)]);
  return JSON.stringify(results);
}

function listFailures({ name: zone, liveness: { controller, northd, gateways } }: ZoneState): FaultId[] {
  return [
    { id: createLagId(zone), liveness: controller },
    { id: createLagId(zone, "northd"), liveness: northd },
    ...gateways.map(({ name, liveness }) => ({
      id: createFaultId("gateway-not-working", zone, name),
      liveness,
    })),
  ].flatMap(({ id, liveness }) => (liveness.state === "not-working" ? [id] : []));
}
