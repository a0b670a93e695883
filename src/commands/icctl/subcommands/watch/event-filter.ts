import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import type { ChangeEvent, ExplainedChange } from "#analysis/events/index";
import { RESOURCE_KIND_NAMES } from "#analysis/events/index";
import { parsePrefixArgument } from "#commands/icctl/format/prefix-argument";
import { collectNames } from "#commands/shared/names";
import type { Prefix } from "#core/net/prefix";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DomainMembers } from "./domain-members.ts";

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
  readonly router?: IncludeExclude<string>;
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
      "Only these transit switches, transit routers or tenants; !SWITCH excludes one",
      createFilterParser(String),
    )
    .option(
      "--router <[ZONE/]ROUTERS>",
      "Only the tenants of these logical routers; !ROUTER excludes a tenant",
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

function createFilterParser<T>(
  parse: (text: string) => T,
): (text: string, before?: IncludeExclude<T>) => IncludeExclude<T> {
  return (text, before = { include: [], exclude: [] }) => {
    const words = collectNames(text);
    const [exclude, include] = [true, false].map((negated) =>
      words.filter((word) => word.startsWith("!") === negated).map((word) => parse(word.replace("!", ""))),
    );
    return {
      include: [...before.include, ...(include ?? [])],
      exclude: [...before.exclude, ...(exclude ?? [])],
    };
  };
}

/** Selects the events and resources that match the filter options. */
export class EventFilter {
  readonly #options: EventFilterOptions;
  readonly #included: DomainMembers;
  readonly #excluded: DomainMembers;

  constructor(options: EventFilterOptions) {
    this.#options = options;
    this.#included = new DomainMembers(options.switch?.include, options.router?.include);
    this.#excluded = new DomainMembers(options.switch?.exclude, options.router?.exclude);
  }

  /** Resolves the selected routing domains in another state. */
  updateDomains(deployment: DeploymentState): void {
    for (const members of [this.#included, this.#excluded]) members.update(deployment);
  }

  /** Describes each object that `--switch` or `--router` selects but that `deployment` lacks. */
  listMissingObjects(deployment: DeploymentState): string[] {
    const { switch: switches, router: routers } = this.#options;
    return [
      ...(switches?.include ?? [])
        .filter((name) => !new DomainMembers([name]).existsIn(deployment))
        .map((name) => `transit switch or transit router "${name}"`),
      ...(routers?.include ?? [])
        .filter((name) => !new DomainMembers([], [name]).existsIn(deployment))
        .map((name) => `router "${name}"`),
    ];
  }

  includesKind(kind: ChangeEvent["kind"]): boolean {
    return matchesFilter(this.#options.kind, (value) => value === kind);
  }

  /** Filters the resources of an event. Returns null if no resource matches the filters. */
  apply(event: ChangeEvent): ChangeEvent | null {
    const isWanted =
      this.includesKind(event.kind) && matchesFilter(this.#options.zone, (value) => value === event.zone);
    const resources = isWanted ? event.resources.filter((resource) => this.#matches(event, resource)) : [];
    return resources.length === 0 ? null : { ...event, resources };
  }

  #matches(event: ChangeEvent, resource: ExplainedChange): boolean {
    const { name, prefix, tenants } = resource;
    const network = prefix === undefined ? null : parsePrefix(prefix);
    const owners = tenants?.map(({ transit, tenant }) => ({
      name,
      transitSwitch: transit,
      ...(tenant !== undefined && { tenant }),
    })) ?? [resource];
    return (
      // A finding without a tenant, such as a stopped controller, concerns every routing domain.
      (owners.length === 0 || owners.some((owner) => this.#isInSelectedDomain(event, owner))) &&
      matchesFilter(this.#options.prefix, (value) => network !== null && prefixContains(value, network))
    );
  }

  #isInSelectedDomain(
    { kind, zone }: ChangeEvent,
    { name, router, transitSwitch, tenant }: ExplainedChange,
  ): boolean {
    const transit = kind === "transit router" ? name : transitSwitch;
    const isIn = (members: DomainMembers) =>
      (transit !== undefined && members.hasTransit(transit, tenant)) ||
      (router !== undefined && tenant === undefined && members.hasRouter(zone ?? "", router));
    // A change without a tenant can concern every tenant of its transit switch, so it matches if any of them is
    // selected. Examples are a change of the switch itself, and of a port whose tenant is unknown.
    const isShared = transit !== undefined && tenant === undefined && this.#included.hasTenantOn(transit);
    return (this.#included.isEmpty || isShared || isIn(this.#included)) && !isIn(this.#excluded);
  }
}

function matchesFilter<T>(
  { include, exclude }: IncludeExclude<T> = { include: [], exclude: [] },
  matches: (value: T) => boolean,
): boolean {
  return (include.length === 0 || include.some(matches)) && !exclude.some(matches);
}
