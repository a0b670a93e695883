import { buildJoinChecklist } from "#core/analysis/doctor/index";
import { UNNAMED_ZONE } from "#core/deployment/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { formatFixLines } from "../shared/format/shell-command.ts";
import { CommandError } from "../shared/index.ts";
import { EXIT_STATUS, print, printJson } from "../shared/output.ts";

const STEP_LABELS = { done: "done", todo: "TODO", unknown: "?   " } as const;

/** Prints the checklist of `doctor --join ZONE`, and returns the exit status. */
export async function runJoinChecklist(
  name: string,
  options: FleetOptions,
  asJson: boolean,
): Promise<number> {
  const fleet = await readFleet(options, process.env);
  const nameless = fleet.zones.get(UNNAMED_ZONE);
  // Fall back to the unnamed zone, because a new zone has no name until the first step of the checklist is
  // done.
  const zone = fleet.zones.get(name) ?? (nameless === undefined ? undefined : { ...nameless, name });
  if (zone?.dumps == null)
    throw new CommandError(
      `unknown zone "${toPrintable(name)}"\nhint: add it to the config file or pass --az ${shellQuote([`${name},nb=REMOTES,sb=REMOTES`])}`,
    );
  const steps = buildJoinChecklist(fleet, zone);
  const left = steps.filter(({ state }) => state === "todo").length;
  const unclear = steps.some(({ state }) => state === "unknown");
  if (asJson) printJson("doctor join", { zone: name, steps });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    const shown = toPrintable(name);
    const verdict = unclear
      ? palette.warning(`Cannot determine the remaining steps for zone ${shown}.`)
      : left === 0
        ? palette.healthy(`Zone ${shown} is fully configured.`)
        : palette.warning(
            `Zone ${shown} needs ${formatCountedNoun(left, "more step")}. Complete the steps in order.`,
          );
    const styles = { done: palette.healthy, todo: palette.warning, unknown: palette.dim };
    const lines = steps.flatMap(({ state, text, fix }) => [
      `${styles[state](STEP_LABELS[state])}  ${palette.wrap(toPrintable(text), 6)}`,
      ...fix.flatMap((command) => formatFixLines(command, palette)).map((line) => `        ${line}`),
    ]);
    const next = left === 0 ? ["ovn-icctl", "status", name] : ["ovn-icctl", "doctor", "--join", name];
    if (left > 0 || unclear) lines.push("", palette.heading(`Next: ${shellQuote(next)}`));
    print(`${[palette.wrap(verdict), "", ...lines].join("\n")}\n`);
  }
  return unclear ? EXIT_STATUS.unknown : left > 0 ? EXIT_STATUS.findings : EXIT_STATUS.ok;
}
