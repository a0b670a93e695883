/** Probes the processes that turn a zone's NB into flows: ovn-northd, and ovn-controller on each chassis. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isPresumedWorking } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import { LeaderError } from "#core/connection/leader-error";
import { isLockHeld } from "#core/connection/lock-probes";
import { listLocalGatewayNames } from "#core/model/zone/local-gateways";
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
    return { liveness: { state: "not-working", cause: "stopped", text: "is stopped or paused" }, isPending };
  });
}

interface DataPlaneOptions extends PoolLimits {
  /** The zone's name; null if it has none. */
  readonly zone: string | null;
  /** The names of the gateways to probe. Default: all. */
  readonly gateways?: readonly string[] | undefined;
  readonly awaitsHypervisors?: boolean | undefined;
}

/** Probes ovn-northd and the chassis of a zone. */
export async function probeDataPlane(
  nb: LeaderClient<"nb">,
  sb: LeaderClient<"sb">,
  increment: boolean,
  options: DataPlaneOptions,
): Promise<Pick<ZoneLiveness, "northd" | "gateways" | "lateChassis">> {
  const earlier =
    increment && options.gateways?.length !== 0
      ? await readFromLeader(options, () => sb.run((client) => client.select("Chassis_Private", sb.limits)))
      : [];
  const acknowledged = earlier instanceof LeaderError ? [] : earlier.map(({ nb_cfg }) => nb_cfg);
  const { observe } = await requestSbCfg(nb, increment, options, acknowledged);
  const northd = settle(`northd ${options.zone}`, [nb, sb], options, async () => {
    const acknowledgement = await observe();
    const { liveness } = acknowledgement;
    if (isPresumedWorking(liveness) && increment) return acknowledgement;
    // Without SB, a missing acknowledgement is still evidence of a fault.
    const stopped = await observeStoppedProcess(sb, NORTHD_LOCK).catch((error: unknown) => {
      if (liveness.state === "not-working" && error instanceof LeaderError) return null;
      throw error;
    });
    return stopped ?? acknowledgement;
  });
  // A new sequence number reaches the gateways only through ovn-northd. This includes an earlier number that
  // ovn-northd acknowledges during the probe, so the gateways are always probed afterwards.
  const isForwarded = isPresumedWorking(await northd) && increment;
  const [gateways, lateChassis] =
    earlier instanceof LeaderError ? [[], []] : await probeChassis(nb, sb, isForwarded, options);
  return {
    northd: await northd,
    gateways: gateways.map(({ name, liveness }) => ({
      name,
      liveness: increment && !isForwarded && isPresumedWorking(liveness) ? BEHIND_NORTHD : liveness,
    })),
    ...(lateChassis.length > 0 && { lateChassis }),
  };
}

const BEHIND_NORTHD: ComponentLiveness = {
  state: "unknown",
  text: "was not tested: ovn-northd did not pass on nb_cfg",
  hint: "check ovn-northd first",
};

const UNREGISTERED: ComponentLiveness = {
  state: "unknown",
  text: "was not tested: the chassis has no Chassis_Private row",
  hint: "start ovn-controller on the chassis",
  isUntestable: true,
};

async function probeChassis(
  nb: LeaderClient<"nb">,
  sb: LeaderClient<"sb">,
  isNew: boolean,
  options: DataPlaneOptions,
): Promise<[gateways: ZoneLiveness["gateways"], lateChassis: string[]]> {
  const { limits } = sb;
  const rows = await readFromLeader(options, () =>
    sb.run((client) => Promise.all([client.select("SB_Global", limits), client.select("Chassis", limits)])),
  );
  if (rows instanceof LeaderError) return [[], []];
  const [[global], chassis] = rows;
  const request = { value: Number(global?.nb_cfg ?? 0), isNew };
  const names = listLocalGatewayNames(chassis).filter((name) => options.gateways?.includes(name) !== false);
  const probes = names.map(async (name) => {
    const liveness = await settle(`gateway ${name}`, [sb], options, async () => {
      const where = [["name", "==", name]] as const;
      const [row] = await sb.run((client) => client.select("Chassis_Private", { where, ...limits }));
      return row === undefined
        ? { liveness: UNREGISTERED }
        : observeAcknowledgement("nb_cfg", row.nb_cfg, request);
    });
    return { name, liveness };
  });
  const others = chassis.filter((row) => !IS_INTERCONN_KEY.get(row) && !IS_REMOTE_KEY.get(row));
  const waits = isNew && options.awaitsHypervisors === true;
  const late = findLateChassis(nb, sb, new Set(others.map(({ name }) => name)), { ...options, waits });
  return Promise.all([Promise.all(probes), late]);
}

/**
 * Returns the chassis among `names` that have not acknowledged `NB_Global.sb_cfg` in time. Only the
 * Chassis_Private rows that are behind are read.
 *
 * With `waits`, the function waits up to the timeout for the acknowledgements. Without it, a chassis is late
 * only if ovn-northd set `sb_cfg` at least one timeout ago.
 */
async function findLateChassis(
  nb: LeaderClient<"nb">,
  sb: LeaderClient<"sb">,
  names: ReadonlySet<string>,
  { waits, ...options }: DataPlaneOptions & { readonly waits: boolean },
): Promise<string[]> {
  if (names.size === 0) return [];
  const globals = await readFromLeader(options, () =>
    nb.run((client) => client.select("NB_Global", nb.limits)),
  );
  const [global] = globals instanceof LeaderError ? [] : globals;
  if (global === undefined) return [];
  // The timestamp is from the clock of ovn-northd.
  if (!waits && Date.now() - Number(global.sb_cfg_timestamp) < options.timeout) return [];
  const where = [["nb_cfg", "<", global.sb_cfg]] as const;
  const request = { value: Number(global.sb_cfg), isNew: waits };
  let late: { name: string; nb_cfg: number | bigint }[] = [];
  const { state } = await settle(`hypervisors ${options.zone}`, [sb], options, async () => {
    const rows = await sb.run((client) => client.select("Chassis_Private", { where, ...sb.limits }));
    late = rows.filter(({ name }) => names.has(name));
    const { liveness } = observeAcknowledgement("nb_cfg", late[0]?.nb_cfg ?? request.value, request);
    return { liveness, isPending: waits && late.length > 0 };
  });
  return state === "not-working" ? late.map(({ name }) => name).sort() : [];
}
