import { Command, Option } from "commander";
import type { UpgradePlan } from "#analysis/compatibility/upgrade-plan";
import { planUpgrade } from "#analysis/compatibility/upgrade-plan";
import type { DoctorCheck } from "#analysis/doctor/index";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import type { DeploymentDiagnosis } from "#analysis/status/diagnose-deployment";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addDryRunOptions, addPlanOptions } from "#commands/icctl/change/options";
import { addScopeOptions, toDomainSelector } from "#commands/icctl/databases/scope-options";
import {
  countRemainingRows,
  reportUnreadableZones,
  selectZoneDumps,
} from "#commands/icctl/databases/unreadable-zones";
import { getMuteFilePath, readMutes } from "#commands/icctl/files/mute-file";
import type { ComparisonOptions } from "#commands/icctl/health/baseline";
import { baselineOption } from "#commands/icctl/health/baseline";
import { readAndDiagnose } from "#commands/icctl/health/diagnose";
import type { HealthOutcome } from "#commands/icctl/health/exit-status";
import { decideHealthExitStatus, explainExitStatus } from "#commands/icctl/health/exit-status";
import type { MonitorSourceOptions } from "#commands/icctl/health/monitor-options";
import { addSourceOptions, asksMonitor } from "#commands/icctl/health/monitor-options";
import { formatRemoteCheck } from "#commands/icctl/health/remote-check";
import { buildDoctorResults } from "#commands/icctl/health/results";
import { selectPalette } from "#commands/shared/colors";
import { CommandError } from "#commands/shared/index";
import { zoneOption } from "#commands/shared/names";
import type { FailOnSeverity } from "#commands/shared/output";
import {
  EXIT_STATUS,
  failOnOption,
  print,
  printJson,
  printVerdict,
  runSubcommand,
} from "#commands/shared/output";
import type { FixResult } from "./fix.ts";
import { formatDiagnosis, formatManualCount } from "./format.ts";
import { muteCommands } from "./mute-command.ts";
import { parseCheck, parseChecks } from "./parse-checks.ts";
import { formatUpgradePlan, parseOvnVersion } from "./upgrade.ts";

interface Options extends ComparisonOptions, MonitorSourceOptions, WriteOptions {
  readonly check?: readonly DoctorCheck[];
  readonly skip?: readonly DoctorCheck[];
  readonly explain?: DoctorCheck;
  readonly upgradeTo?: string;
  readonly fix?: boolean;
  readonly failOn: FailOnSeverity;
}

const FIX_ONLY_OPTIONS = [
  "dryRun",
  "force",
  "allow",
  "comment",
  "commands",
  "out",
  "overwrite",
  "plan",
] as const;

export function doctorCommand(): Command {
  const command = new Command("doctor")
    .addOption(zoneOption("Only findings that concern these zones").conflicts(["fix", "upgradeTo"]))
    .option(
      "--check <CHECKS>",
      "Run only these checks (codes, names or groups); repeatable, comma-separated",
      parseChecks,
    )
    .option("--skip <CHECKS>", "Skip these checks", parseChecks)
    .addOption(
      new Option("--explain <CHECK>", "Show the documentation of a check")
        .argParser(parseCheck)
        .conflicts("json"),
    )
    .addOption(
      new Option(
        "--upgrade-to <VERSION>",
        "Also print a safe order for an upgrade to this OVN version; exit 2 if there is none",
      )
        .argParser(parseOvnVersion)
        .conflicts(["explain", "fix", "switch", "router"]),
    )
    .addOption(baselineOption())
    .option("--fix", "Ask for confirmation, then apply only the safe fixes")
    .option("-v, --verbose", "Show every finding, without truncating long lists")
    .option("--json", "Print JSON")
    .addOption(failOnOption({ countsPaths: true }));
  addSourceOptions(addScopeOptions(command)).action((options: Options) =>
    runSubcommand("doctor", () => (asksMonitor(options) ? printMonitorFindings(options) : doctor(options))),
  );
  addPlanOptions(addDryRunOptions(command.optionsGroup("Options for --fix:")));
  for (const subcommand of muteCommands()) command.addCommand(subcommand);
  // Commander accepts the options of `doctor` for its subcommands, which have no JSON output and affect all zones.
  return command.hook("preSubcommand", (_, subcommand) => {
    for (const name of ["json", "zone"] as const)
      if (command.opts<Options>()[name]) subcommand.error(`error: unknown option '--${name}'`);
  });
}

async function doctor(options: Options): Promise<number> {
  const misplaced = FIX_ONLY_OPTIONS.find((name) => options[name] !== undefined);
  if (misplaced !== undefined && options.fix !== true)
    throw new CommandError(`--${misplaced.replace(/[A-Z]/g, "-$&").toLowerCase()} requires --fix`);
  if (options.explain !== undefined) {
    const { renderMarkdown } = await import("./markdown.ts");
    const page = readCheckDocumentation(options.explain.code);
    print(renderMarkdown(page, await selectPalette(process.stdout, process.env)));
    return EXIT_STATUS.ok;
  }
  const fixed = options.fix === true ? await fix(options) : undefined;
  const diagnosed = await readAndDiagnose(options, selectChecks(options));
  const { deployment, diagnosis, mutes } = diagnosed;
  const { status, doctor: report } = buildDoctorResults(diagnosed, options.zone ?? [], options.verbose);
  const upgrade = options.upgradeTo === undefined ? undefined : planUpgrade(deployment, options.upgradeTo);
  const outcome = toOutcome(report, upgrade);
  if (options.json === true)
    printJson("doctor", { ...report, upgrade, ...(fixed && { change: fixed.change }) });
  else {
    const { ctlTargets } = diagnosed;
    const palette = await selectPalette(process.stdout, process.env);
    const maxRows = countRemainingRows(deployment.dumps);
    const remoteCheck = formatRemoteCheck(deployment, options, palette);
    if (upgrade !== undefined) print(formatUpgradePlan(upgrade, palette, ctlTargets));
    printVerdict(
      formatDiagnosis(
        report,
        {
          status,
          mutes,
          verbose: options.verbose,
          maxRows,
          selection: options,
          isSaved: options.from !== undefined,
          remoteCheck,
          ctlTargets,
          exitNotes: explainExitStatus(outcome, options.failOn),
        },
        palette,
      ),
    );
    if (fixed !== undefined) print(formatManualCount(diagnosis));
  }
  const checksStatus = reportUnreadableZones(
    "doctor",
    selectZoneDumps(deployment.dumps, options.zone),
    upgrade?.verdict === "unsafe" ? EXIT_STATUS.findings : decideHealthExitStatus(outcome, options.failOn),
  );
  return fixed?.exitStatus || checksStatus;
}

async function printMonitorFindings(options: Options): Promise<number> {
  const { askMonitor, getMonitorCtlTargets } = await import("#commands/icctl/health/monitor-client");
  const { status, doctor: report, monitor } = await askMonitor("doctor", options);
  const format = { status, mutes: report.mutes ?? [], verbose: options.verbose, selection: options, monitor };
  const ctlTargets = getMonitorCtlTargets(options);
  const outcome = toOutcome(report);
  const exitNotes = explainExitStatus(outcome, options.failOn);
  const palette = await selectPalette(process.stdout, process.env);
  if (options.json === true) printJson("doctor", { ...report, monitor });
  else printVerdict(formatDiagnosis(report, { ...format, ctlTargets, exitNotes }, palette));
  return decideHealthExitStatus(outcome, options.failOn);
}

/** Returns the help page of a check. The build embeds the pages. */
function readCheckDocumentation(code: string): string {
  const pages: unknown = JSON.parse(__OVN_IC_DOCTOR_PAGES__);
  const page = new Map(Object.entries(pages ?? {})).get(code);
  return typeof page === "string" ? page : "";
}

/** Returns the selected checks, and the mute rules for them. */
function selectChecks({ check = DOCTOR_CHECKS, skip = [], config, verbose = false }: Options) {
  const checks = check.filter((selected) => !skip.includes(selected));
  const mutes = readMutes(getMuteFilePath(config, process.env));
  return {
    checks,
    mutes: mutes.filter(({ code }) => checks.some((selected) => selected.code === code)),
    verbose,
  };
}

async function fix(options: Options): Promise<FixResult> {
  const { runFixes } = await import("./fix.ts");
  return runFixes({ ...selectChecks(options), domains: toDomainSelector(options) }, options);
}

function toOutcome(
  { findings, skipped, hasFailingPaths }: DeploymentDiagnosis,
  upgrade?: UpgradePlan,
): HealthOutcome {
  return {
    severities: findings.map(({ severity }) => severity),
    hasFailingPaths: hasFailingPaths === true,
    isIncomplete: upgrade?.verdict === "unknown" || skipped.some(({ failed }) => failed),
  };
}
