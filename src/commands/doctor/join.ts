// `ovn-ic doctor --join ZONE`: what the zone needs to take part, in order.

import { buildJoinChecklist } from "#core/doctor/index";
import { UNNAMED_ZONE } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError } from "../shared/index.ts";
import { EXIT_STATUS, print, printJson } from "../shared/output.ts";
import { formatFix } from "./format.ts";

const STEP_LABELS = { done: "done", todo: "TODO", unknown: "?   " } as const;

export async function runJoinChecklist(
  name: string,
  options: FleetOptions,
  asJson: boolean,
): Promise<number> {
  const fleet = await readFleet(options, process.env);
  const nameless = fleet.zones.get(UNNAMED_ZONE);
  // To be called so is the first thing that a new zone needs.
  const zone = fleet.zones.get(name) ?? (nameless === undefined ? undefined : { ...nameless, name });
  if (zone?.dumps == null)
    throw new CommandError(
      `nobody said where the databases of ${toPrintable(name)} are: --az ${toPrintable(name)},nb=REMOTES,sb=REMOTES`,
    );
  const steps = buildJoinChecklist(fleet, zone);
  const left = steps.filter(({ state }) => state === "todo").length;
  const unclear = steps.some(({ state }) => state === "unknown");
  if (asJson) printJson("doctor join", { zone: name, steps });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    const shown = toPrintable(name);
    const verdict = unclear
      ? `It can't be told what zone ${shown} needs.`
      : left === 0
        ? `Zone ${shown} has all that it takes.`
        : `Zone ${shown} needs ${formatCountedNoun(left, "more step")}, in this order.`;
    const lines = steps.flatMap(({ state, text, fix }) => [
      `${STEP_LABELS[state]}  ${toPrintable(text)}`,
      ...fix.map((one) => `        ${formatFix(one, palette)}`),
    ]);
    const next =
      left === 0
        ? shellQuote(["ovn-ic", "status", name])
        : `${shellQuote(["ovn-ic", "doctor", "--join", name])}, to see what is left`;
    print(`${[verdict, "", ...lines, "", palette.heading(`Next: ${next}`)].join("\n")}\n`);
  }
  return unclear ? EXIT_STATUS.unknown : left > 0 ? EXIT_STATUS.findings : EXIT_STATUS.ok;
}
