import { Command, Option } from "commander";
import type { ControllerEndpoints } from "#core/connection/resolve-endpoints";
import { AmbiguousZoneError, EndpointResolver } from "#core/connection/resolve-endpoints";
import type { ZoneOptions } from "#core/sync/controller/options";
import { DEFAULT_SYNC_TIMEOUT_MS } from "#core/sync/pass/sync-zone";
import { omitUndefined } from "#core/util/arguments";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultSocket } from "#core/util/default-remotes";
import { parseRemotesOption } from "../shared/connection-options.ts";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions, toDatabaseOptions } from "../shared/databases/endpoints.ts";
import { CommandError } from "../shared/index.ts";
import { collectNames } from "../shared/names.ts";
import { requireSandboxZone } from "../shared/sandbox-zone.ts";
import { parseSeconds } from "../shared/seconds.ts";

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
    .option(
      "--zone <ZONES>",
      "Zone to reconcile (only one per run; default: the zone of --ovnnb-db or $OVN_NB_DB)",
      collectNames,
    )
    .addOption(new Option("--once", "Exit when no changes remain (default)").conflicts(["watch", "dryRun"]))
    .addOption(
      new Option("--cron [SECONDS]", "Record that this command runs every SECONDS instead of a daemon")
        .argParser(parseSeconds)
        .conflicts(["watch", "dryRun"]),
    )
    .addOption(new Option("--watch", "Keep reconciling until interrupted").conflicts("dryRun"))
    .option("--dry-run", "Print the planned changes without writing; exit 2 if there are any")
    .option("-v, --verbose", "With --dry-run, show all rows, columns and effects")
    .option("--quiet", "Print only errors and warnings")
    .option("--json", "Print JSON; with --watch, one line per transaction")
    .addOption(
      new Option("--timeout <SECONDS>", "Time limit for the run; 0 disables it")
        .argParser(parseSeconds)
        .default(DEFAULT_SYNC_TIMEOUT_MS / 1000)
        .conflicts("watch"),
    )
    .option(
      "--ovnnb-db <REMOTES>",
      "The zone's NB (default: $OVN_NB_DB, the config file, ovn-ic-db-params.conf or the local socket)",
      parseRemotesOption,
    )
    .option(
      "--ovnsb-db <REMOTES>",
      "The zone's SB (default: the config file, $OVN_SB_DB, ovn-ic-db-params.conf or the local socket)",
      parseRemotesOption,
    )
    .option("--ic-nb-read <REMOTES>", "IC-NB relays to read from", parseRemotesOption)
    .option("--ic-sb-read <REMOTES>", "IC-SB relays to read from", parseRemotesOption);
  return addEndpointOptions(command);
}

/**
 * Converts the options for the library, and finds the four databases that they select.
 *
 * @throws ProblemError if the options do not identify exactly one zone
 */
export function resolveSyncZone(
  options: SyncCommandOptions,
  environment: Environment,
): { readonly zoneOptions: ZoneOptions; readonly remotes: ControllerEndpoints["remotes"] } {
  const [zone, ...others] = new Set(options.zone);
  if (others.length > 0)
    throw new CommandError(`cannot reconcile several zones in one run: ${options.zone?.join(", ")}`, {
      hints: ["select one with --zone"],
    });
  const common = toDatabaseOptions(options, environment);
  const zoneOptions = {
    ...common,
    ...omitUndefined({ zone }),
    remotes: omitUndefined({ ...common.remotes, nb: options.ovnnbDb, sb: options.ovnsbDb }),
    readFrom: { icNb: options.icNbRead, icSb: options.icSbRead },
  };
  const { remotes } = resolveEndpoints(zoneOptions, environment);
  const unlessDefault = (database: "nb" | "sb") =>
    remotes[database] === `unix:${getDefaultSocket(database, environment)}` ? undefined : remotes[database];
  requireSandboxZone(environment, unlessDefault("nb"), unlessDefault("sb"));
  return { zoneOptions, remotes };
}

function resolveEndpoints(options: ZoneOptions, environment: Environment): ControllerEndpoints {
  try {
    return new EndpointResolver(options).resolveController();
  } catch (error) {
    if (!(error instanceof AmbiguousZoneError)) throw error;
    const sandbox = environment.OVN_IC_SANDBOX === undefined ? "" : ", or prefix the command with in_ZONE";
    throw new CommandError(error.message, { hints: [...error.hints, `select one with --zone${sandbox}`] });
  }
}
