// What has changed, told line by line: for people a storm is one line, and what flaps is told of once.

import type { Command } from "commander";
import type { ChangeEvent, ExplainedChange } from "#core/events/index";
import { FlapDampener } from "#core/events/index";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../colours.ts";
import { formatEventLines } from "../format/change-events.ts";
import { formatDifference } from "../format/differences.ts";
import { formatJsonOutput } from "../json-output.ts";
import { print } from "../output.ts";
import { parseSeconds } from "../seconds.ts";
import type { EventFilterOptions } from "./filter.ts";
import { addEventFilterOptions, filterEvent } from "./filter.ts";

export interface EventPrinterOptions extends EventFilterOptions {
  readonly verbose?: boolean;
  readonly json?: boolean;
  /** Seconds. */
  readonly halfLife: number;
}

/** Adds the filter and output options of `EventPrinterOptions`. */
export function addEventPrinterOptions(command: Command): Command {
  return addEventFilterOptions(command)
    .option("-v, --verbose", "Show every change instead of summarizing bursts")
    .option("--json", "Print JSON, one line per change")
    .option("--half-life <SECONDS>", "Flap dampening half-life; 0 disables it", parseSeconds, 60);
}

export class EventPrinter {
  readonly #command: string;
  readonly #options: EventPrinterOptions;
  readonly #palette: TerminalPalette;
  readonly #flapDamper: FlapDampener<ChangeEvent>;

  constructor(command: "watch" | "replay", options: EventPrinterOptions, palette: TerminalPalette) {
    this.#command = command;
    this.#options = options;
    this.#palette = palette;
    this.#flapDamper = new FlapDampener(options.halfLife * 1000);
  }

  /** @returns false if nobody reads any more */
  printEvents(events: readonly ChangeEvent[]): boolean {
    return events
      .flatMap((event) => filterEvent(event, this.#options) ?? [])
      .every((event) => (this.#options.json === true ? this.#printJson(event) : this.#printText(event)));
  }

  /** When something will have come to rest, in milliseconds since 1970; null if nothing flaps. */
  get nextStableAt(): number | null {
    return this.#options.json === true ? null : this.#flapDamper.nextReuseTime();
  }

  /** Tells what has come to rest by now, and how it is. */
  printStabilized(at: string): boolean {
    const stabilized = this.#flapDamper.takeStabilized(Date.parse(at));
    return stabilized.every((event) => this.#printLine(at, formatDifference(event), "it has come to rest"));
  }

  #printJson({ at, kind, zone, change, resources }: ChangeEvent): boolean {
    return resources.every((resource) =>
      print(formatJsonOutput(this.#command, { at, kind, zone, change, ...resource })),
    );
  }

  #printText(event: ChangeEvent): boolean {
    const stable: ExplainedChange[] = [];
    for (const resource of event.resources) {
      const singleEvent = { ...event, resources: [resource] };
      const key = [event.kind, event.zone, resource.name].join("\0");
      const state = this.#flapDamper.recordChange(key, singleEvent, Date.parse(event.at));
      if (state === "steady") stable.push(resource);
      const note = "it comes and goes: no more is told of it until it rests";
      if (state === "started-flapping" && !this.#printLine(event.at, formatDifference(singleEvent), note))
        return false;
    }
    return formatEventLines({ ...event, resources: stable }, this.#options.verbose).every(({ text, why }) =>
      this.#printLine(event.at, text, why),
    );
  }

  #printLine(at: string, text: string, cause = ""): boolean {
    const time = new Date(at).toLocaleTimeString("en-GB");
    return print(`${this.#palette.dim(time)} ${text}${cause === "" ? "" : `: ${toPrintable(cause)}`}\n`);
  }
}
