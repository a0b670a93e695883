/**
 * The default remotes (connection addresses) of the databases. They are derived from environment variables
 * and socket paths, as in ovn-nbctl(8), ovn-sbctl(8), ovn-ic-nbctl(8) and ovn-ic-sbctl(8). As in those programs, an
 * empty directory variable counts as unset.
 */

import { existsSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";

/** One of the four databases: a zone's NB or SB, IC-NB or IC-SB. */
export type DatabaseName = "nb" | "sb" | "icNb" | "icSb";

/**
 * The names of the four databases.
 *
 * @example for (const name of DATABASE_NAMES) console.log(SCHEMAS[name].name);
 */
export const DATABASE_NAMES: readonly DatabaseName[] = ["nb", "sb", "icNb", "icSb"];

/** Environment variables, such as `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The environment variable that holds the remotes of each database. */
export const REMOTE_VARIABLES: Readonly<Record<DatabaseName, string>> = {
  nb: "OVN_NB_DB",
  sb: "OVN_SB_DB",
  icNb: "OVN_IC_NB_DB",
  icSb: "OVN_IC_SB_DB",
};

const SOCKET_NAMES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovnnb_db.sock",
  sb: "ovnsb_db.sock",
  icNb: "ovn_ic_nb_db.sock",
  icSb: "ovn_ic_sb_db.sock",
};

/**
 * Returns the prefix of the directories of OVN or Open vSwitch. A build from source uses /usr/local by default, and
 * packages use none.
 */
export function getInstallPrefix(project: "ovn" | "openvswitch" = "ovn"): string {
  const directory = `/var/run/${project}`;
  return !existsSync(directory) && existsSync(`/usr/local${directory}`) ? "/usr/local" : "";
}

/**
 * Returns OVN's run directory: OVN_RUNDIR, or else /var/run/ovn. If only /usr/local/var/run/ovn exists, returns that.
 * @example getRunDirectory(process.env); // "/var/run/ovn"
 */
export function getRunDirectory(environment: Environment): string {
  return environment.OVN_RUNDIR || `${getInstallPrefix()}/var/run/ovn`;
}

/** Returns OVN's configuration directory: OVN_SYSCONFDIR, or else /etc under the install prefix. */
export function getSysconfDirectory(environment: Environment): string {
  return environment.OVN_SYSCONFDIR || `${getInstallPrefix()}/etc`;
}

/** Returns the run directory of Open vSwitch: OVS_RUNDIR, or else /var/run/openvswitch under the install prefix. */
export function getOvsRunDirectory(environment: Environment): string {
  return environment.OVS_RUNDIR || `${getInstallPrefix("openvswitch")}/var/run/openvswitch`;
}

/** Resolves relative socket paths in `remotes` against `directory`. */
export function resolveRemotePaths(remotes: string, directory: string): string {
  return remotes.replace(
    /(^|,)(\s*p?unix:)([^,]+)/g,
    (remote, comma: string, method: string, path: string) =>
      isAbsolute(path) ? remote : `${comma}${method}${resolve(directory, path)}`,
  );
}

/** Resolves relative socket paths in an option or a variable as OVN's ctl programs do. */
export function resolveCtlRemotes(remotes: string, environment: Environment): string {
  return resolveRemotePaths(remotes, getOvsRunDirectory(environment));
}

/** Returns the remotes in the variable of a database, with absolute socket paths, or undefined if it is unset. */
export function readRemoteVariable(database: DatabaseName, environment: Environment): string | undefined {
  const remotes = environment[REMOTE_VARIABLES[database]];
  return remotes && resolveCtlRemotes(remotes, environment);
}

/**
 * Returns the default remote for a database. If the database's environment variable is set, its value is
 * used, even if the value is empty. Otherwise, the database's default socket is used.
 * @example getDefaultRemote("icNb", {}); // "unix:/var/run/ovn/ovn_ic_nb_db.sock"
 */
export function getDefaultRemote(database: DatabaseName, environment: Environment): string {
  return environment[REMOTE_VARIABLES[database]] ?? `unix:${getDefaultSocket(database, environment)}`;
}

/** Returns the path of the socket on which a local server of the database listens by default. */
export function getDefaultSocket(database: DatabaseName, environment: Environment): string {
  return `${getRunDirectory(environment)}/${SOCKET_NAMES[database]}`;
}
