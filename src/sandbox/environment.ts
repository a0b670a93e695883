// Environment variables and shell code for using a sandbox.

import type { SandboxLayout, SandboxZone } from "./directory.ts";
import { getRestrictedAccess, getSandboxConfigPath } from "./directory.ts";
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
function getRbacEnv(layout: SandboxLayout): Record<string, string> {
  const env: Record<string, string> = {};
  if (layout.restrictedPorts === undefined) return env;
  for (const { name } of layout.azs) {
    const { icNb, icSb, tls } = getRestrictedAccess(layout, name);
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
    ...getRbacEnv(layout),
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
  const { PATH: _, ...variables } = getSandboxEnv(layout);
  const lines = Object.entries(variables).map(([name, value]) =>
    value === undefined ? `unset ${name}` : `export ${name}=${quoteForShell(value)}`,
  );
  lines.push(`export PATH=${quoteForShell(layout.path)}:"$PATH"`);
  for (const zone of layout.azs)
    lines.push(`in_${toShellName(zone.name)}() { ${formatEnvAssignments(zone)} "$@"; }`);
  return `${lines.join("\n")}\n`;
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
