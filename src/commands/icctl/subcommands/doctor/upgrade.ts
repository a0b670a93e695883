// The argument and the output of `doctor --upgrade-to`.

import { InvalidArgumentError } from "commander";
import type { UpgradePlan, UpgradeStep } from "#analysis/compatibility/upgrade-plan";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { formatFixLines } from "#commands/icctl/format/shell-command";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatHintLines } from "#commands/shared/hints";
import { toPrintable } from "#core/util/printable";

/** Parses an OVN version. A release without a patch number stands for its first version, which has the fewest fixes. */
export function parseOvnVersion(text: string): string {
  const [, release, patch = "0"] = /^([2-9]\d\.(?:03|06|09|12))(?:\.(\d{1,2}))?$/.exec(text) ?? [];
  if (release === undefined) throw new InvalidArgumentError("expected an OVN version, e.g. 25.03.2");
  return `${release}.${Number(patch)}`;
}

const CONVERSION_NOTE =
  "First save a snapshot, and try each schema conversion offline on a compacted copy. " +
  'See "Plan the upgrade" in docs/upgrades.md for this, and for the conflicts that the databases do not show.';

/** Formats the verdict, followed by the order of the steps or by the conflicts that block them. */
export function formatUpgradePlan(
  plan: UpgradePlan,
  palette: TerminalPalette,
  ctlTargets?: CtlTargets,
): string {
  const { verdict, steps, blocked, unknown, precautions } = plan;
  const isUnsafe = verdict === "unsafe";
  const paragraphs = [
    [palette.wrap(formatVerdict(plan, palette))],
    isUnsafe
      ? blocked.flatMap((step) => [
          `After an upgrade of ${describePart(step)}:`,
          ...formatFindings(step, palette, ctlTargets),
        ])
      : steps.flatMap((step, i) => [
          `${i + 1}. Upgrade ${describePart(step)}.`,
          ...formatFindings(step, palette, ctlTargets),
        ]),
    precautions.map((text) => palette.wrap(`Required: ${text}.`)),
    unknown.map((reason) => palette.wrap(`Not evaluated: ${toPrintable(reason)}.`)),
    isUnsafe || steps.length === 0 ? [] : [palette.wrap(CONVERSION_NOTE)],
    [palette.heading("Current state:")],
  ];
  return `${paragraphs.flatMap((lines) => lines.join("\n") || []).join("\n\n")}\n`;
}

function formatVerdict({ target, verdict, steps }: UpgradePlan, palette: TerminalPalette): string {
  if (verdict === "unsafe") return palette.failed(`No order is safe for the upgrade to OVN ${target}.`);
  if (verdict === "unknown") {
    const order = steps.length === 0 ? "." : "; this order has no known conflict:";
    return palette.warning(`The upgrade to OVN ${target} was not fully evaluated${order}`);
  }
  return palette.healthy(
    steps.length === 0
      ? `All zones and the IC databases already run OVN ${target} or later.`
      : `The upgrade to OVN ${target} is safe in this order:`,
  );
}

function describePart({ zone }: UpgradeStep): string {
  return zone === null ? "the IC databases" : `zone ${toPrintable(zone)}`;
}

function formatFindings(
  { findings }: UpgradeStep,
  palette: TerminalPalette,
  ctlTargets: CtlTargets | undefined,
): string[] {
  return findings.flatMap(({ severity, text, hints, fix }) => [
    ...[`${severity}: ${text}`, ...(severity === "note" ? [] : formatHintLines(hints))].map(
      (line) => `   ${palette.wrap(toPrintable(line), 3)}`,
    ),
    ...fix
      .flatMap((suggestion) => formatFixLines(suggestion, palette, ctlTargets))
      .map((line) => `     ${line}`),
  ]);
}
