// `ovn-ic doctor --fix`: runs the proposed commands, of which somebody has seen the list.

import { spawnSync } from "node:child_process";
import type { TlsOptions } from "ovsdb-client-ts";
import type { Problem, Remedy } from "../../../../core/insight/doctor/index.ts";
import { printable } from "../../../../core/printable.ts";
import { itself } from "../../../../platform/itself.ts";
import { show, TLS_OPTIONS } from "../../../cli/index.ts";
import { ask } from "../../ask.ts";
import { pasted } from "../output.ts";
import type { Places } from "../places.ts";

/** Whether a problem can be mended from here, and without knowing more than is in the databases. */
export function isFixable({ remedy }: Problem): boolean {
  const isSure = ({ fill, when, host }: Remedy) =>
    fill === undefined && when === undefined && host === undefined;
  return remedy.length > 0 && remedy.every(isSure);
}

/**
 * Shows what would be run, and asks.
 *
 * @throws CommandError if there is nobody to answer
 */
export async function confirm(problems: readonly Problem[], yes: boolean): Promise<boolean> {
  const lines = problems.flatMap(({ code, remedy }) =>
    remedy.map(
      ({ zone, argv }) => `  ${pasted(argv)}  # ${code}${zone === null ? "" : `, in ${printable(zone)}`}\n`,
    ),
  );
  show(1, `To be run:\n${lines.join("")}`);
  return yes || ask("Run them?", "--fix asks on a terminal, and there is none: see --yes");
}

/** Runs a problem's commands up to the first that fails. Returns whether all went well. */
export function mend({ remedy }: Problem, places: Places): boolean {
  for (const { zone, argv } of remedy) {
    show(1, `$ ${pasted(argv)}\n`);
    const [program = "", ...words] = argv;
    const { tls, environment } = reach(places, zone, program);
    // Our own subcommands are run by this very program.
    const { file, args, options } =
      program === "ovn-ic"
        ? itself([...words, ...tls])
        : { file: program, args: [...tls, ...words], options: {} };
    const { status, error, stderr } = spawnSync(file, args, {
      ...options,
      env: { ...process.env, ...environment },
      encoding: "utf8",
      stdio: ["ignore", "ignore", "pipe"],
    });
    if (status === 0) continue;
    const reason = error?.message ?? (stderr.trim() || `it ended with status ${status}`);
    show(2, `ovn-ic doctor: ${printable(reason)}\n`);
    return false;
  }
  return true;
}

/** How a program finds the databases of a zone, and is let in. */
function reach(places: Places, name: string | null, program: string) {
  const zone =
    places.zones.find((one) => one.name === name) ??
    (places.zones.length === 1 ? places.zones[0] : undefined);
  const { icNb, icSb } = places;
  const remotes = {
    OVN_IC_NB_DB: icNb.remotes,
    OVN_IC_SB_DB: icSb.remotes,
    OVN_NB_DB: zone?.nb?.remotes,
    OVN_SB_DB: zone?.sb?.remotes,
  };
  const daemons = { OVN_IC_NB_DAEMON: "", OVN_IC_SB_DAEMON: "", OVN_NB_DAEMON: "", OVN_SB_DAEMON: "" };
  const place = { "ovn-ic-nbctl": icNb, "ovn-ic-sbctl": icSb, "ovn-sbctl": zone?.sb }[program] ?? zone?.nb;
  const known = Object.fromEntries(Object.entries(remotes).filter(([, value]) => value !== undefined));
  return { tls: tlsWords(place?.tls ?? {}), environment: { ...known, ...daemons } };
}

/** TLS options as words of a command line, as far as all programs know them. */
function tlsWords(tls: TlsOptions): string[] {
  return TLS_OPTIONS.flatMap((option) => {
    const value = tls[option.member];
    return typeof value === "string" ? [`--${option.name}=${value}`] : [];
  });
}
