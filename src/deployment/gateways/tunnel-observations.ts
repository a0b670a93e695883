/** Combines the records of `gateway ping --watch` into one state for each tunnel that is in use. */

import type { GatewayPair } from "#core/model/gateways/observed-fault";
import type { RecordedTunnel, TunnelRecord } from "#core/model/gateways/tunnel-record";
import {
  isCutOffFromHypervisors,
  parseTunnelRecord,
  TUNNEL_RECORD_KEY,
} from "#core/model/gateways/tunnel-record";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import { listZoneTransitPorts } from "../ports/resolved-ports.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DeploymentState, ZoneState } from "../state/deployment-state.ts";
import { findView, isPeer } from "../state/deployment-state.ts";

/** A watcher renews its record every five minutes, so one write can fail. */
const MAX_RECORD_AGE_MS = 11 * 60_000;
const MAX_CLOCK_SKEW_MS = 60_000;

/** A gateway that is active for a transit port. */
export interface ActiveGateway {
  readonly name: string;
  readonly zone: ZoneState;
  readonly transits: Set<string>;
  /** Undefined unless the record is current. */
  readonly record: TunnelRecord | undefined;
}

/** A tunnel between the active gateways of two zones on one transit switch or transit router. */
export interface ObservedTunnel {
  readonly gateways: GatewayPair;
  readonly ends: readonly [ActiveGateway, ActiveGateway];
  readonly transits: readonly string[];
  /** `unknown` if no current record shows the tunnel as up or down. */
  readonly state: RecordedTunnel["state"];
  /** The entries that agree with `state`, and the gateways that have recorded them. */
  readonly reports: readonly (RecordedTunnel & { readonly reporter: ActiveGateway })[];
  /** The entries that are down but prove nothing, because the configuration drops their probes. */
  readonly dismissed: ObservedTunnel["reports"];
  /** Whether an entry is dismissed. An `up` then rests on one record, which outlasts the death of its gateway. */
  readonly dropsProbes: boolean;
}

/** Returns a gateway's record of any age. */
export function findLastRecord({ zone, name }: ActiveGateway): TunnelRecord | null {
  const row = [...(findView(zone)?.sb.Chassis_Private ?? [])].find((own) => own.name === name);
  return parseTunnelRecord(row?.external_ids.get(TUNNEL_RECORD_KEY) ?? "");
}

/** Returns the current records by gateway. Their age counts to the time at which SB was read. */
export const findCurrentRecords = memoizeByIdentity((deployment: DeploymentState) => {
  const records = new Map<string, TunnelRecord>();
  for (const { name: zone, dumps, view } of deployment.withOptionalIc().loadedZones.values()) {
    // A database file does not show when it was copied.
    if (!isDatabaseDump(dumps.sb) || dumps.sb.file !== undefined) continue;
    for (const { name, external_ids: ids } of view.sb.Chassis_Private) {
      const text = ids.get(TUNNEL_RECORD_KEY);
      const record = text === undefined ? null : parseTunnelRecord(text);
      if (record === null) continue;
      const age = Date.parse(dumps.sb.timestamp) - record.time;
      if (age <= MAX_RECORD_AGE_MS && age >= -MAX_CLOCK_SKEW_MS) records.set(joinKey(zone, name), record);
    }
  }
  return records;
});

/**
 * Checks whether a current record shows a failure. Only the whole interconnection shows whether that is a fault, because
 * the gateway can be active for any routing domain.
 */
export function hasRecordedFailure(deployment: DeploymentState): boolean {
  return [...findCurrentRecords(deployment).values()].some(
    ({ bfd, tunnels }) => isCutOffFromHypervisors(bfd) || tunnels.some(({ state }) => state === "down"),
  );
}

/** Lists the active gateways, sorted by name. The record of any other gateway is left over, and is never used. */
export const listActiveGateways = memoizeByIdentity((state: DeploymentState): readonly ActiveGateway[] => {
  const [deployment, records] = [state.withOptionalIc(), findCurrentRecords(state)];
  const gateways = new Map<string, ActiveGateway>();
  for (const zone of deployment.zones.values())
    for (const { active: name, transit } of listZoneTransitPorts(deployment, zone)) {
      if (name === null) continue;
      const key = joinKey(zone.name, name);
      const create = () => ({ name, zone, transits: new Set<string>(), record: records.get(key) });
      getOrCreate(gateways, key, create).transits.add(transit);
    }
  return [...gateways.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
});

/** Decides whether the configuration drops all probes from one gateway to another. */
type ProbeTest = (from: ActiveGateway, to: ActiveGateway) => boolean;

/** Lists the tunnels that are in use, except for those between two peers. Analyses call `listObservedTunnels`. */
export function observeTunnels(deployment: DeploymentState, dropsProbes: ProbeTest): ObservedTunnel[] {
  const gateways = listActiveGateways(deployment);
  const byTransit = groupByKeys(gateways, ({ transits }) => [...transits]);
  return gateways.flatMap((near) => {
    const isOtherEnd = ({ name, zone }: ActiveGateway) =>
      name > near.name && zone !== near.zone && !(isPeer(zone) && isPeer(near.zone));
    const byOtherEnd = groupByKeys(near.transits, (name) => byTransit.get(name)?.filter(isOtherEnd) ?? []);
    return gateways.flatMap((far) => {
      const transits = byOtherEnd.get(far);
      return transits === undefined ? [] : observeTunnel(near, far, transits, dropsProbes);
    });
  });
}

function observeTunnel(
  near: ActiveGateway,
  far: ActiveGateway,
  transits: readonly string[],
  dropsProbes: ProbeTest,
): ObservedTunnel {
  const listEntries = (reporter: ActiveGateway, { name }: ActiveGateway) =>
    (reporter.record?.tunnels ?? [])
      .filter(({ gateway, state }) => gateway === name && state !== "unknown")
      .map((entry) => ({ ...entry, reporter }));
  const recorded = [...listEntries(near, far), ...listEntries(far, near)];
  const dismissed = recorded.filter(
    ({ cause, reporter }) => cause === "no-reply" && dropsProbes(reporter, reporter === near ? far : near),
  );
  const entries = recorded.filter((entry) => !dismissed.includes(entry));
  // An `up` can be left over from a gateway that has died. The times come from two clocks, and cannot be compared.
  const state = entries.some((entry) => entry.state === "down") ? "down" : (entries[0]?.state ?? "unknown");
  const reports = entries.filter((entry) => entry.state === state);
  return {
    gateways: [near.name, far.name],
    ends: [near, far],
    transits,
    state,
    reports,
    dismissed,
    dropsProbes: dismissed.length > 0,
  };
}

/** Checks whether there are tunnels, and the records show the state of each. An `up` beside a dismissed entry does not. */
export function areAllTested(
  tunnels: readonly { readonly state: ObservedTunnel["state"]; readonly dropsProbes?: boolean }[] = [],
): boolean {
  return (
    tunnels.length > 0 &&
    tunnels.every(({ state, dropsProbes }) => state === "down" || (state === "up" && !dropsProbes))
  );
}
