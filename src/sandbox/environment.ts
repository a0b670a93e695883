// How to reach a sandbox: environment variables, and lines for a shell to `eval`.

import type { SandboxLayout, SandboxZone } from "./directory.ts";
import { getSandboxConfigPath } from "./directory.ts";
import { SandboxError } from "./error.ts";
import { quoteForShell } from "./installation.ts";

/** The name of an AZ as a part of a shell name: `eu-west.1` is `eu_west_1`. */
export function toShellName(az: string): string {
  return az.replaceAll(/[^A-Za-z0-9_]/g, "_");
}

/** @throws SandboxError if two AZs would share their variables. */
export function checkShellNames(azs: readonly string[]): void {
  const seen = new Map<string, string>();
  for (const az of azs) {
    const name = toShellName(az);
    const other = seen.get(name);
    if (other === az) throw new SandboxError(`--zone ${az}: given twice`);
    if (other !== undefined) {
      throw new SandboxError(
        `--zone ${az}: shell variables end in _${name} for this AZ and for ${other}: rename one`,
      );
    }
    seen.set(name, az);
  }
}

/** What programs need to find one AZ's databases and its daemons' control sockets. */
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
 * By these variables programs find a daemon of theirs, which has databases of its own. Empty ones count as
 * unset.
 */
const DAEMON_ENV_VARS = ["OVN_IC_NB_DAEMON", "OVN_IC_SB_DAEMON", "OVN_NB_DAEMON", "OVN_SB_DAEMON"];

/**
 * Where there are several AZs none is this one. What the environment says of a real zone must not stay: a
 * controller that finds that and the sandbox's global databases takes back what the zone has learned.
 */
const UNSET_ZONE_ENV = { OVN_NB_DB: undefined, OVN_SB_DB: undefined, OVN_RUNDIR: undefined };

/**
 * The variables that describe a whole sandbox: `OVN_IC_NB_DB` and `OVN_IC_SB_DB`, which all OVN programs
 * know, and per AZ `OVN_NB_DB_az1`, `OVN_SB_DB_az1` and `OVN_RUNDIR_az1`; `OVN_NB_DB` and the like
 * where there is one AZ only. PATH begins with the programs of another OVN installation, if one is used, and
 * `in_az1`. What is undefined is to be unset.
 */
export function getSandboxEnv(layout: SandboxLayout): Record<string, string | undefined> {
  const env: Record<string, string | undefined> = {
    OVN_IC_SANDBOX: layout.dir,
    OVN_IC_CONFIG: getSandboxConfigPath(layout),
    OVN_IC_NB_DB: layout.icNb,
    OVN_IC_SB_DB: layout.icSb,
  };
  for (const zone of layout.azs) {
    for (const [name, value] of Object.entries(getZoneEnv(zone)).filter(([, value]) => value !== ""))
      env[`${name}_${toShellName(zone.name)}`] = value;
  }
  const [only, ...others] = layout.azs;
  Object.assign(env, only !== undefined && others.length === 0 ? getZoneEnv(only) : UNSET_ZONE_ENV);
  // A program that talks to a daemon asks that one, whatever the other variables say.
  for (const name of DAEMON_ENV_VARS) env[name] = "";
  env.PATH = `${layout.path}:${process.env.PATH ?? ""}`;
  return env;
}

/**
 * The same as lines for a POSIX shell, and per AZ a function that runs a command in it:
 * `in_az1 ovn-nbctl show`, `in_az1 ovn-appctl -t ovn-northd status`, `in_az1 ovn-ic sync --once`.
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
 * The same as programs, for what is no shell, and for whatever a shell starts: `in_az1 COMMAND [ARG...]`.
 *
 * @returns scripts by their names.
 */
export function buildZoneScripts(layout: SandboxLayout): Map<string, string> {
  return new Map(
    layout.azs.map((zone) => {
      const name = `in_${toShellName(zone.name)}`;
      const usage = `${name}: say which command: ${name} COMMAND [ARG...]`;
      const usageCheck = `[ $# -gt 0 ] || { echo '${usage}' >&2; exit 2; }`;
      return [name, `#!/bin/sh\n${usageCheck}\n${formatEnvAssignments(zone)} exec "$@"\n`];
    }),
  );
}
