/** Defects that are planted in copies of the analysis, to show that the judges catch them. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import type { Judgement, Miss } from "./judge-mutation.ts";
import type { LimitName } from "./limits.ts";
import type { MutationRecording } from "./record-mutation.ts";

export interface Defect {
  readonly title: string;
  /** Relative to the repository's root. */
  readonly file: string;
  /** A text that occurs exactly once in the file. */
  readonly original: string;
  readonly replacement: string;
  /** The miss or the limit that must catch the defect. */
  readonly caughtBy: Miss | LimitName;
}

const ROOT = join(import.meta.dirname, "../../../..");

/** Leaves the findings and the exit status intact, so only a judge of the states can catch it. */
export const NO_ZONE_FAILS: Defect = {
  title: "a status in which no zone ever fails",
  file: "src/analysis/status/zone-states.ts",
  original: "    zone: zone.name,\n    ...health,",
  replacement: 'zone: zone.name, ...health, ...(health.state === "failed" && { state: "degraded" }),',
  caughtBy: "error-not-failed",
};

export const DEFECTS: readonly Defect[] = [
  NO_ZONE_FAILS,
  {
    title: "a false all-clear for lost replies",
    file: "src/analysis/reachability/probes/probes.ts",
    original: "const replyBranches = traced.return.paths",
    replacement: "const replyBranches = traced.return.paths.map((path) => ({ ...path, obstacles: [] }))",
    caughtBy: "not-named",
  },
  {
    title: "a false alarm for a harmless option",
    file: "src/analysis/trace/stages/switch-pipeline.ts",
    original: "if (port.enabled !== false) {",
    replacement: 'if (port.enabled !== false && !port.options.has("nat-addresses")) {',
    caughtBy: "false-alarm",
  },
  {
    title: "a fault that one zone's view attributes to a healthy peer",
    file: "src/analysis/trace/stages/zone-crossing.ts",
    original: "updateTrace(trace, { deliveredTo: icPortRef(binding) })",
    replacement: 'addObstacle(trace, { cause: "port-disabled", text: "port is disabled", zone: owner.name })',
    caughtBy: "false-claim",
  },
  {
    title: "an isolation assertion that delivered requests satisfy",
    file: "src/analysis/reachability/assertions/arrivals.ts",
    original: '{ state: "violated", reason: "requests are delivered" }',
    replacement: "SATISFIED",
    caughtBy: "wrong-assertion",
  },
  {
    title: "an unknown result for every path",
    file: "src/analysis/reachability/probes/probes.ts",
    original: "if (complete === null) return createFailure();",
    replacement:
      'return createFailure({ verdict: "unknown", cause: "address-unknown", zone: null, text: "", trace: null });',
    caughtBy: "unknown-flows",
  },
  {
    title: "a baseline that shows no loss",
    file: "src/analysis/doctor/baseline/comparison.ts",
    original: "return { baseline, losses, isolated };",
    replacement: "return { baseline, losses: [], isolated };",
    caughtBy: "loss-accepted",
  },
  {
    title: "a closed path that is graded as narrowed",
    file: "src/analysis/reachability/losses/grader.ts",
    original: 'facts.losesProtocol, "closed"',
    replacement: 'facts.losesProtocol, "narrowed"',
    caughtBy: "underrated",
  },
  {
    title: "a fault that is called blocked",
    file: "src/analysis/reachability/probes/causes.ts",
    original: "const verdict = getVerdict(found);",
    replacement: 'const verdict = getVerdict(found).replace("broken", "blocked");',
    caughtBy: "outage-healthy",
  },
  {
    title: "a healthy state despite errors",
    file: "src/analysis/doctor/assessment/severity.ts",
    original: 'if (severity === "error") return "failed";',
    replacement: 'if (severity === "error" || degrades !== undefined) return "healthy";',
    caughtBy: "outage-healthy",
  },
];

/**
 * Returns the text of a source file with a defect.
 *
 * @throws Error if the defect no longer applies
 */
export function plantDefect({ title, file, original, replacement }: Defect): string {
  const parts = readFileSync(join(ROOT, file), "utf8").split(original);
  if (parts.length !== 2)
    throw new Error(
      `cannot plant ${title}: ${file} has ${parts.length - 1} occurrences of "${original}"; update defects.ts`,
    );
  return parts.join(replacement);
}

/** Loads a separate copy of the judges and of the analysis. null plants no defect. */
export async function loadJudges(
  defect: Defect | null,
): Promise<(recording: MutationRecording) => Judgement> {
  // Node.js loads the files of this directory without vitest's module runner, and finds the packages from there.
  const parent = join(ROOT, "dist/test-modules");
  mkdirSync(parent, { recursive: true });
  const directory = mkdtempSync(join(parent, "defect-"));
  const outfile = join(directory, "judges.mjs");
  try {
    await build({
      entryPoints: [join(import.meta.dirname, "replay.ts")],
      outfile,
      bundle: true,
      format: "esm",
      platform: "node",
      conditions: ["source"],
      // commander calls `require`, which an ES module bundle does not have.
      external: ["vitest", "commander"],
      logLevel: "error",
      plugins: [
        {
          name: "plant-defect",
          setup: (plugin) =>
            plugin.onLoad({ filter: /\.ts$/ }, ({ path }) =>
              defect && path === join(ROOT, defect.file)
                ? { contents: plantDefect(defect), loader: "ts" }
                : null,
            ),
        },
      ],
    });
    const copy: typeof import("./replay.ts") = await import(outfile);
    return copy.replayRecording;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
