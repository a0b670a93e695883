import { Command, InvalidArgumentError } from "commander";
import type { DoctorCheck, DoctorFinding } from "#analysis/doctor/index";
import {
  DOCTOR_CHECKS,
  findIdentityCode,
  isLossCode,
  runChecks,
  selectWithEffects,
} from "#analysis/doctor/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { getMuteFilePath, readMutes, writeMuteFile } from "#commands/icctl/files/mute-file";
import type { ComparisonOptions } from "#commands/icctl/health/baseline";
import { baselineOption, readWithBaseline } from "#commands/icctl/health/baseline";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { loadConfig } from "#core/connection/config-file";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { parseCheck } from "./parse-checks.ts";

interface MuteTarget {
  readonly check: DoctorCheck;
  readonly row: string | null;
}

interface MuteOptions extends ComparisonOptions {
  readonly for?: number;
}

export function muteCommands(): readonly Command[] {
  const mute = new Command("mute")
    .description("Hide the current findings of a check")
    .argument(
      "<CHECK[=ROW]>",
      "Code or name of a check, or a finding's identity; ROW is a row's name or UUID",
      parseMuteTarget,
    )
    .option("--for <DURATION>", "Expire the mute after this time, e.g. 30m, 2h or 7d", parseDurationMs)
    .addOption(baselineOption("Snapshot to compare with, to mute lost paths (IC0655)"));
  const unmute = new Command("unmute")
    .description("Show muted findings again")
    .argument("<CHECK[=ROW]>", "The same argument that was passed to `doctor mute`", parseMuteTarget)
    .option("--config <FILE>", "Config file; mutes are stored in the same directory");
  // Use `optsWithGlobals`. If this subcommand and its parent `doctor` both define an option, such as
  // --config, Commander stores the value on the parent.
  return [
    addDeploymentOptions(mute).action((target: MuteTarget) =>
      runSubcommand("doctor mute", () => muteFinding(target, mute.optsWithGlobals<MuteOptions>())),
    ),
    unmute.action((target: MuteTarget) =>
      runSubcommand("doctor unmute", () => unmuteFinding(target, unmute.optsWithGlobals())),
    ),
  ];
}

async function muteFinding({ check, row }: MuteTarget, options: MuteOptions): Promise<number> {
  const file = getMuteFilePath(options.config, process.env);
  const others = readMutes(file).filter((mute) => mute.code !== check.code || mute.row !== row);
  const { deployment, baseline } = await readWithBaseline(options);
  const { findings } = runChecks(deployment, DOCTOR_CHECKS, { baseline });
  const isSelected = ({ id, code, rows }: DoctorFinding) =>
    code === check.code &&
    (row === null || row === id || rows.some(({ uuid, name }) => uuid === row || name === row));
  const ids = selectWithEffects(deployment, findings, isSelected).map(({ id }) => id);
  // Accept the identity of a lost path even if no finding matches here. A running monitor also reports the
  // loss of paths that it has seen working, and this command cannot reproduce those findings.
  if (ids.length === 0 && row !== null && isLossCode(findIdentityCode(row) ?? "")) ids.push(row);
  if (ids.length === 0)
    throw new CommandError(`nothing to mute: no current finding matches ${formatMuteTarget({ check, row })}`);
  const until = options.for === undefined ? null : new Date(Date.now() + options.for).toISOString();
  await writeMuteFile(options.config, [...others, { code: check.code, row, until, ids }]);
  const end = until === null ? "" : ` until ${until}`;
  writeEscaped(1, `${check.code} ${check.name}: ${formatCountedNoun(ids.length, "finding")} muted${end}\n`);
  return EXIT_STATUS.ok;
}

async function unmuteFinding(
  { check, row }: MuteTarget,
  { config }: Pick<DeploymentOptions, "config">,
): Promise<number> {
  // Fail if the config path is misspelled. Otherwise the mute file in another directory could be used.
  loadConfig(config, process.env);
  const file = getMuteFilePath(config, process.env);
  const mutes = readMutes(file);
  const left = mutes.filter((mute) => mute.code !== check.code || mute.row !== row);
  if (left.length === mutes.length)
    throw new CommandError(`no matching mute for ${formatMuteTarget({ check, row })} in ${file}`);
  await writeMuteFile(config, left);
  writeEscaped(1, `Removed the mute for ${formatMuteTarget({ check, row })}.\n`);
  return EXIT_STATUS.ok;
}

function formatMuteTarget({ check, row }: MuteTarget): string {
  if (row === null) return check.code;
  return toPrintable(findIdentityCode(row) === undefined ? `${check.code}=${row}` : row);
}

function parseMuteTarget(text: string): MuteTarget {
  const code = findIdentityCode(text);
  if (code !== undefined) return { check: parseCheck(code), row: text };
  const [, check = "", row] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  return { check: parseCheck(check), row: row === undefined || row === "" ? null : row };
}

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

function parseDurationMs(text: string): number {
  const [, number, unit = ""] = /^([0-9]{1,6})([smhd])$/.exec(text) ?? [];
  const seconds = SECONDS_PER_UNIT[unit];
  if (number === undefined || seconds === undefined)
    throw new InvalidArgumentError("Expected a number followed by s, m, h or d.");
  return Number(number) * seconds * 1000;
}
