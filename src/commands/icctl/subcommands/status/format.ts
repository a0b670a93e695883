import { listFixNotes } from "#analysis/fixes/fix-command";
import type {
  DeploymentStatus,
  Health,
  HealthState,
  TenantStatus,
  ZoneStatus,
} from "#analysis/status/health";
import { HEALTH_STATES, listTenantFaults, listUnavailableIc } from "#analysis/status/health";
import {
  findServerHint,
  findZoneServerHint,
  getCheckKey,
  listIcHints,
  listRepairSteps,
} from "#analysis/status/next-steps";
import { summarizeFaults, summarizeStatus } from "#analysis/status/verdict";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { addCtlTarget } from "#commands/icctl/databases/ctl-target";
import {
  describeAssertionCounts,
  describeLossCounts,
  describePathCounts,
  describePeers,
  describeUnknownPeers,
  describeUntested,
  summarizeUntested,
} from "#commands/icctl/format/coverage";
import { DRAIN_STATE_TEXTS } from "#commands/icctl/format/gateways";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import { formatFollowUp, hasSelection } from "#commands/icctl/format/selection";
import { formatContactLines, formatFixCommand } from "#commands/icctl/format/shell-command";
import { describeMonitorTimes, describeOnset } from "#commands/icctl/health/monitor-times";
import type { MonitorTimes } from "#commands/icctl/health/results";
import type { TerminalPalette, TextStyle } from "#commands/shared/colors";
import { createRepeatedErrorFilter } from "#commands/shared/format/repeated-errors";
import type { LineLimit } from "#commands/shared/format/shorten";
import {
  formatFitting,
  ITEM_LIMITS,
  SCREEN_ROWS,
  shortenLines,
  shortenText,
  splitAtLimit,
} from "#commands/shared/format/shorten";
import { formatTextTable } from "#commands/shared/format/table";
import { describeCronJob } from "#core/model/liveness/cron-job";
import { formatCountedNoun } from "#core/util/counted-noun";
import { putDistinctFirst } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { formatCommandLine, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { formatNameList } from "#core/util/summarize-names";
import { isAbsentDatabase } from "#deployment/state/database-dump";
import { formatComponentTable } from "./components.ts";
import { describeIcServers } from "./ic-databases.ts";

interface FormatOptions {
  readonly verbose: boolean;
  /** Shows all lists and texts in full. By default, they are shortened until the output fits in `maxRows`. */
  readonly isComplete?: boolean | undefined;
  /** Default: `SCREEN_ROWS`. */
  readonly maxRows?: number;
  /** Default: the whole deployment. */
  readonly selection?: SelectionOptions;
  /** Set if the results come from a monitor. */
  readonly monitor?: MonitorTimes | undefined;
  /** The result of `formatRemoteCheck`, which precedes the other steps. Default: none. */
  readonly remoteCheck?: readonly string[];
  /** The databases that the suggested commands name. Default: placeholders. */
  readonly ctlTargets?: CtlTargets | undefined;
  /** False if the data comes from a file. */
  readonly live: boolean;
  /** The number of findings that are hidden by `doctor mute`. */
  readonly muted: number;
  /** The number of warnings that do not change a state. Default: 0. */
  readonly otherWarnings?: number;
  /** The zones that are not shown, but whose faults break paths of the zones that are. Default: none. */
  readonly otherZonesAtFault?: readonly string[];
  /** The result of `explainExitStatus`. Default: none. */
  readonly exitNotes?: readonly string[];
}

/**
 * The maximum number of items in each list of the detailed output of `--zone`, which need not fit on a
 * screen.
 */
const MAX_DETAILED_ITEMS = 10;

const BLOCKED_PATHS_HINT = "To see if blocked paths worked before, use --from MONITOR_URL or --baseline.";

/** Formats the verdict, a table of zones and the suggested next commands. */
export function formatStatus(
  status: DeploymentStatus,
  options: FormatOptions,
  palette: TerminalPalette,
): string {
  const { verbose, isComplete, maxRows = SCREEN_ROWS } = options;
  const format = (maxItems: number) => formatWithLimit(status, options, maxItems, palette);
  if (isComplete === true) return format(Number.POSITIVE_INFINITY);
  if (verbose) return format(MAX_DETAILED_ITEMS);
  return formatFitting(ITEM_LIMITS, format, maxRows, palette) ?? format(1);
}

function formatWithLimit(
  status: DeploymentStatus,
  options: FormatOptions,
  maxItems: number,
  palette: TerminalPalette,
): string {
  const { verbose, selection = {}, muted, otherWarnings = 0, otherZonesAtFault = [] } = options;
  const { zones, ic, paths } = status;
  const unreadIc = listUnavailableIc(status);
  const isSelected = hasSelection(selection);
  const doctor = formatFollowUp(["doctor"], selection);
  const icLabel = isSelected && ic.state === "healthy" ? "Selected" : "IC databases";
  const parts = [`${palette.wrap(formatHeadline(status, isSelected, palette))}\n`];
  if (zones.length > 0 && !verbose) parts.push(formatOverviewTable(zones, maxItems, palette));
  if (zones.length > 0 && verbose)
    parts.push(
      formatDetailTable(zones, palette),
      formatComponentTable(zones, palette),
      formatVersionTable(zones, palette),
    );
  const faults = listTenantFaults(status);
  if (faults.length > 0) parts.push(formatTenantTable(faults, maxItems, palette));
  const peers = zones.flatMap(({ zone, mode }) => (mode === "peer" ? zone : []));
  const probed = unreadIc.every(isAbsentDatabase) ? zones : [];
  const atFault = toPrintable(formatNameList(otherZonesAtFault.toSorted(compareNatural)));
  const icText = toPrintable(Number.isFinite(maxItems) ? shortenText(ic.text) : ic.text);
  // Name the untested tunnels only if the state is healthy, because a broken tunnel would not contradict any other state.
  const tunnels = summarizeStatus(status, isSelected).state === "healthy" ? status.tunnels : [];
  const hasBaseline = status.losses !== undefined || options.monitor !== undefined;
  const notes = [
    ...(ic.impact === undefined ? [] : [toPrintable(ic.impact)]),
    ...describeCronJobsAndDrains(zones, maxItems),
    ...(unreadIc.length === 0 ? [`${icLabel}: ${icText}.`] : []),
    ...describeIcServers(ic),
    describePathCounts(status, selection, status.waitingPaths),
    ...(paths?.blocked && !hasBaseline ? [BLOCKED_PATHS_HINT] : []),
    ...describeUnknownPeers(status),
    ...describeLossCounts(status.losses),
    ...describeOtherTransits(status, selection),
    ...(atFault === "" ? [] : [`Paths are broken by a fault in ${atFault}; see ${doctor}.`]),
    ...describeAssertionCounts(status.assertions),
    ...(verbose
      ? [
          ...describePeers(peers),
          describeUntested(probed) ?? [],
          summarizeUntested({ peers: [], zones: [], tunnels, verbose }),
        ].flat()
      : summarizeUntested({ peers, zones: probed, tunnels })),
    ...(otherWarnings === 0
      ? []
      : [`Other findings: ${formatCountedNoun(otherWarnings, "warning")}; see ${doctor}.`]),
    ...(muted === 0 ? [] : [`${formatCountedNoun(muted, "finding")} muted; see ${doctor}.`]),
    ...describeMonitorTimes(options.monitor),
    ...(options.exitNotes ?? []),
  ];
  if (notes.length > 0) parts.push(notes.map((note) => `${palette.wrap(note)}\n`).join(""));
  const next = [...(options.remoteCheck ?? []), ...suggestCommands(status, options, maxItems, palette)];
  if (next.length > 0) parts.push(`${next.join("\n")}\n`);
  return parts.join("\n");
}

/** Paths belong to routers, which can be attached to more switches than the selected ones. */
function describeOtherTransits(
  { ic, paths, transits }: DeploymentStatus,
  selection: SelectionOptions,
): string[] {
  const others = ic.transitSwitches - (selection.switch?.length ?? ic.transitSwitches);
  // On a shared transit, the selection consists of tenants, and the verdict names them.
  if (paths === null || others <= 0 || transits.some(({ kind }) => kind === "hub-tenant")) return [];
  const switches = formatCountedNoun(others, "other switch", "other switches");
  return [`The paths include those over ${switches} of the same routers.`];
}

function formatHeadline(status: DeploymentStatus, isSelected: boolean, palette: TerminalPalette): string {
  const { state, text } = summarizeStatus(status, isSelected);
  // Paths can be broken or unknown although every zone that is shown is healthy.
  const isHealthy = state === "healthy" && summarizeFaults(status, isSelected) === "";
  const style = state === "failed" ? palette.failed : isHealthy ? palette.healthy : palette.warning;
  return style(`${toPrintable(text)}.`);
}

function formatState(state: HealthState): string {
  return state === "failed" ? "FAILED" : state;
}

function getStateStyles({ healthy, failed, warning, dim }: TerminalPalette): Map<string, TextStyle> {
  const styles = { healthy, failed, degraded: warning, unknown: warning, peer: dim };
  return new Map(HEALTH_STATES.map((state) => [formatState(state), styles[state]]));
}

function describeCronJobsAndDrains(zones: readonly ZoneStatus[], maxItems: number): string[] {
  const jobs = zones.flatMap(({ zone, liveness: { cronJob } }) =>
    cronJob ? `Zone ${zone} runs sync from cron ${describeCronJob(cronJob)}.` : [],
  );
  const drains = zones.flatMap(({ zone, drainedGateways }) =>
    (drainedGateways ?? []).map(
      ({ name, state }) => `Gateway ${name} in ${zone} is ${DRAIN_STATE_TEXTS[state]}.`,
    ),
  );
  return [
    ...shortenLines(jobs, { maxItems, noun: "zones with a cron job" }),
    ...shortenLines(drains, { maxItems, noun: "drained gateways" }),
  ].map((line) => toPrintable(line));
}

/** A row of the table of zones or tenants. */
interface HealthRow extends Health {
  readonly name: string;
  readonly isAffected?: true;
}

const hasFault = ({ state }: Health) => state !== "healthy" && state !== "peer";

/**
 * Formats a table of zones or tenants. If there are too many rows, keeps those with the worst states, in
 * their given order. At least one row is kept for each check that has found a fault, even if that exceeds
 * `maxItems`.
 */
function formatHealthTable(
  title: string,
  rows: readonly HealthRow[],
  { maxItems, noun }: LineLimit,
  palette: TerminalPalette,
): string {
  const affectedFirst = [
    ...rows.filter(({ isAffected }) => isAffected),
    ...rows.filter(({ isAffected }) => !isAffected),
  ];
  const sorted = HEALTH_STATES.flatMap((wanted) => affectedFirst.filter(({ state }) => state === wanted));
  const faults = putDistinctFirst(sorted.filter(hasFault), getCheckKey);
  const worstFirst = [...faults, ...sorted.filter((row) => !hasFault(row))];
  const checkCount = new Set(faults.map(getCheckKey)).size;
  const [kept, rest] = splitAtLimit(worstFirst, { maxItems: Math.max(maxItems, checkCount), noun });
  const shown = new Set(kept);
  const omitRepeated = createRepeatedErrorFilter();
  const cells = rows
    .filter((row) => shown.has(row))
    .map((row) => ({ ...row, text: omitRepeated(row.text) }))
    .map(({ name, state, isAffected, text, occurrences, since }) => [
      name,
      isAffected ? "affected" : formatState(state),
      (Number.isFinite(maxItems) ? shortenText(text) : text) +
        (occurrences === undefined ? "" : ` [${occurrences.count} findings]`) +
        formatOnset(since),
    ]);
  const table = formatTextTable([title, "STATE", "DETAILS"], cells, palette, getStateStyles(palette));
  return table + rest.map((line) => `${line}\n`).join("");
}

function formatOnset(since: Health["since"]): string {
  return since === undefined ? "" : ` [${describeOnset(since)}]`;
}

function formatOverviewTable(
  zones: readonly ZoneStatus[],
  maxItems: number,
  palette: TerminalPalette,
): string {
  const rows = zones.map((status) => ({ ...status, name: status.zone }));
  return formatHealthTable("ZONE", rows, { maxItems, noun: "zones" }, palette);
}

function formatTenantTable(
  faults: readonly TenantStatus[],
  maxItems: number,
  palette: TerminalPalette,
): string {
  const title = faults.every(({ kind }) => kind === "transit-switch") ? "SWITCH" : "NAME";
  return formatHealthTable(title, faults, { maxItems, noun: "with a fault" }, palette);
}

function formatDetailTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const omitRepeated = createRepeatedErrorFilter();
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ stage, state, text, since }, i) => [
      i === 0 ? zone : "",
      stage,
      formatState(state),
      omitRepeated(text) + formatOnset(since),
    ]),
  );
  return formatTextTable(["ZONE", "STAGE", "STATE", "DETAILS"], rows, palette, getStateStyles(palette));
}

function formatVersionTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.map(({ zone, versions: { controller, northd, nbSchema, sbSchema } }) =>
    [zone, controller, northd, nbSchema, sbSchema].map((cell) => cell ?? "unknown"),
  );
  return formatTextTable(["ZONE", "CONTROLLER", "NORTHD", "NB SCHEMA", "SB SCHEMA"], rows, palette);
}

function suggestCommands(
  status: DeploymentStatus,
  { live, selection = {}, remoteCheck = [], ctlTargets }: FormatOptions,
  maxItems: number,
  palette: TerminalPalette,
): string[] {
  const { zones, ic } = status;
  const unreadIc = listUnavailableIc(status);
  const heading = (text: string) => palette.heading(palette.wrap(text));
  const next = remoteCheck.length > 0 ? "Then" : "Next";
  const hints = listIcHints(status).map((hint) => toPrintable(hint));
  if (hints.length > 0) return hints.map((hint, i) => heading(`${i === 0 ? next : "Then"}: ${hint}`));
  if (!unreadIc.every(isAbsentDatabase)) {
    const hint = live ? findServerHint(unreadIc) : undefined;
    return hint === undefined ? [] : [heading(`${next}: ${hint}`)];
  }
  if (zones.length === 0 && unreadIc.length === 0)
    return [
      heading("Next: set the zone's name and run its controller:"),
      ...formatCommand(
        { zone: null, argv: ["ovn-nbctl", "set", "NB_Global", ".", "name=az1"] },
        palette,
        ctlTargets,
      ),
      `  ${suggestCommand("sync")}`,
    ];
  const fixes = listRepairSteps(status, maxItems).flatMap(({ text, fix, contact }) => [
    heading(`${next}, ${toPrintable(text)}:`),
    ...(contact === undefined ? [] : formatContactLines(contact, palette).map((line) => `  ${line}`)),
    ...fix.flatMap((suggestion) => formatCommand(suggestion, palette, ctlTargets)),
  ]);
  const zoneHint = live && fixes.length === 0 ? findZoneServerHint(status) : undefined;
  if (zoneHint !== undefined) fixes.push(heading(`${next}: ${toPrintable(zoneHint)}`));
  if ([ic, ...zones, ...listTenantFaults(status)].some(({ code }) => code !== undefined))
    return [...fixes, heading(`For all findings, run: ${formatFollowUp(["doctor"], selection)}`)];
  if (fixes.length > 0 || unreadIc.length > 0) return fixes;
  // A zone need not take part in the selected routing domains.
  if (hasSelection(selection)) return [];
  if (ic.transitSwitches + ic.transitRouters === 0) {
    const create = addCtlTarget({ zone: null, argv: ["ovn-ic-nbctl", "ts-add", "ts1"] }, ctlTargets);
    return [palette.heading(`Next: ${formatCommandLine(create)}`)];
  }
  const unattached = zones.find(({ mode }) => mode === "unattached");
  return unattached === undefined
    ? []
    : [
        heading(
          `Next: ${formatCommandLine({ argv: suggestArgv("attach", `${unattached.zone}/ROUTER`, "SWITCH"), placeholders: ["ROUTER", "SWITCH"] })}`,
        ),
      ];
}

/** Formats a fix as a comment and a command on separate lines, so that the comment can be wrapped. */
function formatCommand(fix: Fix, palette: TerminalPalette, ctlTargets: CtlTargets | undefined): string[] {
  const condition = fix.condition === undefined ? [] : [`if ${toPrintable(fix.condition)}`];
  const comment = [...listFixNotes(fix), ...condition].join(", ");
  const lines = comment === "" ? [] : palette.wrap(comment, "  # ".length).split("\n");
  return [
    ...lines.map((line) => palette.dim(`  # ${line.trim()}`)),
    `  ${formatFixCommand(fix, ctlTargets)}`,
  ];
}
