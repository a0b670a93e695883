import { Command } from "commander";
import type { ResourceDiff } from "#analysis/events/compare";
import type { DeploymentComparison } from "#analysis/events/index";
import { compareDeployments, compareOtherColumns } from "#analysis/events/index";
import { summarizeReachabilityChanges } from "#analysis/paths/descriptions";
import type { ReachabilityChange } from "#analysis/paths/paths";
import { compareReachability } from "#analysis/reachability/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, openSource } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions, toDomainSelector } from "#commands/icctl/databases/scope-options";
import { reportUnreadableZones } from "#commands/icctl/databases/unreadable-zones";
import { formatChangedResource, formatDifference, getChangeStyle } from "#commands/icctl/format/differences";
import type { PathListOptions } from "#commands/icctl/format/paths";
import { formatPathLines, truncateCauses } from "#commands/icctl/format/paths";
import type { TerminalPalette } from "#commands/shared/colors";
import { selectPalette } from "#commands/shared/colors";
import { shortenLines } from "#commands/shared/format/shorten";
import { EXIT_STATUS, printJson, printVerdict, runSubcommand } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { toPrintable } from "#core/util/printable";
import { setSuggestedSources } from "#core/util/suggested-commands";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { EVERYTHING, readDeployment, readDumps } from "#deployment/reader/index";
import { selectDomainsInBoth } from "#deployment/scope/select-domains";
import type { TenantSelection } from "#deployment/scope/selected-tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";

interface DiffOptions extends DeploymentOptions {
  readonly verbose?: boolean;
  readonly json?: boolean;
}

/** The result of the command. See json-schema/snapshot-diff.json. */
interface SnapshotComparison extends DeploymentComparison {
  readonly columns: readonly string[];
  readonly paths: readonly ReachabilityChange[];
}

export function snapshotDiffCommand(): Command {
  const command = new Command("diff")
    .description("Compare a snapshot with another one or with the live databases")
    .argument("<FILE>", "Earlier snapshot, OVSDB file or directory")
    .argument("[FILE2]", "Later state (default: the live databases)")
    .option("-v, --verbose", "List all items and paths of each difference")
    .option("--json", "Print JSON");
  return addDeploymentOptions(addScopeOptions(command), true).action(
    (a: string, b: string | undefined, options: DiffOptions) =>
      runSubcommand("snapshot diff", () => runSnapshotDiff(a, b, options)),
  );
}

async function runSnapshotDiff(a: string, b: string | undefined, options: DiffOptions): Promise<number> {
  if (b !== undefined) setSuggestedSources([b]);
  const read = async (file: string | undefined) =>
    readDumps(await openSource({ ...options, from: file === undefined ? undefined : [file] }), {
      complete: true,
    });
  const [before, now] = await Promise.all([read(a), read(b)]);
  showProgress("Analyzing the deployment");
  const selector = toDomainSelector(options);
  const selected = selectDomainsInBoth(
    {
      before: await readDeployment({ dumps: before }, EVERYTHING),
      now: await readDeployment({ dumps: now }, EVERYTHING),
    },
    selector,
  );
  const deployments = [selected.before, selected.now] as const;
  const { differences, unknown } = compareDeployments(...deployments);
  const selections = deployments.flatMap((deployment) => getTenantSelection(deployment) ?? []);
  // Listeners and undeclared columns belong to no routing domain.
  const other = selector === null ? compareOtherColumns(before, now) : { changed: [], unknown: [] };
  const comparison: SnapshotComparison = {
    differences: differences.flatMap((difference) => omitOtherTenants(difference, selections)),
    columns: other.changed,
    unknown: [...unknown, ...other.unknown],
    paths: compareReachability(...deployments).filter(
      (paths) => !isExcluded(selections, (selection) => selection.excludesPaths(paths)),
    ),
  };
  const unavailable = deployments.flatMap((deployment) => listUnavailableDatabases(deployment));
  if (options.json === true) printJson("snapshot diff", { ...comparison, unavailable });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    const annotate = createNameAnnotator(deployments);
    printVerdict(formatSnapshotDiff(comparison, { ...options, annotate }, palette));
  }
  return reportUnreadableZones(
    "snapshot diff",
    { zones: [...before.zones, ...now.zones] },
    getExitStatus(comparison),
  );
}

/**
 * Checks whether the selections of both compared states exclude an item. A tenant that is selected in only
 * one state therefore remains in the comparison.
 */
function isExcluded(
  selections: readonly TenantSelection[],
  excludes: (selection: TenantSelection) => boolean,
): boolean {
  return selections.length > 0 && selections.every(excludes);
}

function omitOtherTenants(difference: ResourceDiff, selections: readonly TenantSelection[]): ResourceDiff[] {
  const { zone } = difference;
  const resources = difference.resources.filter(
    ({ router, transitSwitch: transit = "", tenant }) =>
      !isExcluded(selections, (selection) =>
        tenant === undefined
          ? selection.excludesRouter(zone, router)
          : selection.excludesTenant({ transit, tenantName: tenant }),
      ),
  );
  return resources.length === 0 ? [] : [{ ...difference, resources }];
}

function hasDifferences({ differences, columns, paths }: SnapshotComparison): boolean {
  return differences.length + columns.length > 0 || paths.some(({ effect }) => effect !== "unknown");
}

function getExitStatus(comparison: SnapshotComparison): number {
  if (hasDifferences(comparison)) return EXIT_STATUS.findings;
  // A path that is unknown in both states would otherwise make every comparison fail.
  const isIncomplete =
    comparison.unknown.length > 0 || comparison.paths.some(({ before, after }) => before !== after);
  return isIncomplete ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
}

const MAX_LISTED_DIFFERENCES = 25;

function formatSnapshotDiff(
  comparison: SnapshotComparison,
  options: PathListOptions,
  palette: TerminalPalette,
): string {
  const { differences, columns, unknown, paths } = comparison;
  const changes = differences.flatMap((difference) => [
    getChangeStyle(difference, palette)(options.annotate(formatDifference(difference))),
    ...(options.verbose === true && difference.resources.length > 1
      ? difference.resources.map((resource) => `  ${options.annotate(formatChangedResource(resource))}`)
      : []),
  ]);
  for (const column of columns) changes.push(`column changed: ${toPrintable(column)}`);
  const lines = shortenLines(changes, {
    verbose: options.verbose,
    maxItems: MAX_LISTED_DIFFERENCES,
    noun: "differences",
  });
  if (!hasDifferences(comparison)) {
    const scope = unknown.length > 0 ? "databases" : paths.length > 0 ? "rows and paths" : null;
    lines.push(`No differences${scope === null ? "" : ` in the ${scope} that could be compared`}.`);
  }
  for (const what of unknown)
    lines.push(`Not compared (missing from one or both sources): ${toPrintable(what)}`);
  return [lines, formatPathChanges(paths, options, palette)]
    .flatMap((section) => (section.length === 0 ? [] : `${section.join("\n")}\n`))
    .join("\n");
}

/** Formats each effect and its paths. Unknown paths are listed only with `verbose`. */
function formatPathChanges(
  paths: readonly ReachabilityChange[],
  options: PathListOptions,
  palette: TerminalPalette,
): string[] {
  const styles = {
    lost: palette.delete,
    unknown: palette.warning,
    "redundancy-lost": palette.warning,
    isolated: palette.update,
    moved: palette.update,
    gained: palette.insert,
  };
  return truncateCauses(summarizeReachabilityChanges(paths), options, ({ effect, text, cause, changes }) => [
    palette.wrap(styles[effect](toPrintable(options.annotate(text)))),
    ...(effect === "unknown" && options.verbose !== true
      ? []
      : formatPathLines(changes, effect === "lost" ? (cause?.trace ?? null) : null, options)),
  ]).flat();
}
