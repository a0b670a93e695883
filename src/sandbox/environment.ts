// Environment variables and shell code for using a sandbox.

import { join } from "node:path";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultSocket } from "#core/util/default-remotes";
import type { IcAccess, SandboxLayout, SandboxZone } from "./directory.ts";
import { buildLayout, getCredentials, getRestrictedAccess, getSandboxConfigPath } from "./directory.ts";
import { SandboxError } from "./error.ts";
import { quoteForShell } from "./installation.ts";

/** Converts a zone name for use in a shell identifier: `eu-west.1` becomes `eu_west_1`. */
export function toShellName(az: string): string {
  return az.replaceAll(/[^A-Za-z0-9_]/g, "_");
}

/** @throws SandboxError if two zone names convert to the same shell identifier. */
export function checkShellNames(azs: readonly string[]): void {
  const seen = new Map<string, string>();
  for (const az of azs) {
    const name = toShellName(az);
    const other = seen.get(name);
    if (other === az) throw new SandboxError(`--zone ${az}: specified more than once`);
    if (other !== undefined) {
      throw new SandboxError(
        `--zone ${az}: shell variable suffix _${name} conflicts with zone ${other}; rename one of the zones`,
      );
    }
    seen.set(name, az);
  }
}

/** Returns the variables that select a zone's databases and control sockets. */
export function getZoneEnv(zone: SandboxZone): Record<string, string> {
  return {
    OVN_NB_DB: zone.nb,
    OVN_SB_DB: zone.sb,
    OVN_RUNDIR: zone.dir,
    OVN_NB_DAEMON: "",
    OVN_SB_DAEMON: "",
  };
}

/**
 * Environment variables that make programs such as ovn-nbctl forward their commands to a daemon. That daemon
 * may be connected to databases outside the sandbox. An empty value is treated as unset.
 */
const DAEMON_ENV_VARS = ["OVN_NB_DAEMON", "OVN_SB_DAEMON"];

/**
 * Returns the variables that select no zone, for a sandbox with several zones. Inherited values and OVN's default
 * run directory could both lead to a real zone, which a plain `ovn-nbctl` would then change. The sandbox's own
 * directory has no database sockets, so such a command fails.
 */
function getNoZoneEnv({ dir }: SandboxLayout): Record<string, string | undefined> {
  return { OVN_NB_DB: undefined, OVN_SB_DB: undefined, OVN_RUNDIR: dir };
}

/** Returns the variables that name the restricted listeners and each zone's credentials. */
function getRbacEnv(
  { azs }: SandboxLayout,
  getAccess: (zone: string) => Required<IcAccess>,
): Record<string, string> {
  const env: Record<string, string> = {};
  for (const { name } of azs) {
    const { icNb, icSb, tls } = getAccess(name);
    env.OVN_IC_NB_DB_RESTRICTED = icNb;
    env.OVN_IC_SB_DB_RESTRICTED = icSb;
    env.OVN_IC_CA_CERT = tls.caCert;
    env[`OVN_IC_PRIVATE_KEY_${toShellName(name)}`] = tls.privateKey;
    env[`OVN_IC_CERTIFICATE_${toShellName(name)}`] = tls.certificate;
  }
  return env;
}

/**
 * Returns the environment variables for a sandbox. The caller must unset each variable whose value is
 * undefined.
 *
 * The result contains `OVN_IC_NB_DB`, `OVN_IC_SB_DB`, and per-zone variables such as `OVN_NB_DB_az1`,
 * `OVN_SB_DB_az1` and `OVN_RUNDIR_az1`. If there is only one zone, the per-zone variables are also set
 * without the zone suffix. A sandbox with RBAC adds the variables of `getRbacEnv`.
 *
 * The directory of the `in_AZ` scripts is prepended to PATH. If the sandbox does not use the system's OVN
 * installation, the directory of OVN's programs is prepended in front of that.
 */
export function getSandboxEnv(layout: SandboxLayout): Record<string, string | undefined> {
  const env: Record<string, string | undefined> = {
    OVN_IC_SANDBOX: layout.dir,
    OVN_IC_CONFIG: getSandboxConfigPath(layout),
    OVN_IC_NB_DB: layout.icNb,
    OVN_IC_SB_DB: layout.icSb,
    ...(layout.restrictedPorts && getRbacEnv(layout, (zone) => getRestrictedAccess(layout, zone))),
  };
  for (const zone of layout.azs) {
    for (const [name, value] of Object.entries(getZoneEnv(zone)).filter(([, value]) => value !== ""))
      env[`${name}_${toShellName(zone.name)}`] = value;
  }
  const [only, ...others] = layout.azs;
  Object.assign(env, only !== undefined && others.length === 0 ? getZoneEnv(only) : getNoZoneEnv(layout));
  // Clear variables such as OVN_NB_DAEMON, which would take precedence over database variables such as
  // OVN_NB_DB.
  for (const name of DAEMON_ENV_VARS) env[name] = "";
  env.PATH = `${layout.path}:${process.env.PATH ?? ""}`;
  return env;
}

/**
 * Formats the environment for a POSIX shell. The output also defines one shell function per zone. Each
 * function runs a command in its zone, as in `in_az1 ovn-nbctl show`.
 */
export function formatShellExports(layout: SandboxLayout): string {
  const path = `export PATH=${quoteForShell(layout.path)}:"$PATH"`;
  return `${[...formatVariables(getSandboxEnv(layout)), path, ...layout.azs.map(formatZoneFunction)].join("\n")}\n`;
}

/** The directory of a sandbox that has failed to start. Not even root can create a file below /dev/null. */
const FAILED_SANDBOX_DIRECTORY = "/dev/null/sandbox-failed-to-start";

/**
 * Formats the shell code for a sandbox that has failed to start. Without it, the commands after `eval` would use the
 * host's databases. It sets the variables and functions of any successful start to paths that cannot exist, and leaves
 * PATH unchanged. It ends with `false`, because `exit` would close an interactive shell.
 *
 * @param zones the requested zones, whose names can be invalid
 * @param inherited provides the zones of an earlier sandbox in the same shell
 */
export function formatFailedStart(zones: readonly string[], inherited: Environment): string {
  const earlier = Object.keys(inherited).flatMap((name) => /^OVN_RUNDIR_(.+)$/.exec(name)?.[1] ?? []);
  const names = new Set([...zones, ...earlier].filter((name) => name !== "").map(toShellName));
  const layout = buildLayout(FAILED_SANDBOX_DIRECTORY, [...names], false, false);
  const { dir, icDir, icNb, icSb, azs } = layout;
  const variables = formatVariables({
    ...getSandboxEnv(layout),
    ...getRbacEnv(layout, (zone) => ({ icNb, icSb, tls: getCredentials(join(dir, zone), icDir) })),
    OVN_NB_DB: `unix:${getDefaultSocket("nb", { OVN_RUNDIR: dir })}`,
    OVN_SB_DB: `unix:${getDefaultSocket("sb", { OVN_RUNDIR: dir })}`,
  });
  return `${[...variables, ...azs.map(formatZoneFunction), "false"].join("\n")}\n`;
}

/** Formats one command for each variable except PATH, which the shell must extend itself. */
function formatVariables({ PATH: _, ...variables }: Environment): string[] {
  return Object.entries(variables).map(([name, value]) =>
    value === undefined ? `unset ${name}` : `export ${name}=${quoteForShell(value)}`,
  );
}

function formatZoneFunction(zone: SandboxZone): string {
  return `in_${toShellName(zone.name)}() { ${formatEnvAssignments(zone)} "$@"; }`;
}

function formatEnvAssignments(zone: SandboxZone): string {
  const variables = Object.entries(getZoneEnv(zone));
  return variables.map(([name, value]) => `${name}=${quoteForShell(value)}`).join(" ");
}

/**
 * Builds the `in_AZ COMMAND [ARG...]` scripts, for callers that cannot use shell functions.
 *
 * @returns the contents of each script, keyed by script name.
 */
export function buildZoneScripts(layout: SandboxLayout): Map<string, string> {
  return new Map(
    layout.azs.map((zone) => {
      const name = `in_${toShellName(zone.name)}`;
      const usage = `usage: ${name} COMMAND [ARG...]`;
      const usageCheck = `[ $# -gt 0 ] || { echo '${usage}' >&2; exit 2; }`;
      return [name, `#!/bin/sh\n${usageCheck}\n${formatEnvAssignments(zone)} exec "$@"\n`];
    }),
  );
}
