// `ovn-ic doctor mute` and `unmute`: problems that somebody knows of are not told again and again.

import { Command, InvalidArgumentError } from "commander";
import type { DoctorCheck, Mute } from "#core/doctor/index";
import { matchesMute, runChecks } from "#core/doctor/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { getMuteFilePath, readMutes, writeMutes } from "../shared/mute-file.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";
import { parseCheck } from "./parse-checks.ts";

interface MuteTarget {
  readonly check: DoctorCheck;
  readonly row: string | null;
}

interface MuteOptions extends FleetOptions {
  readonly for?: number;
}

export function muteCommands(): readonly Command[] {
  const mute = new Command("mute")
    .description("leave out a check, or what it says of one row, until it gets worse")
    .argument("<CHECK[=ROW]>", "a code or name, and the uuid or name of a row", parseMuteTarget)
    .option("--for <TIME>", "for so long: 30m, 2h or 7d", parseDurationMs);
  const unmute = new Command("unmute")
    .description("tell it again")
    .argument("<CHECK[=ROW]>", "as it was muted", parseMuteTarget)
    .option("--config <FILE>", "the config beside which mutes are kept");
  return [
    addFleetOptions(mute).action((target: MuteTarget, options: MuteOptions) =>
      runSubcommand("doctor mute", () => muteProblem(target, options)),
    ),
    unmute.action((target: MuteTarget, options: Pick<FleetOptions, "config">) =>
      runSubcommand("doctor unmute", async () => unmuteProblem(target, options)),
    ),
  ];
}

async function muteProblem({ check, row }: MuteTarget, options: MuteOptions): Promise<number> {
  const file = getMuteFilePath(options.config, process.env);
  const others = readMutes(file).filter((one) => one.code !== check.code || one.row !== row);
  const { problems } = runChecks(await readFleet(options, process.env), [check]);
  const about = problems.filter((problem) => matchesMute({ code: check.code, row }, problem)).length;
  if (about === 0) {
    const what = row === null ? check.code : `${check.code} of ${row}`;
    throw new CommandError(`there is nothing to mute: ${toPrintable(what)} is not found now`);
  }
  const until = options.for === undefined ? null : new Date(Date.now() + options.for).toISOString();
  const mute: Mute = { code: check.code, row, until, problems: about };
  writeMutes(file, [...others, mute]);
  const end = until === null ? "until there are more" : `until ${until}, or there are more`;
  writeEscaped(1, `${check.code} ${check.name}: ${formatCountedNoun(about, "problem")} muted ${end}\n`);
  return EXIT_STATUS.ok;
}

function unmuteProblem({ check, row }: MuteTarget, { config }: Pick<FleetOptions, "config">): number {
  const file = getMuteFilePath(config, process.env);
  const mutes = readMutes(file);
  const left = mutes.filter((one) => one.code !== check.code || one.row !== row);
  if (left.length === mutes.length)
    throw new CommandError(`${check.code} is not muted in that way (${file})`);
  writeMutes(file, left);
  return EXIT_STATUS.ok;
}

function parseMuteTarget(text: string): MuteTarget {
  const [, check = "", row] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  return { check: parseCheck(check), row: row === undefined || row === "" ? null : row };
}

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

/** Milliseconds. */
function parseDurationMs(text: string): number {
  const [, number, unit = ""] = /^([0-9]{1,6})([smhd])$/.exec(text) ?? [];
  const seconds = SECONDS_PER_UNIT[unit];
  if (number === undefined || seconds === undefined)
    throw new InvalidArgumentError("It must be a number with s, m, h or d behind it.");
  return Number(number) * seconds * 1000;
}
