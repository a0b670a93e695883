/** The liveness analysis. No other code decides whether a process is working. */
import type { OvsSchema } from "ovsdb-client-ts";
import { onAbort } from "ovsdb-client-ts";
import type { ProbeTarget } from "./leader-client.ts";
import { LeaderClient, LeaderError } from "./leader-client.ts";
import type { FleetLiveness, ZoneLiveness } from "./liveness.ts";
import { probeController } from "./probe-controller.ts";
import { probeDataPlane } from "./probe-data-plane.ts";
import { IC_NB_PROBE_SCHEMA, IC_SB_PROBE_SCHEMA, NB_PROBE_SCHEMA, SB_PROBE_SCHEMA } from "./schemas.ts";
import { requestSequenceNumber } from "./sequence-numbers.ts";
import { readFromLeader } from "./settle.ts";

/** The databases to probe. `FleetEndpoints` has this shape. */
interface ProbeTargets extends Readonly<Record<"icNb" | "icSb", ProbeTarget>> {
  readonly zones: readonly ZoneTargets[];
}

interface ZoneTargets extends Readonly<Record<"nb" | "sb", ProbeTarget | null>> {
  readonly name: string | null;
}

/** The options of the liveness analysis. */
export interface LivenessOptions {
  /**
   * The command's timeout, in milliseconds. A component must respond within a third of it, but gets at least
   * five seconds or the whole timeout.
   */
  readonly timeout: number;
  /**
   * Whether to increment `nb_ic_cfg` and each zone's `nb_cfg`, which tests ovn-northd, the gateways and OVN's
   * controller. Default: false, and nothing is written.
   */
  readonly increment?: boolean | undefined;
  /** The names of the zones to probe. Default: all configured and all registered zones. */
  readonly zones?: readonly string[] | undefined;
  /** Ends the probe early. The remaining components are then `unknown`. */
  readonly signal?: AbortSignal | undefined;
}

/** The shortest default time for a response. It covers a Raft election and the reconnection that follows. */
const MIN_RESPONSE_TIMEOUT_MS = 5000;
/** The longest time for a response, which applies if the command has no timeout. */
const MAX_RESPONSE_TIMEOUT_MS = 600_000;

/** Returns how long a component may take to respond, given the command's timeout. Both are in milliseconds. */
export function getResponseTimeout(timeout: number): number {
  return Math.min(
    timeout,
    Math.max(MIN_RESPONSE_TIMEOUT_MS, Math.round(timeout / 3)),
    MAX_RESPONSE_TIMEOUT_MS,
  );
}

/**
 * Probes the controller, ovn-northd and the gateways of each zone. Resolves as soon as all have responded.
 * Database errors are reported as `unknown`, not thrown.
 *
 * @example const { zones } = await probeLiveness(endpoints, { timeout: 30_000, increment: true });
 */
export async function probeLiveness(targets: ProbeTargets, options: LivenessOptions): Promise<FleetLiveness> {
  const { increment = false, zones: selected, signal } = options;
  const timeout = getResponseTimeout(options.timeout);
  const limits = { timeout, signal };
  const isSelected = (name: string | null) => selected === undefined || selected.some((one) => one === name);
  const clients: Pick<LeaderClient<OvsSchema>, "close">[] = [];
  const open = <S extends OvsSchema>(label: string, schema: S, target: ProbeTarget | null) => {
    const client = new LeaderClient(label, schema, target, timeout);
    clients.push(client);
    return client;
  };
  const closeAll = () => Promise.all(clients.map((client) => client.close()));
  const icNb = open("IC-NB", IC_NB_PROBE_SCHEMA, targets.icNb);
  const icSb = open("IC-SB", IC_SB_PROBE_SCHEMA, targets.icSb);
  const request = readFromLeader(limits, () =>
    icNb.run((client) =>
      requestSequenceNumber(client, ["IC_NB_Global", "nb_ic_cfg"], { increment, timeout }),
    ),
  );

  const identify = async ({ name: label, ...own }: ZoneTargets, configIndex: number | null) => {
    const nb = open("NB", NB_PROBE_SCHEMA, own.nb);
    const rows = await readFromLeader(limits, () =>
      nb.run((client) => client.select("NB_Global", { columns: ["name"], timeout })),
    );
    const zone = (rows instanceof LeaderError ? "" : rows[0]?.name) || label;
    return { zone, configIndex, nb, sb: open("SB", SB_PROBE_SCHEMA, own.sb) };
  };
  const probeZone = async (identity: ReturnType<typeof identify>): Promise<ZoneLiveness[]> => {
    const { zone, configIndex, nb, sb } = await identity;
    if (!isSelected(zone)) return [];
    const [controller, dataPlane] = await Promise.all([
      probeController({ zone, nb, sb, icSb, request, increment }, limits),
      probeDataPlane(nb, sb, increment, limits),
    ]);
    return [{ zone, configIndex, ...controller, ...dataPlane }];
  };
  const configured = targets.zones.flatMap((zone, i) =>
    zone.name === null || isSelected(zone.name) ? identify(zone, i) : [],
  );
  const probeUnconfigured = async () => {
    const rows = await readFromLeader(limits, () =>
      icSb.run((client) => client.select("Availability_Zone", { columns: ["name"], timeout })),
    );
    const known = new Set((await Promise.all(configured)).map(({ zone }) => zone));
    const names =
      rows instanceof LeaderError ? [] : rows.flatMap(({ name }) => (known.has(name) ? [] : name));
    return Promise.all(names.sort().map((name) => probeZone(identify({ name, nb: null, sb: null }, null))));
  };

  const stopListening = signal && onAbort(signal, () => void closeAll());
  try {
    const zones = await Promise.all([Promise.all(configured.map(probeZone)), probeUnconfigured()]);
    return { incremented: increment, zones: zones.flat(2) };
  } finally {
    stopListening?.();
    await closeAll();
  }
}
