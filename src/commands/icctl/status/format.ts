import type {
  DeploymentStatus,
  Health,
  HealthState,
  TenantStatus,
  ZoneStatus,
} from "#analysis/status/status";
import { HEALTH_STATES } from "#analysis/status/status";
import { listTenantFaults, summarizeStatus } from "#analysis/status/verdict";
import type { TerminalPalette, TextStyle } from "#commands/shared/colours";
import { formatShortTable, formatTextTable } from "#commands/shared/format/table";
import { describeCronJob } from "#core/model/cron-job";
import { formatCountedNoun } from "#core/util/counted-noun";
import { compareNatural } from "#core/util/natural-order";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import {
  describeAssertionCounts,
  describePathCounts,
  describePeers,
  describeUntested,
} from "../shared/format/coverage.ts";
import { DRAIN_STATE_TEXTS } from "../shared/format/gateways.ts";
import type { SelectionOptions } from "../shared/format/selection.ts";
import { formatFollowUp, hasSelection } from "../shared/format/selection.ts";
import { formatContactLines, listFixLocations } from "../shared/format/shell-command.ts";
import { formatComponentTable } from "./components.ts";
import { describeIcServers, listIcHints } from "./ic-databases.ts";

interface FormatOptions {
  readonly verbose: boolean;
  /** Lists every tenant that has a fault. Default: only the first few. */
  readonly listsAllTenants?: boolean | undefined;
  /** Default: the whole deployment. */
  readonly selection?: SelectionOptions;
  /** False if the data comes from a file. */
  readonly live: boolean;
  /** The number of findings that are hidden by `doctor mute`. */
  readonly muted: number;
  /** The number of warnings that do not change a state. Default: 0. */
  readonly advice?: number;
  /** The zones that are not shown, but whose faults break paths of the zones that are. Default: none. */
  readonly otherZonesAtFault?: readonly string[];
}

/** The maximum number of problems that are printed with a fix, and of commands in such a fix. */
const MAX_LISTED = 3;

/** Formats the verdict, a table of zones and the suggested next commands. */
export function formatStatus(
  status: DeploymentStatus,
  {
    verbose,
    listsAllTenants,
    selection = {},
    live,
    muted,
    advice = 0,
    otherZonesAtFault = [],
  }: FormatOptions,
  palette: TerminalPalette,
): string {
  const { zones, ic, paths, unreachable } = status;
  const isSelected = hasSelection(selection);
  const doctor = formatFollowUp(["doctor"], selection);
  const icLabel = isSelected && ic.state === "healthy" ? "Selected" : "IC databases";
  const parts = [`${palette.wrap(formatHeadline(status, isSelected, palette))}\n`];
  if (zones.length > 0) parts.push((verbose ? formatDetailTable : formatOverviewTable)(zones, palette));
  if (zones.length > 0 && verbose)
    parts.push(formatComponentTable(zones, palette), formatVersionTable(zones, palette));
  const faults = listTenantFaults(status);
  if (faults.length > 0) parts.push(formatTenantTable(faults, listsAllTenants, palette));
  const untested = unreachable.length === 0 ? describeUntested(zones) : null;
  const atFault = toPrintable(otherZonesAtFault.toSorted(compareNatural).join(", "));
  const notes = [
    ...(ic.impact === undefined ? [] : [ic.impact]),
    ...zones.flatMap(({ zone, liveness: { cronJob } }) =>
      cronJob ? toPrintable(`Zone ${zone} runs sync from cron ${describeCronJob(cronJob)}.`) : [],
    ),
    ...zones.flatMap(({ zone, drainedGateways }) =>
      (drainedGateways ?? []).map(({ name, state }) =>
        toPrintable(`Gateway ${name} in ${zone} is ${DRAIN_STATE_TEXTS[state]}.`),
      ),
    ),
    ...(unreachable.length === 0 ? [`${icLabel}: ${toPrintable(ic.text)}.`] : []),
    ...describeIcServers(ic),
    ...(unreachable.length === 0 ? [describePathCounts(paths, selection)] : []),
    ...(atFault === "" ? [] : [`Paths are broken by a problem in ${atFault}; see ${doctor}.`]),
    ...describeAssertionCounts(status.assertions),
    ...describePeers(zones.flatMap(({ zone, mode }) => (mode === "peer" ? zone : []))),
    ...(untested === null ? [] : [untested]),
    ...(advice === 0 ? [] : [`Advice: ${formatCountedNoun(advice, "warning")}; see ${doctor}.`]),
    ...(muted === 0 ? [] : [`${formatCountedNoun(muted, "finding")} muted; see ${doctor}.`]),
  ];
  if (notes.length > 0) parts.push(notes.map((note) => `${palette.wrap(note)}\n`).join(""));
  const next = suggestCommands(status, live, selection, palette);
  if (next.length > 0) parts.push(`${next.join("\n")}\n`);
  return parts.join("\n");
}

function formatHeadline(status: DeploymentStatus, isSelected: boolean, palette: TerminalPalette): string {
  const { state, text } = summarizeStatus(status, isSelected);
  return palette[state === "failed" || state === "healthy" ? state : "warning"](`${toPrintable(text)}.`);
}

function formatState(state: HealthState): string {
  return state === "failed" ? "FAILED" : state;
}

function getStateStyles({ healthy, failed, warning, dim }: TerminalPalette): Map<string, TextStyle> {
  const styles = { healthy, failed, degraded: warning, unknown: warning, peer: dim };
  return new Map(HEALTH_STATES.map((state) => [formatState(state), styles[state]]));
}

function formatOverviewTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.map(({ zone, state, isAffected, text, occurrences }) => [
    zone,
    isAffected ? "affected" : formatState(state),
    occurrences === undefined ? text : `${text} [${occurrences.count} findings]`,
  ]);
  return formatTextTable(["ZONE", "STATE", "DETAILS"], rows, palette, getStateStyles(palette));
}

const MAX_TENANT_ROWS = 10;

function formatTenantTable(
  faults: readonly TenantStatus[],
  verbose: boolean | undefined,
  palette: TerminalPalette,
): string {
  const head = [
    faults.every(({ kind }) => kind === "transit-switch") ? "SWITCH" : "NAME",
    "STATE",
    "DETAILS",
  ];
  const rows = faults.map(({ name, state, text }) => [name, formatState(state), text]);
  const limits = { verbose, maxItems: MAX_TENANT_ROWS, noun: "with a fault" };
  return formatShortTable(head, rows, limits, palette, getStateStyles(palette));
}

function formatDetailTable(zones: readonly ZoneStatus[], palette: TerminalPalette): string {
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ stage, state, text }, i) => [i === 0 ? zone : "", stage, formatState(state), text]),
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
  live: boolean,
  selection: SelectionOptions,
  palette: TerminalPalette,
): string[] {
  const { zones, ic, unreachable } = status;
  const heading = (text: string) => palette.heading(palette.wrap(text));
  const hints = listIcHints(ic);
  if (hints.length > 0) return hints.map((hint, i) => heading(`${i === 0 ? "Next" : "Then"}: ${hint}`));
  if (unreachable.length > 0) {
    if (!live) return [];
    // If both IC databases are unreachable and their addresses are local Unix sockets, the user has probably
    // not configured the addresses.
    const usesDefaultRemotes = unreachable.every(
      ({ remote }) => remote === null || (remote.startsWith("unix:") && !remote.includes(",")),
    );
    if (!usesDefaultRemotes || unreachable.length < 2)
      return [heading("Next: check that the database servers are running, then retry")];
    return [
      heading(
        "Next: set OVN_IC_NB_DB and OVN_IC_SB_DB (or --ic-nb-db and --ic-sb-db), or start the IC databases on this host:",
      ),
      "  /usr/share/ovn/scripts/ovn-ctl start_ic_ovsdb  # with RBAC, add --db-ic-nb-schema and --db-ic-sb-schema",
    ];
  }
  if (zones.length === 0)
    return [
      heading("Next: set the zone's name and run its controller:"),
      "  ovn-nbctl set NB_Global . name=az1",
      `  ${suggestCommand("sync")}`,
    ];
  const all: readonly (Health & { readonly zone: string })[] = [
    { ...ic, zone: "the IC databases" },
    ...zones,
    // All transit datapaths of a routing domain have the same findings.
    ...new Map(listTenantFaults(status).map((one) => [one.text, { ...one, zone: one.name }])).values(),
  ];
  const problems = HEALTH_STATES.flatMap((state) =>
    all.filter((one) => one.state === state && (one.code ?? one.contact) !== undefined),
  );
  const fixes = problems
    .filter(({ fix = [], contact }) => contact !== undefined || (fix.length > 0 && fix.length <= MAX_LISTED))
    .slice(0, MAX_LISTED)
    .flatMap(({ zone, code, fix = [], contact }) => [
      heading(`Next, for ${toPrintable(zone)}${code === undefined ? "" : ` (${code})`}:`),
      ...(contact === undefined ? [] : formatContactLines(contact, palette).map((line) => `  ${line}`)),
      ...fix.flatMap((one) => formatCommand(one, palette)),
    ]);
  if (problems.some(({ code }) => code !== undefined))
    return [...fixes, heading(`For all findings, run: ${formatFollowUp(["doctor"], selection)}`)];
  if (fixes.length > 0) return fixes;
  // A zone need not take part in the selected routing domains.
  if (hasSelection(selection)) return [];
  if (ic.transitSwitches + ic.transitRouters === 0) return [heading("Next: ovn-ic-nbctl ts-add ts1")];
  const unattached = zones.find(({ mode }) => mode === "unattached");
  return unattached === undefined
    ? []
    : [heading(`Next: ${suggestCommand("attach", `${unattached.zone}/ROUTER`, "SWITCH")}`)];
}

/** Formats a fix as a comment and a command on separate lines, so that the comment can be wrapped. */
function formatCommand(fix: Fix, palette: TerminalPalette): string[] {
  const condition = fix.condition === undefined ? [] : [`if ${toPrintable(fix.condition)}`];
  const comment = [...listFixLocations(fix), ...condition].join(", ");
  const lines = comment === "" ? [] : palette.wrap(comment, "  # ".length).split("\n");
  return [...lines.map((line) => palette.dim(`  # ${line.trim()}`)), `  ${shellQuote(fix.argv)}`];
}
