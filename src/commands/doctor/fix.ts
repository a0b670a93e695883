// `ovn-ic doctor --fix`: runs the proposed commands, of which somebody has seen the list.

import { spawnSync } from "node:child_process";
import type { TlsOptions } from "ovsdb-client-ts";
import type { DoctorProblem, Fix } from "#core/doctor/index";
import { shellQuote, toPrintable } from "#core/util/printable";
import { selfExecCommand } from "#platform/self-exec";
import { promptConfirmation } from "../shared/confirm.ts";
import type { FleetEndpoints } from "../shared/databases/endpoints.ts";
import { TLS_OPTIONS, writeEscaped } from "../shared/index.ts";

/** Whether a problem can be mended from here, and without knowing more than is in the databases. */
export function isFixable({ fix }: DoctorProblem): boolean {
  const isSure = ({ placeholders, condition, host }: Fix) =>
    placeholders === undefined && condition === undefined && host === undefined;
  return fix.length > 0 && fix.every(isSure);
}

/**
 * Shows what would be run, and asks.
 *
 * @throws CommandError if there is nobody to answer
 */
export async function confirmFixes(problems: readonly DoctorProblem[], yes: boolean): Promise<boolean> {
  const lines = problems.flatMap(({ code, fix }) =>
    fix.map(
      ({ zone, argv }) =>
        `  ${shellQuote(argv)}  # ${code}${zone === null ? "" : `, in ${toPrintable(zone)}`}\n`,
    ),
  );
  writeEscaped(1, `To be run:\n${lines.join("")}`);
  return yes || promptConfirmation("Run them?", "--fix asks on a terminal, and there is none: see --yes");
}

/** Runs a problem's commands up to the first that fails. Returns whether all went well. */
export function runFixCommands({ fix }: DoctorProblem, endpoints: FleetEndpoints): boolean {
  for (const { zone, argv } of fix) {
    writeEscaped(1, `$ ${shellQuote(argv)}\n`);
    const [program = "", ...words] = argv;
    const { tls, environment } = buildConnectionSettings(endpoints, zone, program);
    // Our own subcommands are run by this very program.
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
    const reason = error?.message ?? (stderr.trim() || `it ended with status ${status}`);
    writeEscaped(2, `ovn-icctl doctor: ${toPrintable(reason)}\n`);
    return false;
  }
  return true;
}

/** How a program finds the databases of a zone, and is let in. */
function buildConnectionSettings(endpoints: FleetEndpoints, name: string | null, program: string) {
  const zone =
    endpoints.zones.find((one) => one.name === name) ??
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

/** TLS options as words of a command line, as far as all programs know them. */
function formatTlsArguments(tls: TlsOptions): string[] {
  return TLS_OPTIONS.flatMap((option) => {
    const value = tls[option.member];
    return typeof value === "string" ? [`--${option.name}=${value}`] : [];
  });
}
