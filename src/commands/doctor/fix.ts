import { spawnSync } from "node:child_process";
import type { TlsOptions } from "ovsdb-client-ts";
import type { DoctorProblem, Fix } from "#core/doctor/index";
import { shellQuote, toPrintable } from "#core/util/printable";
import { selfExecCommand } from "#platform/self-exec";
import { promptConfirmation } from "../shared/confirm.ts";
import type { FleetEndpoints } from "../shared/databases/endpoints.ts";
import { formatFix } from "../shared/format/shell-command.ts";
import { TLS_OPTIONS, writeEscaped } from "../shared/index.ts";

/** Returns whether a problem's fix can run on this host without input from the operator. */
export function isFixable({ fix }: DoctorProblem): boolean {
  const isSure = ({ placeholders, condition, host }: Fix) =>
    placeholders === undefined && condition === undefined && host === undefined;
  return fix.length > 0 && fix.every(isSure);
}

/**
 * Prints the fixes and asks for confirmation.
 *
 * @throws CommandError if there is no terminal and `yes` is false
 */
export async function confirmFixes(problems: readonly DoctorProblem[], yes: boolean): Promise<boolean> {
  const lines = problems.flatMap(({ code, name, fix }) => [
    `  ${code} ${name}\n`,
    ...fix.map((command) => `    ${formatFix(command)}\n`),
  ]);
  writeEscaped(1, `Planned fixes:\n${lines.join("")}`);
  return yes || promptConfirmation("Run these commands?", "cannot prompt without a terminal; use --yes");
}

/**
 * Runs the commands that fix a problem, and stops at the first failure. Returns whether all commands
 * succeeded.
 */
export function runFixCommands({ fix }: DoctorProblem, endpoints: FleetEndpoints): boolean {
  for (const { zone, argv } of fix) {
    writeEscaped(1, `$ ${shellQuote(argv)}\n`);
    const [program = "", ...words] = argv;
    const { tls, environment } = buildConnectionSettings(endpoints, zone, program);
    // Do not look up this program in PATH, because the `ovn-ic` found there may be OVN's own daemon.
    const { file, args, options } =
      program === "ovn-ic" || program === "ovn-icctl"
        ? selfExecCommand([...words, ...tls])
        : { file: program, args: [...tls, ...words], options: {} };
    const { status, error, stderr } = spawnSync(file, args, {
      ...options,
      env: { ...process.env, ...environment },
      encoding: "utf8",
      stdio: ["ignore", "ignore", "pipe"],
    });
    if (status === 0) continue;
    const reason = error?.message ?? (stderr.trim() || `command exited with status ${status}`);
    writeEscaped(2, `ovn-icctl doctor: ${toPrintable(reason)}\n`);
    return false;
  }
  return true;
}

/**
 * Returns the TLS arguments and environment variables that a program needs to connect to a zone's databases.
 */
function buildConnectionSettings(endpoints: FleetEndpoints, name: string | null, program: string) {
  const zone =
    endpoints.zones.find((candidate) => candidate.name === name) ??
    (endpoints.zones.length === 1 ? endpoints.zones[0] : undefined);
  const { icNb, icSb } = endpoints;
  const remotes = {
    OVN_IC_NB_DB: icNb.remotes,
    OVN_IC_SB_DB: icSb.remotes,
    OVN_NB_DB: zone?.nb?.remotes,
    OVN_SB_DB: zone?.sb?.remotes,
  };
  const daemons = { OVN_IC_NB_DAEMON: "", OVN_IC_SB_DAEMON: "", OVN_NB_DAEMON: "", OVN_SB_DAEMON: "" };
  const endpoint = { "ovn-ic-nbctl": icNb, "ovn-ic-sbctl": icSb, "ovn-sbctl": zone?.sb }[program] ?? zone?.nb;
  const known = Object.fromEntries(Object.entries(remotes).filter(([, value]) => value !== undefined));
  return { tls: formatTlsArguments(endpoint?.tls ?? {}), environment: { ...known, ...daemons } };
}

/** Formats the TLS options that all OVN programs accept. */
function formatTlsArguments(tls: TlsOptions): string[] {
  return TLS_OPTIONS.flatMap((option) => {
    const value = tls[option.member];
    return typeof value === "string" ? [`--${option.name}=${value}`] : [];
  });
}
