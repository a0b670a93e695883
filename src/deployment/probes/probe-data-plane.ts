/** Probes the processes that turn a zone's NB into flows: ovn-northd, and ovn-controller on each gateway. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import { LeaderError } from "#core/connection/leader-error";
import { isLockHeld } from "#core/connection/lock-probes";
import { IS_INTERCONN_KEY, IS_REMOTE_KEY } from "#core/schema/keys/index";
import type { ZoneLiveness } from "../liveness/liveness.ts";
import type { LeaderClient } from "./leader-client.ts";
import { observeAcknowledgement, requestSbCfg } from "./sequence-numbers.ts";
import type { LivenessObservation } from "./settle.ts";
import { readFromLeader, settle } from "./settle.ts";

/** The SB lock that the active ovn-northd holds (ovn-northd(8), "Active-Standby for High Availability"). */
const NORTHD_LOCK = "ovn_northd";

/** Returns the observation that no process holds an SB lock, or null if a process holds it. */
export function observeStoppedProcess(
  sb: LeaderClient<"sb">,
  lock: string,
): Promise<LivenessObservation | null> {
  return sb.run(async ({ session }) => {
    if (await isLockHeld(session, lock, sb.limits)) return null;
    // After an election, the process needs time to find the new leader.
    const isPending = session.model === "clustered";
    return { liveness: { state: "not-working", cause: "stopped", text: "is not running" }, isPending };
  });
}

interface DataPlaneOptions extends PoolLimits {
  /** The zone's name; null if it has none. */
  readonly zone: string | null;
  /** The names of the gateways to probe. Default: all. */
  readonly gateways?: readonly string[] | undefined;
}

/** Probes ovn-northd and the gateways of a zone. */
export async function probeDataPlane(
  nb: LeaderClient<"nb">,
  sb: LeaderClient<"sb">,
  increment: boolean,
  options: DataPlaneOptions,
): Promise<Pick<ZoneLiveness, "northd" | "gateways">> {
  const earlier =
    increment && options.gateways?.length !== 0
      ? await readFromLeader(options, () => sb.run((client) => client.select("Chassis_Private", sb.limits)))
      : [];
  const acknowledged = earlier instanceof LeaderError ? [] : earlier.map(({ nb_cfg }) => nb_cfg);
  const { observe } = await requestSbCfg(nb, increment, options, acknowledged);
  const northd = settle(`northd ${options.zone}`, [nb, sb], options, async () => {
    const acknowledgement = await observe();
    const { liveness } = acknowledgement;
    if (liveness.state === "working" && increment) return acknowledgement;
    // Without SB, a missing acknowledgement is still evidence of a fault.
    const stopped = await observeStoppedProcess(sb, NORTHD_LOCK).catch((error: unknown) => {
      if (liveness.state === "not-working" && error instanceof LeaderError) return null;
      throw error;
    });
    return stopped ?? acknowledgement;
  });
  // A new sequence number reaches the gateways only through ovn-northd. This includes an earlier number that
  // ovn-northd acknowledges during the probe, so the gateways are always probed afterwards.
  const isForwarded = (await northd).state === "working" && increment;
  const gateways = earlier instanceof LeaderError ? [] : await probeGateways(sb, isForwarded, options);
  return {
    northd: await northd,
    gateways: gateways.map(({ name, liveness }) => ({
      name,
      liveness: increment && !isForwarded && liveness.state === "working" ? BEHIND_NORTHD : liveness,
    })),
  };
}

const BEHIND_NORTHD: ComponentLiveness = {
  state: "unknown",
  text: "was not checked: ovn-northd did not pass on nb_cfg",
  hint: "check ovn-northd first",
};

const UNREGISTERED: ComponentLiveness = {
  state: "unknown",
  text: "was not checked: the chassis has no Chassis_Private row",
  hint: "start ovn-controller on the chassis",
  isUntestable: true,
};

async function probeGateways(
  sb: LeaderClient<"sb">,
  isNew: boolean,
  options: DataPlaneOptions,
): Promise<ZoneLiveness["gateways"]> {
  const { limits } = sb;
  const rows = await readFromLeader(options, () =>
    sb.run((client) => Promise.all([client.select("SB_Global", limits), client.select("Chassis", limits)])),
  );
  if (rows instanceof LeaderError) return [];
  const [[global], chassis] = rows;
  const request = { value: Number(global?.nb_cfg ?? 0), isNew };
  const names = chassis
    .filter((row) => IS_INTERCONN_KEY.get(row) && !IS_REMOTE_KEY.get(row))
    .map(({ name }) => name)
    .filter((name) => options.gateways?.includes(name) !== false);
  const probes = names.sort().map(async (name) => {
    const liveness = await settle(`gateway ${name}`, [sb], options, async () => {
      const where = [["name", "==", name]] as const;
      const [row] = await sb.run((client) => client.select("Chassis_Private", { where, ...limits }));
      return row === undefined
        ? { liveness: UNREGISTERED }
        : observeAcknowledgement("nb_cfg", row.nb_cfg, request);
    });
    return { name, liveness };
  });
  return Promise.all(probes);
}
