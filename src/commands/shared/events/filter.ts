import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import type { ChangeEvent, ExplainedChange } from "#core/analysis/events/index";
import { RESOURCE_KIND_NAMES } from "#core/analysis/events/index";
import type { Prefix } from "#core/net/prefix";
import { parsePrefix, prefixContains } from "#core/net/prefix";

/**
 * A filter that accepts a value if it matches `include` and does not match `exclude`. An empty `include` list
 * matches every value.
 */
interface IncludeExclude<T> {
  readonly include: readonly T[];
  readonly exclude: readonly T[];
}

export interface EventFilterOptions {
  readonly zone?: IncludeExclude<string>;
  readonly switch?: IncludeExclude<string>;
  readonly prefix?: IncludeExclude<Prefix>;
  readonly kind?: IncludeExclude<string>;
}

export function addEventFilterOptions(command: Command): Command {
  return command
    .option(
      "--zone <ZONES>",
      "Only these zones; repeatable, comma-separated; !ZONE excludes a zone",
      createFilterParser(String),
    )
    .option(
      "--switch <SWITCHES>",
      "Only these transit switches; !SWITCH excludes a switch",
      createFilterParser(String),
    )
    .option(
      "--prefix <PREFIXES>",
      "Only routes within these prefixes; !PREFIX excludes a prefix",
      createFilterParser(parsePrefixArgument),
    )
    .option(
      "--kind <KINDS>",
      `Only these kinds of change; !KIND excludes a kind; one of ${KINDS.join(", ")}`,
      createFilterParser(parseKindArgument),
    );
}

/** The resource kinds as spelled on the command line. */
const KINDS: readonly string[] = RESOURCE_KIND_NAMES.map((name) => name.replaceAll(" ", "-"));

function parseKindArgument(text: string): string {
  if (!KINDS.includes(text)) throw new InvalidArgumentError(`Expected one of ${KINDS.join(", ")}.`);
  return text.replaceAll("-", " ");
}

/** Parses an option value as an IP prefix. */
export function parsePrefixArgument(text: string): Prefix {
  const prefix = parsePrefix(text);
  if (prefix === null) throw new InvalidArgumentError(`${text} is not a valid prefix (e.g. 10.0.0.0/8).`);
  return prefix;
}

function createFilterParser<T>(
  parse: (text: string) => T,
): (text: string, before?: IncludeExclude<T>) => IncludeExclude<T> {
  return (text, before = { include: [], exclude: [] }) => {
    const words = text.split(",").filter((word) => word !== "");
    const [exclude, include] = [true, false].map((negated) =>
      words.filter((word) => word.startsWith("!") === negated).map((word) => parse(word.replace("!", ""))),
    );
    return {
      include: [...before.include, ...(include ?? [])],
      exclude: [...before.exclude, ...(exclude ?? [])],
    };
  };
}

/** Filters the resources of an event. Returns null if no resource matches the filters. */
export function filterEvent(
  event: ChangeEvent,
  { zone, kind, ...options }: EventFilterOptions,
): ChangeEvent | null {
  const { zone: name } = event;
  const isWanted =
    matchesFilter(kind, (value) => value === event.kind) && matchesFilter(zone, (value) => value === name);
  if (!isWanted) return null;
  const resources = event.resources.filter((resource) => matchesResource(resource, options));
  return resources.length === 0 ? null : { ...event, resources };
}

function matchesResource(
  resource: ExplainedChange,
  { switch: switches, prefix }: EventFilterOptions,
): boolean {
  const network = resource.prefix === undefined ? null : parsePrefix(resource.prefix);
  return (
    matchesFilter(switches, (value) => value === resource.transitSwitch) &&
    matchesFilter(prefix, (value) => network !== null && prefixContains(value, network))
  );
}

function matchesFilter<T>(
  { include, exclude }: IncludeExclude<T> = { include: [], exclude: [] },
  matches: (value: T) => boolean,
): boolean {
  return (include.length === 0 || include.some(matches)) && !exclude.some(matches);
}
