// The options of `ovn-ic sync`.

import { Command, Option } from "commander";
import type { ControllerConnectOptions } from "#core/controller/index";
import type { DatabaseName } from "#core/model/index";
import { getDefaultRemote } from "#core/util/default-remotes";
import { addConnectionOptions, extractTlsOptions } from "../shared/connection-options.ts";
import { requireSandboxZone } from "../shared/sandbox-zone.ts";
import { parseSeconds } from "../shared/seconds.ts";

/** Those about TLS are there too, by the names that commander makes: `buildConnectOptions` reads them. */
export interface SyncCommandOptions {
  once?: boolean;
  watch?: boolean;
  dryRun?: boolean;
  out?: string;
  force?: boolean;
  plan?: string;
  quiet?: boolean;
  json?: boolean;
  timeout: number;
  /** [ADDRESS:]PORT. */
  http?: string;
  httpTokenFile?: string;
  httpHost?: readonly string[];
  ovnnbDb?: string;
  ovnsbDb?: string;
  icNbDb?: string;
  icSbDb?: string;
  icNbRead?: string;
  icSbRead?: string;
  maxMessageSize?: number;
}

/** The subcommand, still without what it does. */
export function defineSyncCommand(): Command {
  const command = new Command("sync")
    .addOption(
      new Option("--once", "until nothing is left to be written (default)").conflicts(["watch", "dryRun"]),
    )
    .addOption(new Option("--watch", "continuously, in the foreground").conflicts("dryRun"))
    .option("--dry-run", "print what would be written, and write nothing")
    .option("--out <FILE>", "with --dry-run: keep the plan in a file")
    .option("--force", "with --out: write over a file that is there")
    .addOption(
      new Option("--plan <FILE>", "carry out a plan that was kept, or nothing if rows have moved").conflicts([
        "watch",
        "dryRun",
        "out",
      ]),
    )
    .option("--quiet", "print errors and warnings only")
    .option("--json", "print one line of JSON; with --watch one for each transaction")
    .addOption(
      new Option("--timeout <SECONDS>", "give up after so long; 0: never; not with --watch")
        .argParser(parseSeconds)
        .default(60)
        .conflicts("watch"),
    )
    .option("--http <[ADDRESS:]PORT>", "with --watch: serve a page there that shows all as it changes")
    .option("--http-token-file <FILE>", "who asks for the page has to know the token in this file")
    .option("--http-host <NAME...>", "the page may be asked for under this name too")
    .option("--ovnnb-db <REMOTES>", "OVN_Northbound of this zone (default: $OVN_NB_DB or the local socket)")
    .option("--ovnsb-db <REMOTES>", "OVN_Southbound of this zone (default: $OVN_SB_DB or the local socket)")
    .option("--ic-nb-db <REMOTES>", "OVN_IC_Northbound (default: $OVN_IC_NB_DB or the local socket)")
    .option("--ic-sb-db <REMOTES>", "OVN_IC_Southbound (default: $OVN_IC_SB_DB or the local socket)")
    .option("--ic-nb-read <REMOTES>", "relays of OVN_IC_Northbound to read from")
    .option("--ic-sb-read <REMOTES>", "relays of OVN_IC_Southbound to read from");
  return addConnectionOptions(command);
}

/**
 * Where the databases are, by the options and the environment.
 *
 * @throws CommandError in a sandbox, if nobody says which zone is meant.
 */
export function buildConnectOptions(
  options: SyncCommandOptions,
): Pick<ControllerConnectOptions, "remotes" | "readFrom" | "tls" | "maxMessageSize"> {
  requireSandboxZone(process.env, options.ovnnbDb, options.ovnsbDb);
  const remote = (database: DatabaseName, explicit: string | undefined) =>
    explicit ?? getDefaultRemote(database, process.env);
  return {
    remotes: {
      nb: remote("nb", options.ovnnbDb),
      sb: remote("sb", options.ovnsbDb),
      icNb: remote("icNb", options.icNbDb),
      icSb: remote("icSb", options.icSbDb),
    },
    readFrom: { icNb: options.icNbRead, icSb: options.icSbRead },
    tls: extractTlsOptions(options),
    maxMessageSize: options.maxMessageSize,
  };
}
