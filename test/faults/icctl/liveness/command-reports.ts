/** Runs the commands of the liveness table, and extracts the components that their messages name. */

import { listUnavailableIc } from "#analysis/status/health";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import type { Component } from "#test/harness/icctl/liveness/component-faults";
import type { LivenessTestbed } from "#test/harness/icctl/liveness/liveness-testbed";
import { parseJsonOutput } from "#test/harness/json-output";

interface Message {
  readonly text: string;
  readonly zone?: string | null;
}

/** What one run of a command reported. */
export interface CommandReport {
  readonly exitStatus: number | null;
  /** The subjects of the findings, sorted. A finding that is not about a component is given as its text. */
  readonly blamed: readonly string[];
  /** The texts of the findings, one per line. */
  readonly findings: string;
  /** The components that are reported as unknown or warned about, sorted. */
  readonly unknown: readonly string[];
  /** For a command that writes: the result of the verification, or else the status of the change. */
  readonly result?: string;
  /** The command line and its output, for the message of a failed assertion. */
  readonly transcript: string;
}

interface Findings {
  readonly findings: readonly Message[];
  readonly unknown?: readonly string[];
  readonly result?: string;
}

/** Returns the subject of a message, which is the first component that it mentions. */
function findSubject({ text, zone }: Message): Component | undefined {
  const [subject] = text.match(/ovn-controller|ovn-northd|controller|IC-SB|OVN_IC_Southbound/) ?? [];
  const zoneName = text.match(/az\d/)?.[0] ?? zone;
  if (subject === "ovn-controller") return `gateway ${text.match(/az\d-gw\d/)?.[0]}`;
  if (subject === "ovn-northd") return `northd ${zoneName}`;
  if (subject === "controller") return `controller ${zoneName}`;
  return subject === undefined ? undefined : "IC-SB";
}

function listSubjects(messages: readonly Message[]): string[] {
  return [...new Set(messages.map((message) => findSubject(message) ?? message.text))].sort();
}

/** Returns the errors or warnings on standard error, without their hints. */
function parseStderr(stderr: string): Message[] {
  return [...stderr.matchAll(/^ovn-icctl [^:]+: (.*)/gm)].map(([, text = ""]) => ({ text }));
}

/** @param read interprets the JSON output, which has been validated against the command's schema */
async function runJsonCommand<T>(
  testbed: LivenessTestbed,
  args: readonly string[],
  read: (output: T, stderr: readonly Message[]) => Findings,
): Promise<CommandReport> {
  const { status, stdout, stderr } = await testbed.runCommand(...args, "--json");
  if (status === null) throw new Error(`ovn-icctl ${args.join(" ")} did not end in time\n${stderr}`);
  const errors = parseStderr(stderr);
  const findings: Findings =
    "error" in JSON.parse(stdout) ? { findings: errors } : read(parseJsonOutput(stdout) as T, errors);
  return {
    ...findings,
    exitStatus: status,
    blamed: listSubjects(findings.findings),
    findings: findings.findings.map(({ text }) => text).join("\n"),
    unknown: findings.unknown?.toSorted() ?? [],
    transcript: `ovn-icctl ${args.join(" ")}: exit status ${status}\n${stdout.replaceAll(/\s+/g, " ")}\n${stderr}`,
  };
}

interface Health extends Message {
  readonly state: string;
}

interface StatusOutput {
  readonly zones: readonly {
    zone: string;
    state: string;
    steps: readonly Health[];
    liveness: ZoneLiveness;
  }[];
  readonly ic: Health;
  readonly unavailable: readonly UnavailableDatabase[];
}

/** Runs `status`. Its findings are the stages that are failed or degraded. An unknown component must affect its zone. */
export function runStatus(testbed: LivenessTestbed, ...args: string[]): Promise<CommandReport> {
  return runJsonCommand<StatusOutput>(testbed, ["status", ...args], ({ zones, ic, unavailable }) => {
    const stages = [ic, ...zones.flatMap(({ zone, steps }) => steps.map((step) => ({ ...step, zone })))];
    const unhealthy = zones.filter(({ state }) => state !== "healthy");
    const components = unhealthy.flatMap(({ zone, liveness }): [Component, ComponentLiveness][] => [
      [`controller ${zone}`, liveness.controller],
      [`northd ${zone}`, liveness.northd],
      ...liveness.gateways.map((gateway): [Component, ComponentLiveness] => [
        `gateway ${gateway.name}`,
        gateway.liveness,
      ]),
    ]);
    return {
      findings: [
        ...stages.filter(({ state }) => state === "failed" || state === "degraded"),
        ...listUnavailableIc({ unavailable }).map(({ database, reason }) => ({
          text: `${database === "icSb" ? "IC-SB" : "IC-NB"}: ${reason}`,
        })),
      ],
      unknown: components.flatMap(([name, { state }]) => (state === "unknown" ? name : [])),
    };
  });
}

interface DoctorOutput {
  readonly findings: readonly (Message & { readonly severity: string })[];
}

/** Runs `doctor`. Its findings are the errors and warnings. */
export function runDoctor(testbed: LivenessTestbed, ...args: string[]): Promise<CommandReport> {
  return runJsonCommand<DoctorOutput>(testbed, ["doctor", ...args], ({ findings }) => ({
    findings: findings.filter(({ severity }) => severity !== "note"),
  }));
}

interface WaitOutput {
  readonly goals: readonly Health[];
}

/** Runs `wait --all`. Its findings are the conditions that were not met. */
export function runWait(testbed: LivenessTestbed, ...args: string[]): Promise<CommandReport> {
  return runJsonCommand<WaitOutput>(testbed, ["wait", "--all", ...args], ({ goals }, stderr) => ({
    findings: goals.filter(({ state }) => state !== "reached"),
    unknown: listSubjects(stderr.filter(({ text }) => text.startsWith("warning"))),
  }));
}

interface ChangeOutput {
  readonly status: string;
  readonly errors: readonly Message[];
  readonly warnings: readonly Message[];
  readonly verification?: { readonly result: string };
}

/** Runs a command that writes. Its findings are the reasons for a refusal. */
export function runChange(testbed: LivenessTestbed, ...args: string[]): Promise<CommandReport> {
  return runJsonCommand<ChangeOutput>(testbed, [...args, "--yes"], (output) => ({
    findings: output.errors,
    unknown: listSubjects(output.warnings),
    result: output.verification?.result ?? output.status,
  }));
}
