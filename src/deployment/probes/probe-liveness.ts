import type { ConnectionLimits, ConnectionPool } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import { assessDatabase } from "#core/connection/database-liveness";
import type { ProbeLimits } from "#core/connection/database-servers";
import type { DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { LeaderError } from "#core/connection/leader-error";
import { requireValidRemotes } from "#core/connection/remotes";
import { getResponseTimeout } from "#core/connection/timeouts";
import type { DatabaseName, IcDatabaseName } from "#core/model/index";
import { DATABASE_LABELS } from "#core/model/index";
import { assessCronJob } from "#core/model/liveness/cron-job";
import { is, requireArguments } from "#core/util/arguments";
import { suggestCommand } from "#core/util/suggested-commands";
import type { DeploymentLiveness, ZoneLiveness } from "../liveness/liveness.ts";
import { excuseController } from "../liveness/liveness.ts";
import type { DatabaseId } from "../state/database-id.ts";
import { LeaderClient } from "./leader-client.ts";
import type { ControllerDemands } from "./probe-controller.ts";
import { probeController } from "./probe-controller.ts";
import { probeDataPlane } from "./probe-data-plane.ts";
import { probeDatabase, testDatabaseWrite } from "./probe-database.ts";
import type { SequenceRequest } from "./sequence-numbers.ts";
import { requestSequenceNumber } from "./sequence-numbers.ts";
import { readFromLeader } from "./settle.ts";

/** The options of the liveness analysis. */
export interface LivenessOptions extends ConnectionLimits, ControllerDemands {
  /**
   * The command's timeout, in milliseconds. A component must respond within a third of it, but gets at least
   * five seconds or the whole timeout.
   */
  readonly timeout: number;
  /**
   * Whether to increment `nb_ic_cfg` and each zone's `nb_cfg`, which tests ovn-northd, the gateways and OVN's
   * controller, and to test a write to each IC database. If the schemas have no `nb_ic_cfg`, the peers that respond
   * are recorded in `IC_NB_Global.external_ids`. Default: false, and nothing is written.
   */
  readonly increment?: boolean | undefined;
  /** The names of the zones to probe. Default: all configured and all registered zones. */
  readonly zones?: readonly string[] | undefined;
  /** The zones whose controllers are probed; the other controllers are `unknown`. Default: all. */
  readonly controllers?: readonly string[] | undefined;
  /** The names of the gateways to probe; the others are omitted. Default: all. */
  readonly gateways?: readonly string[] | undefined;
  /** Whether `increment` also waits for the chassis that are not gateways. Default: false. */
  readonly awaitsHypervisors?: boolean | undefined;
  /** @internal The databases that have not responded to the caller. The components that use them are `unknown`. */
  readonly silentDatabases?: readonly DatabaseId[] | undefined;
  /** Ends the probe early. The remaining components are then `unknown`. */
  readonly signal?: AbortSignal | undefined;
}

const LIVENESS_OPTIONS = is.object<LivenessOptions>({
  timeout: is.required(is.number),
  maxMessageSize: is.number,
  pool: is.internal,
  increment: is.boolean,
  zones: is.strings,
  controllers: is.strings,
  gateways: is.strings,
  signal: is.signal,
  silentDatabases: is.internal,
  awaitsBacklog: is.boolean,
  awaitsHypervisors: is.boolean,
  awaitedGateways: is.strings,
  allowsCronPeers: is.boolean,
});

const SILENCE = "has not responded yet";

function describeSkippedController(
  text: string,
  hint: string,
): Pick<ZoneLiveness, "activeController" | "controller"> {
  return { activeController: null, controller: { state: "unknown", text, hint } };
}

/**
 * Probes the IC databases, and the controller, ovn-northd and the gateways of each zone. Resolves as soon as all
 * have responded. Database errors are reported as `unknown`, not thrown.
 *
 * @throws ProblemError if a remote is invalid
 * @example const { zones } = await probeLiveness(endpoints, { timeout: 30_000, increment: true });
 */
export async function probeLiveness(
  targets: DeploymentEndpoints,
  options: LivenessOptions,
): Promise<DeploymentLiveness> {
  requireArguments(arguments, { targets: is.required(is.data), options: is.required(LIVENESS_OPTIONS) });
  const { icNb, icSb, zones } = targets;
  requireValidRemotes([
    icNb.remotes,
    icSb.remotes,
    ...zones.flatMap(({ nb, sb }) => [nb?.remotes, sb?.remotes]),
  ]);
  return withPool(options, (pool) => probeDeployment(targets, options, pool));
}

async function probeDeployment(
  targets: DeploymentEndpoints,
  options: LivenessOptions,
  pool: ConnectionPool,
): Promise<DeploymentLiveness> {
  const { increment = false, zones: selected, controllers, gateways, awaitsHypervisors, signal } = options;
  const limits = { timeout: getResponseTimeout(options.timeout), signal, pool };
  const isSelected = (name: string | null) =>
    selected === undefined || selected.some((selectedName) => selectedName === name);
  const findSilence = (name: DatabaseName, configIndex: number | null) =>
    options.silentDatabases?.some(({ database, zone }) => database === name && zone === configIndex)
      ? Promise.resolve(SILENCE)
      : null;
  const openIc = <D extends IcDatabaseName>(database: D) => {
    const silence = findSilence(database, null);
    if (silence !== null)
      return [new LeaderClient(database, targets[database], limits, silence), assessDatabase([])] as const;
    const servers = pool.getServers(database, targets[database]);
    const probed = probeDatabase(servers, limits);
    // Do not look for a leader if the probe finds the database unusable. A split database has several
    // leaders. For a database without quorum, the search would only repeat the probe's wait.
    const leader = new LeaderClient(database, targets[database], limits, probed.then(getUnusableReason));
    const result = (selected === undefined ? probeDatabase(servers, limits, true) : probed).then(
      (liveness) => (increment ? testDatabaseWrite(database, servers, leader, liveness, limits) : liveness),
    );
    return [leader, result] as const;
  };
  const [icNb, icNbResult] = openIc("icNb");
  const [icSb, icSbResult] = openIc("icSb");
  const request = requestIcCfg(icNb, icSb, increment && controllers?.length !== 0, limits);

  const identify = async ({ name: label, ...own }: ZoneEndpoints, configIndex: number | null) => {
    const nb = new LeaderClient("nb", own.nb, limits, findSilence("nb", configIndex));
    const sb = new LeaderClient("sb", own.sb, limits, findSilence("sb", configIndex));
    // Read the clock first, so that a slow reply does not make a cron job overdue.
    const now = Date.now();
    const rows = await readFromLeader(limits, () =>
      nb.run((client) => client.select("NB_Global", { columns: ["name", "external_ids"], ...nb.limits })),
    );
    const [global] = rows instanceof LeaderError ? [] : rows;
    return { zone: global?.name || label, configIndex, nb, sb, cronJob: assessCronJob(global, now) };
  };
  const probeZone = async (identity: ReturnType<typeof identify>): Promise<ZoneLiveness[]> => {
    const { zone, configIndex, nb, sb, cronJob } = await identity;
    if (!isSelected(zone)) return [];
    // A queued connection must not use up the time that a component has to respond.
    await Promise.all([sb, icNb, icSb].map((leader) => leader.waitForCommands()));
    // A controller stops responding while it waits for a database.
    const silent = options.silentDatabases?.find((own) => own.zone === null || own.zone === configIndex);
    const skipped =
      controllers?.includes(zone ?? "") === false
        ? describeSkippedController("was not tested", `run ${suggestCommand("status", "--probe")}`)
        : silent &&
          describeSkippedController(
            `was not tested: ${DATABASE_LABELS[silent.database]} ${SILENCE}`,
            "wait for the next probe",
          );
    const [controller, dataPlane] = await Promise.all([
      skipped ??
        probeController(
          {
            ...options,
            zone,
            nb,
            sb,
            icNb,
            icSb,
            cronJob,
            request,
            increment,
            isPeer: configIndex === null,
          },
          limits,
        ),
      probeDataPlane(nb, sb, increment, { ...limits, zone, gateways, awaitsHypervisors }),
    ]);
    return [{ zone, configIndex, ...controller, ...dataPlane }];
  };
  const configured = targets.zones.flatMap((zone, i) =>
    zone.name === null || isSelected(zone.name) ? identify(zone, i) : [],
  );
  const probeUnconfigured = async () => {
    const rows = await readFromLeader(limits, () =>
      icSb.run((client) => client.select("Availability_Zone", { columns: ["name"], ...icSb.limits })),
    );
    const known = new Set((await Promise.all(configured)).map(({ zone }) => zone));
    const names =
      rows instanceof LeaderError ? [] : rows.map(({ name }) => name).filter((name) => !known.has(name));
    return Promise.all(names.sort().map((name) => probeZone(identify({ name, nb: null, sb: null }, null))));
  };

  const zones = await Promise.all([Promise.all(configured.map(probeZone)), probeUnconfigured()]);
  const databases = { icNb: await icNbResult, icSb: await icSbResult };
  const attributed = zones.flat(2).map((zone) => attributeToDatabase(zone, databases));
  return { incremented: increment, ...databases, zones: attributed };
}

/** Requests `IC_NB_Global.nb_ic_cfg`. Returns null if the schemas have none. */
async function requestIcCfg(
  icNb: LeaderClient<"icNb">,
  icSb: LeaderClient<"icSb">,
  increment: boolean,
  limits: ProbeLimits,
): Promise<SequenceRequest | LeaderError | null> {
  const readAcknowledgements = () =>
    icSb.run((client) =>
      Promise.all([
        client.select("IC_SB_Global", icSb.limits),
        client.select("Availability_Zone", icSb.limits),
      ]),
    );
  const rows = increment ? await readFromLeader(limits, readAcknowledgements) : [];
  if (rows instanceof LeaderError) return rows;
  const acknowledged = rows.flat().map(({ nb_ic_cfg }) => nb_ic_cfg);
  return readFromLeader(limits, () =>
    icNb.run((client) =>
      requestSequenceNumber(client, ["IC_NB_Global", "nb_ic_cfg"], acknowledged, { increment, ...limits }),
    ),
  );
}

/** Returns why it is pointless or unsafe to look for the leader of a database, or null. */
function getUnusableReason({ liveness, members }: DatabaseLiveness): string | null {
  if (liveness.state === "not-working") return liveness.text;
  return members.length > 0 && members.every(({ state }) => state === "unreachable")
    ? "is unreachable"
    : null;
}

/** Replaces a fault of a zone's controller with `unknown` if a fault of an IC database explains it. */
function attributeToDatabase(
  zone: ZoneLiveness,
  databases: Pick<DeploymentLiveness, IcDatabaseName>,
): ZoneLiveness {
  const failed = (["icSb", "icNb"] as const).find((name) => databases[name].liveness.state === "not-working");
  if (failed === undefined) return zone;
  const label = DATABASE_LABELS[failed];
  return excuseController(zone, `${label} ${databases[failed].liveness.text}`, `repair ${label} first`);
}
