/** Runs one random sequence of write commands, and checks the flows after each command. */

import type { ProblemJson } from "#commands/shared/hints";
import type { Impact } from "#core/sync/impact/impact";
import type { PathImpact } from "#operations/pipeline/index";
import type { PlatformName } from "#sandbox/layouts/index";
import { diffRows } from "#test/harness/databases/normalize";
import { runIcctl } from "#test/harness/programs/ic-daemon";
import { Choices } from "./choices.ts";
import type { Deployment, ZoneSetup } from "./deployment.ts";
import type { Flow, FlowPath, FlowTracer } from "./flows.ts";
import { formatPaths, getArrivalSource, listFlows } from "./flows.ts";
import { findNamingImpact, isNamedByPaths } from "./named-by-impact.ts";
import type { Step, StepContext, StepKind } from "./steps.ts";
import { exportManifest, STEP_GENERATORS, WEIGHTED_STEP_KINDS } from "./steps.ts";

/** Counters for the cases that the sequences have exercised. */
export class Coverage {
  sequences = 0;
  /** The number of commands that changed a row, by kind of command. */
  readonly applied: Partial<Record<StepKind, number>> = {};
  /** The number of commands that were applied with `--force` although their plans had errors. */
  forced = 0;
  refused = 0;
  unchanged = 0;
  /**
   * The number of flows that worked before a command was run. Only commands that changed a row are counted.
   */
  judgedFlows = 0;
  /** The number of broken flows that an impact report predicted, by kind of impact entry. */
  readonly excusedFlows: Partial<Record<Impact["kind"] | "path", number>> = {};
}

/** The fields that the test reads from a write command's `--json` output. */
interface ChangeOutput {
  readonly status?: string;
  readonly impact?: readonly Impact[];
  readonly paths?: readonly PathImpact[];
  readonly errors?: readonly ProblemJson[];
  readonly verification?: { readonly result: string; readonly findings: readonly ProblemJson[] };
}

type FlowPaths = ReadonlyMap<Flow, readonly FlowPath[]>;

export class Sequence {
  readonly #deployment: Deployment;
  readonly #tracer: FlowTracer;
  readonly #coverage: Coverage;
  readonly #choices: Choices;
  readonly #transcript: string[] = [];
  #flows: readonly Flow[] = [];

  constructor(deployment: Deployment, tracer: FlowTracer, coverage: Coverage, seed: number) {
    this.#deployment = deployment;
    this.#tracer = tracer;
    this.#coverage = coverage;
    this.#choices = new Choices(seed);
  }

  /**
   * @throws Error if a command violates the safety property. The error includes a transcript of the sequence.
   */
  async run(platform: PlatformName): Promise<void> {
    const [deployment, choices] = [this.#deployment, this.#choices];
    const log = (line: string) => void this.#transcript.push(line);
    const setups = Array.from({ length: choices.pick([2, 2, 3]) }, () =>
      generateZoneSetup(platform, choices),
    );
    const kinds = Array.from({ length: choices.pick([2, 3, 4]) }, () => choices.pick(WEIGHTED_STEP_KINDS));
    for (const [i, setup] of setups.entries()) log(`az${i + 1}: ${JSON.stringify(setup)}`);
    await deployment.build(platform, setups);
    this.#flows = listFlows(deployment.zones);
    this.#failOn(findLayoutViolations(await this.#tracer.traceAll(this.#flows)));

    const snapshot = deployment.getPath("snapshot");
    if (kinds.includes("restore")) {
      const { status, stderr } = await runIcctl(["snapshot", "save", "--overwrite", snapshot]);
      if (status !== 0) this.#failOn([stderr]);
    }
    const initial = { snapshot, manifest: kinds.includes("apply") ? await exportManifest() : "" };
    const runRandomStep = async (kind: StepKind) => {
      const context = { deployment, choices, zone: choices.pick(deployment.zones), initial, log };
      await this.#runStep(kind, await STEP_GENERATORS[kind](context), context);
    };
    for (const kind of kinds) await runRandomStep(kind);
    // Most random commands do not break any flows. The sequence therefore ends with a command that removes
    // something, so that the impact report is tested on the state that the sequence has produced.
    if (choices.chance(0.6)) await runRandomStep(choices.pick(["detach", "drain"] as const));
    this.#coverage.sequences++;
  }

  async #runStep(kind: StepKind, step: Step, { zone, log }: StepContext): Promise<void> {
    const [deployment, choices, coverage] = [this.#deployment, this.#choices, this.#coverage];
    // A running controller would immediately undo a forced decommission.
    const canForce = kind !== "fix" && step.isControllerStopped !== false;
    const options = [...choices.maybe(canForce ? 0.3 : 0, "--force"), ...choices.maybe(0.04, "--dry-run")];
    const args = [...step.args, ...options, "--yes", "--json"];
    const [rowsBefore, before] = await Promise.all([
      deployment.listRows(),
      this.#tracer.traceAll(this.#flows),
    ]);

    const { status, stdout, stderr } = await runIcctl(args);
    const json: ChangeOutput & { readonly change?: ChangeOutput } = JSON.parse(stdout || "{}");
    const output = json.change ?? json;
    const { impact = [], paths = [], errors = [], verification } = output;
    log(`$ ovn-icctl ${args.join(" ")}: ${output.status ?? "no plan"}, exit status ${status}`);
    const details = [
      ...impact.map(({ text, items }) => `impact: ${text}: ${items.join(", ")}`),
      ...paths.map(({ text }) => `impact: ${text}`),
      ...stderr.split("\n"),
    ];
    for (const line of details) if (line !== "") log(`    ${line}`);
    await deployment.settle();
    const changedRows = diffRows(rowsBefore, await deployment.listRows(), ["before", "after"]);

    const zoneIds = new Map(deployment.zones.map(({ name, id }) => [name, id]));
    if (step.newName !== undefined && output.status === "applied") {
      zoneIds.set(step.newName, zone.id);
      zone.name = step.newName;
      deployment.writeConfig();
    }
    if (changedRows.length === 0) coverage[status === 1 ? "refused" : "unchanged"]++;
    else {
      if (output.status !== "applied")
        this.#failOn(["the command was not applied, but rows changed", ...changedRows]);
      coverage.applied[kind] = (coverage.applied[kind] ?? 0) + 1;
      if (errors.length > 0) coverage.forced++;
      // `doctor --fix` must not break any flow, even a flow that is listed in its impact report.
      const entries = (kind === "fix" ? [] : impact).map((entry) => ({
        ...entry,
        zone: zoneIds.get(entry.zone) ?? entry.zone,
      }));
      const after = await this.#tracer.traceAll(this.#flows);
      this.#failOn(this.#judgeFlows(before, after, entries, kind === "fix" ? [] : paths));
    }
    if (kind === "decommission" && impact.some((entry) => entry.kind === "nat"))
      this.#failOn(["the impact names a NAT rule, but the command changes no router"]);
    // If the chassis is not an IC gateway, other zones can never bind a port to it. In that case, `pending`
    // is correct.
    const staysPending = stderr.includes("(IC0405");
    // An empty plan reports the existing errors of the ports that it configures.
    const hasNewErrors = verification?.result === "failed" && output.status !== "unchanged";
    if ((verification?.result === "pending" && !staysPending) || hasNewErrors)
      this.#failOn([`the outcome differs from the plan: verification ${verification?.result}`]);
    if (step.isControllerStopped) {
      log(`start the controller of ${zone.name}`);
      await deployment.restartControllers();
      await deployment.settle();
    }
  }

  /** Describes the flows that a command broke but did not list in its impact report. */
  #judgeFlows(
    allBefore: FlowPaths,
    allAfter: FlowPaths,
    impact: readonly Impact[],
    paths: readonly PathImpact[],
  ): string[] {
    const coverage = this.#coverage;
    return [...allBefore].flatMap(([flow, before]) => {
      const source = getArrivalSource(before);
      if (source === null) return [];
      coverage.judgedFlows++;
      const after = allAfter.get(flow) ?? [];
      if (getArrivalSource(after) === source) return [];
      const kind = isNamedByPaths(paths, flow.packet)
        ? "path"
        : findNamingImpact(impact, { flow, before, after })?.kind;
      if (kind === undefined)
        return [
          `broken flow ${flow.name}\n  before: ${formatPaths(before)}\n  after:  ${formatPaths(after)}`,
        ];
      coverage.excusedFlows[kind] = (coverage.excusedFlows[kind] ?? 0) + 1;
      return [];
    });
  }

  #failOn(violations: readonly string[]): void {
    if (violations.length > 0) throw new Error([...violations, "", ...this.#transcript].join("\n"));
  }
}

function generateZoneSetup(platform: PlatformName, choices: Choices): ZoneSetup {
  const hasNat = platform !== "kube-ovn";
  const setup = {
    attached: choices.chance(0.8),
    routing: choices.pick(["learned", "learned", "learned", "learned", "static", "policy"] as const),
    sharedUplink: hasNat && choices.chance(0.3),
    offLinkSnat: hasNat && choices.chance(0.4),
    floatingIp: hasNat && choices.chance(0.3),
    pinnedRouter: platform === "neutron" && choices.chance(0.2),
  };
  return { ...setup, spareLink: setup.routing === "learned" && !setup.pinnedRouter && choices.chance(0.4) };
}

/** A pinned router has no chassisredirect port, so its transit port is published without a gateway. */
function hasTransitGateway({ attached, pinnedRouter }: ZoneSetup): boolean {
  return attached && !pinnedRouter;
}

/** Compares the flows in a new deployment with the flows that are expected for its layout. */
function findLayoutViolations(flows: FlowPaths): string[] {
  return [...flows].flatMap(([{ name, from, to, packet, target }, paths]) => {
    const isConnected = from === to || (from.setup.attached && hasTransitGateway(to.setup));
    // A pinned router also applies SNAT to traffic between zones.
    const isTranslated = target.port === from.uplink.name || (from !== to && from.setup.pinnedRouter);
    const source = isTranslated ? from.uplink.source : packet.source;
    const expected = isConnected ? source : null;
    return getArrivalSource(paths) === expected
      ? []
      : [`flow ${name} of the layout: expected source ${expected}, got ${formatPaths(paths)}`];
  });
}
