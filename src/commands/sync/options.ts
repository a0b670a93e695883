import { isDeepStrictEqual } from "node:util";
import { Command, Option } from "commander";
import type { DatabaseEndpoint, DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { readZoneName, requireMatchingLabel } from "#core/connection/zone-name";
import type { ControllerConnectOptions } from "#core/sync/controller/index";
import { getDefaultRemote } from "#core/util/default-remotes";
import { requireKnownNames } from "#core/util/known-names";
import { extractTlsOptions } from "../shared/connection-options.ts";
import { getConnections } from "../shared/databases/connections.ts";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions, resolveDeploymentEndpoints } from "../shared/databases/endpoints.ts";
import { CommandError } from "../shared/index.ts";
import { collectNames } from "../shared/names.ts";
import { requireSandboxZone } from "../shared/sandbox-zone.ts";
import { parseSeconds } from "../shared/seconds.ts";
import { printSyncWarning } from "./format.ts";

/** The parsed options. The object also holds the TLS options, which `extractTlsOptions` reads. */
export interface SyncCommandOptions extends EndpointOptions {
  once?: boolean;
  /** The interval in seconds, or true if it is not stated. */
  cron?: number | true;
  watch?: boolean;
  dryRun?: boolean;
  quiet?: boolean;
  json?: boolean;
  timeout: number;
  zone?: readonly string[];
  ovnnbDb?: string;
  ovnsbDb?: string;
  icNbRead?: string;
  icSbRead?: string;
  verbose?: boolean;
}

/** Defines the options of `sync`, but not its action handler. */
export function defineSyncCommand(): Command {
  const command = new Command("sync")
    .option("--zone <ZONES>", "Configured zone to reconcile (only one per run)", collectNames)
    .addOption(new Option("--once", "Exit when no changes remain (default)").conflicts(["watch", "dryRun"]))
    .addOption(
      new Option("--cron [SECONDS]", "Record that this command runs every SECONDS instead of a daemon")
        .argParser(parseSeconds)
        .conflicts(["watch", "dryRun"]),
    )
    .addOption(new Option("--watch", "Keep reconciling until interrupted").conflicts("dryRun"))
    .option("--dry-run", "Print the planned changes without writing; exit 2 if there are any")
    .option("-v, --verbose", "With --dry-run, show all rows and effects of a large change")
    .option("--quiet", "Print only errors and warnings")
    .option("--json", "Print JSON; with --watch, one line per transaction")
    .addOption(
      new Option("--timeout <SECONDS>", "Time limit for the run; 0 disables it")
        .argParser(parseSeconds)
        .default(60)
        .conflicts("watch"),
    )
    .option("--ovnnb-db <REMOTES>", "The zone's NB (default: $OVN_NB_DB or the local socket)")
    .option("--ovnsb-db <REMOTES>", "The zone's SB (default: $OVN_SB_DB or the local socket)")
    .option("--ic-nb-read <REMOTES>", "IC-NB relays to read from")
    .option("--ic-sb-read <REMOTES>", "IC-SB relays to read from");
  return addEndpointOptions(command);
}

type SyncEndpoints = Pick<ControllerConnectOptions, "remotes" | "tls" | "commands">;

/**
 * Returns the controller's connection settings. The config file is read only if `--config`, `--zone` or
 * `--az` is given. Without these options, `sync` uses the same databases as the daemon.
 *
 * @throws CommandError if the options do not identify exactly one zone
 */
export function buildConnectOptions(
  options: SyncCommandOptions,
): SyncEndpoints & Pick<ControllerConnectOptions, "readFrom" | "maxMessageSize" | "log"> {
  return {
    ...(usesConfig(options) ? resolveConfiguredZone(options) : resolveLocalZone(options)),
    readFrom: { icNb: options.icNbRead, icSb: options.icSbRead },
    maxMessageSize: options.maxMessageSize,
    // These warnings are about rejected relays. Connection errors are reported in the result of the run
    // instead.
    log: (level, module, text) => {
      if (level === "warn" && module === "ovsdb_cs") printSyncWarning(text);
    },
  };
}

function resolveLocalZone(options: SyncCommandOptions): SyncEndpoints {
  requireSandboxZone(process.env, options.ovnnbDb, options.ovnsbDb);
  return {
    remotes: {
      nb: options.ovnnbDb ?? getDefaultRemote("nb", process.env),
      sb: options.ovnsbDb ?? getDefaultRemote("sb", process.env),
      icNb: options.icNbDb ?? getDefaultRemote("icNb", process.env),
      icSb: options.icSbDb ?? getDefaultRemote("icSb", process.env),
    },
    tls: extractTlsOptions(options),
  };
}

/**
 * Checks that the configured NB belongs to the zone that was selected by name.
 *
 * @throws CommandError if the NB belongs to another zone or cannot be read
 */
export async function requireSelectedZone(options: SyncCommandOptions, signal: AbortSignal): Promise<void> {
  if (!usesConfig(options)) return;
  const endpoints = resolveDeploymentEndpoints(options, process.env);
  const label = selectZone(endpoints, options)?.name ?? null;
  if (label === null) return;
  const { remotes, tls = {}, commands } = resolveConfiguredZone(options);
  const name = await readZoneName({ remotes: remotes.nb, tls, commands }, { ...getConnections(), signal });
  if (typeof name !== "string")
    throw new CommandError(`cannot read the NB of zone ${label}: ${name.message}`);
  requireMatchingLabel(endpoints, { label, name, remotes: remotes.nb });
}

function usesConfig({ config, zone, az }: SyncCommandOptions): boolean {
  return (config ?? zone ?? az) !== undefined;
}

function selectZone({ zones }: DeploymentEndpoints, options: SyncCommandOptions): ZoneEndpoints | undefined {
  requireKnownNames(
    "zone",
    options.zone,
    zones.flatMap(({ name }) => name ?? []),
  );
  const selected = zones.filter(({ name }) => options.zone?.includes(name ?? "") ?? true);
  if (selected.length > 1)
    throw new CommandError(
      `cannot reconcile several zones in one run: ${selected.map(({ name }) => name).join(", ")}`,
      { hints: ["select one with --zone"] },
    );
  return selected[0];
}

function resolveConfiguredZone(options: SyncCommandOptions): SyncEndpoints {
  const endpoints = resolveDeploymentEndpoints(options, process.env);
  const { icNb, icSb } = endpoints;
  const zone = selectZone(endpoints, options);
  const resolve = (database: "nb" | "sb", remotes: string | undefined): DatabaseEndpoint => {
    const configured = zone?.[database] ?? null;
    if (remotes !== undefined) return { remotes, tls: (configured ?? icSb).tls };
    if (configured !== null) return configured;
    throw new CommandError(`the zone's ${database.toUpperCase()} is not configured`, {
      hints: [`add it to the config file or pass --ovn${database}-db`],
    });
  };
  const [nb, sb] = [resolve("nb", options.ovnnbDb), resolve("sb", options.ovnsbDb)];
  // All endpoints that use TLS must have the same settings, because the controller uses one set of TLS
  // settings for all its connections.
  const secured = [nb, sb, icNb, icSb].filter(({ remotes }) => /(^|,)\s*p?ssl:/.test(remotes));
  const { tls } = secured[0] ?? icSb;
  if (secured.some((endpoint) => !isDeepStrictEqual(endpoint.tls, tls)))
    throw new CommandError("the zone's databases and the IC databases must use the same TLS settings");
  const commands = { ...nb.commands, ...sb.commands, ...icNb.commands, ...icSb.commands };
  return {
    remotes: { nb: nb.remotes, sb: sb.remotes, icNb: icNb.remotes, icSb: icSb.remotes },
    tls,
    commands,
  };
}
