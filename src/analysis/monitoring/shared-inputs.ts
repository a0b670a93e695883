/** The inputs of the analyses other than rows. All routing domains depend on them. */

import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, createLagId } from "#core/model/diagnostics/faults";
import { listLateHypervisors } from "#deployment/domains/late-hypervisors";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { listObservedFaults } from "#deployment/gateways/observed-faults";
import { findPortOutages } from "#deployment/gateways/port-outages";
import { listZoneComponents } from "#deployment/liveness/zone-components";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import type { Mute } from "../doctor/index.ts";
import { listCertificates } from "../doctor/shared/certificates.ts";
import { assessServers, listDatabases } from "../doctor/shared/databases.ts";

/** The mutes, and keys that are equal if the other inputs lead to the same states. */
export interface SharedInputs {
  readonly mutes: readonly Mute[];
  /** Identifies the databases that can be read. */
  readonly readable: string;
  /** The faults of the components and tunnels that are not working. */
  readonly failures: readonly FaultId[];
  /**
   * Changes if `readable`, the mutes, the schemas, liveness, outages, observed faults or certificates change. A new
   * sequence number or another cluster leader does not change it.
   */
  readonly key: string;
}

const DAY_MS = 86_400_000;
const DATAPATH_COUNT_STEP = 32;

export function describeSharedInputs(deployment: DeploymentState, mutes: readonly Mute[]): SharedInputs {
  const databases = [...listDatabases(deployment)];
  const readable = databases.map(({ reading }) => isDatabaseDump(reading)).join();
  const servers = databases.map((database) => {
    const { reading, rows } = database;
    const members = reading.probe?.servers.map(
      ({ state }) =>
        state && [
          state.connected,
          state.cid,
          state.schemaVersion,
          (state.index ?? 0) < (reading.probe?.index ?? 0),
        ],
    );
    const schema = isDatabaseDump(reading) && [reading.schema.version, reading.schema.cksum];
    return [schema, rows.serverSchema?.version, assessServers(database).liveness.state, members];
  });
  const components = [...deployment.zones.values()].map((zone) => [
    zone.name,
    zone.kind === "ignored" ? zone.reason : undefined,
    zone.liveness.activeController,
    zone.liveness.cronJob?.state,
    // Outages are a shared input, because a port in one routing domain can decide whether the faults in all
    // other domains count against the zone.
    [...new Set(Array.from(findPortOutages(deployment, zone).values(), ({ id }) => id))].sort(),
    listZoneComponents(zone).map(({ chassis, liveness }) => [chassis, { ...liveness, text: "", hint: "" }]),
    listLateHypervisors(deployment, zone).map(({ name }) => name),
  ]);
  const observed = listObservedFaults(deployment);
  const down = listDownGateways(deployment);
  const certificates = listCertificates(deployment).map(({ certificate: { from, until }, observedAt }) => [
    from !== undefined && Date.parse(from) > observedAt,
    Math.floor((Date.parse(until) - observedAt) / DAY_MS),
  ]);
  // Round the number of datapaths that were not read. Otherwise, each new tenant would invalidate all
  // results.
  const omitted = deployment.dumps.omittedDatapaths?.map((count) => Math.floor(count / DATAPATH_COUNT_STEP));
  return {
    mutes,
    readable,
    failures: [...[...deployment.zones.values()].flatMap(listFailures), ...observed.map(({ id }) => id)],
    key: JSON.stringify([readable, servers, components, down, observed, certificates, mutes, omitted]),
  };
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
