import { Command } from "commander";
import type { FleetComparison } from "#core/analysis/events/index";
import { compareFleets, compareOtherColumns } from "#core/analysis/events/index";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colours.ts";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, buildFleetState, readDatabases } from "../shared/databases/read-fleet.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { formatChangedResource, formatDifference, getChangeStyle } from "../shared/format/differences.ts";
import { EXIT_STATUS, print, printJson, runSubcommand } from "../shared/output.ts";

interface DiffOptions extends FleetOptions {
  readonly verbose?: boolean;
  readonly json?: boolean;
}

export function snapshotDiffCommand(): Command {
  const command = new Command("diff")
    .description("Compare a snapshot with another one or with the live databases")
    .argument("<FILE>", "Earlier snapshot")
    .argument("[FILE2]", "Later snapshot (default: the live databases)")
    .option("-v, --verbose", "Show every changed row")
    .option("--json", "Print JSON");
  return addFleetOptions(command, true).action((a: string, b: string | undefined, options: DiffOptions) =>
    runSubcommand("snapshot diff", () => runSnapshotDiff(a, b, options)),
  );
}

async function runSnapshotDiff(a: string, b: string | undefined, options: DiffOptions): Promise<number> {
  const [before, now] = await Promise.all([
    readDatabases({ ...options, from: a }, process.env),
    readDatabases(b === undefined ? { ...options, complete: true } : { ...options, from: b }, process.env),
  ]);
  const { differences, unknown } = compareFleets(buildFleetState(before), buildFleetState(now));
  const other = compareOtherColumns(before, now);
  const comparison = { differences, columns: other.changed, unknown: [...unknown, ...other.unknown] };
  if (options.json === true) printJson("snapshot diff", comparison);
  else
    print(
      formatSnapshotDiff(
        comparison,
        options.verbose === true,
        await selectPalette(process.stdout, process.env),
      ),
    );
  const unchanged = comparison.unknown.length > 0 ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
  const status = differences.length + other.changed.length > 0 ? EXIT_STATUS.findings : unchanged;
  return reportUnreadableZones("snapshot diff", { zones: [...before.zones, ...now.zones] }, status);
}

function formatSnapshotDiff(
  { differences, columns, unknown }: FleetComparison & { readonly columns: readonly string[] },
  verbose: boolean,
  palette: TerminalPalette,
): string {
  const lines = differences.flatMap((difference) => [
    getChangeStyle(difference, palette)(formatDifference(difference)),
    ...(verbose && difference.resources.length > 1
      ? difference.resources.map((resource) => `  ${formatChangedResource(resource)}`)
      : []),
  ]);
  for (const column of columns) lines.push(`column changed: ${toPrintable(column)}`);
  if (lines.length === 0)
    lines.push(`No differences${unknown.length === 0 ? "" : " in the databases that could be compared"}.`);
  for (const what of unknown)
    lines.push(`Not compared (missing from one of the two sources): ${toPrintable(what)}`);
  return `${lines.join("\n")}\n`;
}
