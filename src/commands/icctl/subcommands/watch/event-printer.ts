import type { Command } from "commander";
import type { ChangeEvent, ExplainedChange } from "#analysis/events/index";
import { FlapDampener } from "#analysis/events/index";
import { formatDifference, getChangeStyle } from "#commands/icctl/format/differences";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatJsonOutput } from "#commands/shared/json-output";
import { print } from "#commands/shared/output";
import { parseSeconds } from "#commands/shared/seconds";
import { toPrintable } from "#core/util/printable";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { formatEventLines } from "./change-events.ts";
import type { EventFilterOptions } from "./event-filter.ts";
import { addEventFilterOptions, EventFilter } from "./event-filter.ts";

export interface EventPrinterOptions extends EventFilterOptions {
  readonly verbose?: boolean;
  readonly json?: boolean;
  /** The half-life for flap dampening, in seconds. */
  readonly halfLife: number;
}

/** Adds the filter options and output options that are defined in `EventPrinterOptions`. */
export function addEventPrinterOptions(command: Command): Command {
  return addEventFilterOptions(command)
    .option("-v, --verbose", "Show every change instead of summarizing bursts")
    .option("--json", "Print JSON, one line per change")
    .option("--half-life <SECONDS>", "Flap dampening half-life; 0 disables it", parseSeconds, 60);
}

/**
 * Prints change events. In text output, bursts of events are summarized, and flap dampening is applied to
 * resources that change repeatedly.
 */
export class EventPrinter {
  readonly filter: EventFilter;
  readonly #options: EventPrinterOptions;
  readonly #palette: TerminalPalette;
  readonly #flapDamper: FlapDampener<ChangeEvent>;
  #annotate = (text: string) => text;

  constructor(options: EventPrinterOptions, palette: TerminalPalette) {
    this.filter = new EventFilter(options);
    this.#options = options;
    this.#palette = palette;
    this.#flapDamper = new FlapDampener(options.halfLife * 1000);
  }

  /**
   * Prints the events that match the filters. Returns false if stdout is closed.
   *
   * @param deployment provides the names of Neutron routers, also for later events
   */
  printEvents(events: readonly ChangeEvent[], deployment?: DeploymentState): boolean {
    if (deployment !== undefined && events.length > 0) this.#annotate = createNameAnnotator(deployment);
    const now = performance.now();
    return events
      .flatMap((event) => this.filter.apply(event) ?? [])
      .every((event) => (this.#options.json === true ? this.#printJson(event) : this.#printText(event, now)));
  }

  /**
   * The next time at which a flapping resource will be considered stable, on the clock of `performance.now`.
   * The value is null if no resource is flapping.
   */
  get nextStableAt(): number | null {
    return this.#options.json === true ? null : this.#flapDamper.nextReuseTime();
  }

  /** Prints the current state of the resources that have stopped flapping. */
  printStabilized(at: string): boolean {
    const stabilized = this.#flapDamper.takeStabilized(performance.now());
    return stabilized.every((event) =>
      this.#printLine({ ...event, at }, formatDifference(event), "stopped flapping"),
    );
  }

  #printJson({ at, kind, zone, change, resources }: ChangeEvent): boolean {
    return resources.every((resource) =>
      print(formatJsonOutput("watch", { at, kind, zone, change, ...resource })),
    );
  }

  #printText(event: ChangeEvent, now: number): boolean {
    const stable: ExplainedChange[] = [];
    for (const resource of event.resources) {
      const singleEvent = { ...event, resources: [resource] };
      const key = [event.kind, event.zone, resource.name].join("\0");
      const state = this.#flapDamper.recordChange(key, singleEvent, now);
      if (state === "steady") stable.push(resource);
      const note = "flapping, further changes are suppressed";
      if (state === "started-flapping" && !this.#printLine(event, formatDifference(singleEvent), note))
        return false;
    }
    return formatEventLines({ ...event, resources: stable }, this.#options.verbose).every(({ text, why }) =>
      this.#printLine(event, getChangeStyle(event, this.#palette)(text), why),
    );
  }

  #printLine({ at, kind }: ChangeEvent, text: string, cause = ""): boolean {
    const time = new Date(at).toLocaleTimeString("en-GB");
    const message = cause === "" ? text : `${text}: ${toPrintable(cause)}`;
    // The text of a finding already has the names, and its identity must remain valid for `doctor mute`.
    const line = kind === "finding" ? message : this.#annotate(message);
    return print(`${this.#palette.dim(time)} ${this.#palette.wrap(line, time.length + 1)}\n`);
  }
}
