// `ovn-ic status`: how far each zone has come, and what holds up those that are not there.

import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import type { Echoes, Severity, Status, StepState, ZoneStatus } from "../../../core/insight/index.ts";
import {
  askForEchoes,
  COUNTED_STATUS_NEEDS,
  count,
  decisiveStep,
  describeUnreachable,
  needsMore,
  STATUS_NEEDS,
  statusOf,
  withMore,
} from "../../../core/insight/index.ts";
import { printable } from "../../../core/printable.ts";
import { CommandError, show } from "../../cli/index.ts";
import type { Paint } from "../colours.ts";
import { paintFor } from "../colours.ts";
import { EndSignals } from "../end-signals.ts";
import { jsonText } from "../json-text.ts";
import { timeoutMs } from "../seconds.ts";
import { Clients } from "./clients.ts";
import type { FailOn } from "./output.ts";
import { columns, EXIT, failOnOption, fails, pasted, print, printJson, run } from "./output.ts";
import { findPlaces } from "./places.ts";
import type { WorldOptions } from "./world.ts";
import { addWorldOptions, readWorld } from "./world.ts";

interface Options extends WorldOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly probe?: boolean;
  readonly watch?: boolean;
  readonly failOn: FailOn;
}

export function statusCommand(): Command {
  const command = new Command("status")
    .description("how far each availability zone has come, and what holds it up")
    .argument("[ZONE...]", "these zones only, with all steps")
    .option("-v, --verbose", "all steps of all zones, and how many routes there are")
    .option("--probe", "ask each zone's controller for an answer, and time it: this writes a sequence number")
    .option("--watch", "print it again whenever it has changed, until Ctrl-C")
    .option("--json", "print JSON")
    .addOption(failOnOption());
  return addWorldOptions(command).action((zones: readonly string[], options: Options) =>
    run("status", () => (options.watch === true ? watch(zones, options) : status(zones, options))),
  );
}

const SEVERITY: Readonly<Record<StepState, Severity | null>> = {
  failed: "error",
  undetermined: "warning",
  off: "info",
  ok: null,
};

async function status(names: readonly string[], options: Options): Promise<number> {
  const { shown, text } = await look(names, options);
  if (options.json === true) printJson("status", shown);
  else print(text);
  for (const database of shown.unreachable)
    show(2, `ovn-ic status: ${printable(describeUnreachable(database))}\n`);
  return exitStatus(shown, options.failOn);
}

interface Look {
  readonly shown: Status;
  /** For people. */
  readonly text: string;
}

async function look(names: readonly string[], options: Options): Promise<Look> {
  const isDetailed = options.verbose === true || names.length > 0;
  const echoes = options.probe === true ? await probe(options) : undefined;
  const needs = isDetailed ? COUNTED_STATUS_NEEDS : STATUS_NEEDS;
  const first = await readWorld(options, process.env, needs);
  const world = needsMore(first) ? await readWorld(options, process.env, withMore(needs)) : first;
  const unknown = names.find((name) => !world.zones.has(name));
  if (unknown !== undefined && world.isKnown("icSb")) {
    const known = [...world.zones.keys()].join(", ") || "none";
    throw new CommandError(`there is no zone ${printable(unknown)}: there are ${printable(known)}`);
  }
  const all = statusOf(world, { counted: isDetailed, ...(echoes === undefined ? {} : { echoes }) });
  const zones = names.length === 0 ? all.zones : all.zones.filter(({ zone }) => names.includes(zone));
  const shown: Status = { ...all, zones };
  const paint = await paintFor(process.stdout, process.env);
  return { shown, text: format(shown, { verbose: isDetailed, live: options.from === undefined }, paint) };
}

/** Seconds between two looks; more, if to look takes long: servers have other things to do. */
const INTERVAL = 2;
const SHARE = 0.1;
/** Has a terminal go to its first line, and empty itself. */
const CLEAR = "\u001b[H\u001b[J";

async function watch(names: readonly string[], options: Options): Promise<number> {
  if (options.from !== undefined) throw new CommandError("--watch: a file never changes");
  // Whatever a look waits for then: what was printed is written, and nothing else can be lost.
  new EndSignals().onSignal = () => process.exit(EXIT.fine);
  for (let last = ""; ; ) {
    const began = performance.now();
    const { shown, text } = await look(names, options);
    if (text !== last) {
      const next = process.stdout.isTTY ? `${CLEAR}${text}` : `${last === "" ? "" : "\n"}${text}`;
      // Nobody reads on (`| head`): as with `tail -f`, that shows when there is more to say.
      if (!print(options.json === true ? jsonText("status", shown) : next)) return EXIT.fine;
    }
    last = text;
    await delay(Math.max(INTERVAL * 1000, (performance.now() - began) / SHARE));
  }
}

async function probe(options: Options): Promise<Echoes> {
  if (options.from !== undefined) throw new CommandError("--probe asks controllers: a file has none");
  const clients = new Clients(options);
  try {
    return await askForEchoes(
      clients.openGlobal(findPlaces(options, process.env)),
      timeoutMs(options.timeout),
    );
  } catch (error) {
    if (error instanceof SchemaError)
      throw new CommandError("--probe: the servers' schemas have no sequence numbers, by which zones answer");
    throw error instanceof OvsdbError ? new CommandError(`--probe: ${error.message}`) : error;
  } finally {
    await clients.close();
  }
}

function exitStatus({ zones, unreachable }: Status, failOn: FailOn): number {
  const severities = zones.flatMap(({ state }) => SEVERITY[state] ?? []);
  if (severities.includes("error") && fails("error", failOn)) return EXIT.found;
  if (unreachable.length > 0) return EXIT.unknown;
  return severities.some((severity) => fails(severity, failOn)) ? EXIT.found : EXIT.fine;
}

interface Shown {
  readonly verbose: boolean;
  /** Not from a file. */
  readonly live: boolean;
}

function format(status: Status, { verbose, live }: Shown, paint: Paint): string {
  const parts = [`${verdict(status)}\n`];
  if (status.zones.length > 0) parts.push(verbose ? details(status.zones) : overview(status.zones));
  parts.push(`${describeGlobal(status)}\n`);
  const next = nextSteps(status, live);
  if (next.length > 0) parts.push(`${next.map((line) => paint.heading(line)).join("\n")}\n`);
  return parts.join("\n");
}

function verdict({ zones, unreachable }: Status): string {
  const failed = zones.filter(({ state }) => state === "failed").length;
  // Without one of these nothing is exchanged any more, and no zone is known to be in order.
  if (unreachable.length > 0 && failed === 0)
    return `It can't be told: ${unreachable.length === 1 ? "a global database" : "the global databases"} could not be read.`;
  if (zones.length === 0) return "No availability zone has registered yet.";
  const unclear = zones.filter(({ state }) => state === "undetermined").length;
  if (failed > 0)
    return zones.length === 1
      ? `Zone ${printable(zones[0]?.zone ?? "")} is not in order.`
      : `${failed} of ${count(zones.length, "zone")} ${failed === 1 ? "is" : "are"} not in order.`;
  if (unclear > 0)
    return `${count(zones.length, "zone")}, no step failed; of ${unclear} not all could be told.`;
  const off = zones.filter(({ state }) => state === "off").length;
  if (off > 0) return `${count(zones.length, "zone")}, nothing broken; ${off} with something switched off.`;
  // There is more that can be wrong than these steps show.
  return `${count(zones.length, "zone")}, all steps done.`;
}

const WORDS: Readonly<Record<StepState, string>> = {
  ok: "ok",
  failed: "FAILED",
  off: "off",
  undetermined: "?",
};

function overview(zones: readonly ZoneStatus[]): string {
  const rows = zones.map((zone) => {
    const step = decisiveStep(zone.steps);
    const text = step === undefined ? summary(zone) : `${step.rung}: ${step.text}`;
    return [zone.zone, WORDS[zone.state], text];
  });
  return columns(["ZONE", "STATE", ""], rows, process.stdout);
}

/** What of a zone in order is worth a line. */
function summary({ steps }: ZoneStatus): string {
  const told = steps.filter(({ rung }) => ["gateways", "ports", "routes-out", "routes-in"].includes(rung));
  return told.map(({ text }) => text).join(", ");
}

function details(zones: readonly ZoneStatus[]): string {
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ rung, state, text }, i) => [i === 0 ? zone : "", rung, WORDS[state], text]),
  );
  return columns(["ZONE", "STEP", "STATE", ""], rows, process.stdout);
}

function describeGlobal({ global, unreachable }: Status): string {
  if (unreachable.length > 0) return "Not all of the global databases could be read.";
  const { transitSwitches, transitRouters, routes } = global;
  const counts = [
    count(transitSwitches, "transit switch", "transit switches"),
    count(transitRouters, "transit router"),
    ...(routes === null ? [] : [count(routes, "route")]),
  ];
  const missing =
    global.asked === null
      ? "\nWhether controllers run can't be told: databases of OVN before 24.03 don't show it. Ask each, in its zone:\n`ovn-appctl -t ovn-ic status`."
      : "";
  return `${counts.join(", ")}.${missing}`;
}

/** What to type next. */
function nextSteps({ zones, global, unreachable }: Status, live: boolean): string[] {
  if (unreachable.length > 0) {
    if (!live) return [];
    // Both are looked for on this machine, and aren't there: most likely nobody has said where they are.
    const isUnsaid = unreachable.every(({ remote }) => remote === null || remote.startsWith("unix:"));
    if (!isUnsaid || unreachable.length < 2)
      return ["Next: see whether the servers run that could not be read, and ask again"];
    return [
      "Next: say where they are (OVN_IC_NB_DB and OVN_IC_SB_DB, or --ic-nb-db and --ic-sb-db), or start them here:",
      "/usr/share/ovn/scripts/ovn-ctl start_ic_ovsdb",
    ];
  }
  if (zones.length === 0)
    return [
      "Next: name a zone (ovn-nbctl set NB_Global . name=az1), and run its controller (ovn-ic sync, or ovn-ic).",
    ];
  const remedies = zones.flatMap((zone) => {
    const remedy = decisiveStep(zone.steps)?.remedy;
    return remedy === undefined ? [] : [`Next, in ${printable(zone.zone)}: ${pasted(remedy)}`];
  });
  if (remedies.length > 0) return remedies;
  // Where there are ports on some, a database without any is not the one that they come from.
  const hasPorts = zones.some(({ steps }) =>
    steps.some(({ rung, state }) => rung === "ports" && state === "ok"),
  );
  if (global.transitSwitches + global.transitRouters === 0 && !hasPorts)
    return ["Next: ovn-ic-nbctl ts-add ts1"];
  const isFailed = zones.some(({ state }) => state === "failed");
  return [isFailed ? "Next: ovn-ic doctor" : "If packets don't arrive all the same: ovn-ic doctor"];
}
