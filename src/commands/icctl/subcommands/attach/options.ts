import { InvalidArgumentError } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { MAX_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { GatewayPriority } from "#core/model/index";
import { parseAggregates } from "#core/model/index";
import { parsePrefixList } from "#core/net/prefix-list";
import { isMacAddress, isPortAddress } from "#operations/attach/attach-router";
import type { AttachRouterSpec } from "#operations/attach/router-spec";

export interface AttachOptions extends WriteOptions {
  /**
   * The router port's addresses. If the list is empty, an existing port keeps its addresses and a new port
   * gets the next free addresses.
   */
  readonly address?: readonly string[];
  /**
   * The router port's MAC address. If the string is empty, an existing port keeps its MAC and a new port gets
   * a MAC derived from its IP address.
   */
  readonly mac?: string;
  readonly gateway?: readonly GatewayPriority[];
  /** The route filters, aggregates and learned tags. An empty list stands for the keyword that removes the setting. */
  readonly advertise?: readonly string[];
  readonly learn?: readonly string[];
  readonly aggregate?: readonly string[];
  readonly learnTags?: readonly string[];
  readonly tag?: string;
  readonly routerPort?: string;
  readonly switchPort?: string;
  readonly routes: boolean;
  readonly wait?: boolean;
}

export function toAttachSettings(
  options: AttachOptions,
): Omit<AttachRouterSpec, "zone" | "router" | "transit"> {
  const {
    address,
    mac,
    gateway,
    advertise,
    learn,
    aggregate,
    tag,
    learnTags,
    routerPort,
    switchPort,
    routes,
    wait,
  } = options;
  const toSetting = (list: readonly string[]) => (list.length === 0 ? null : list);
  return {
    routerPort,
    switchPort,
    addresses: address,
    mac: mac === "" ? undefined : mac,
    gateways: gateway,
    ...(advertise && { advertise: toSetting(advertise) }),
    ...(learn && { learn: toSetting(learn) }),
    ...(aggregate && { aggregate: toSetting(aggregate) }),
    ...(tag !== undefined && { tag: tag === "none" ? null : tag }),
    ...(learnTags && { learnTags: toSetting(learnTags) }),
    routes,
    awaitsRoutes: wait,
  };
}

/**
 * Creates the parser of a repeatable, comma-separated option. `keyword` gives an empty list instead of null, because
 * Commander treats null as a missing value.
 *
 * @param findError returns why an entry is invalid
 */
function createListParser(keyword: string, findError: (entry: string) => string | undefined) {
  return (text: string, previous?: readonly string[]): string[] => {
    if (text === keyword && !previous?.length) return [];
    const entries = text.split(",");
    if (entries.includes(keyword) || previous?.length === 0)
      throw new InvalidArgumentError(`"${keyword}" cannot be combined with other values.`);
    for (const entry of entries) {
      const error = entry.trim() === "" ? "The list has an empty entry." : findError(entry);
      if (error !== undefined) throw new InvalidArgumentError(error);
    }
    return [...new Set([...(previous ?? []), ...entries])];
  };
}

export const parseAddresses = createListParser("auto", (address) =>
  isPortAddress(address)
    ? undefined
    : `Expected addresses with a prefix length, e.g. 169.254.100.1/24; got ${address}.`,
);

export function parseMac(text: string): string {
  if (text === "auto") return "";
  if (!isMacAddress(text)) throw new InvalidArgumentError("Expected a MAC address, e.g. 0a:00:00:00:00:01.");
  return text;
}

export const parseRouteFilter = createListParser("all", (prefix) =>
  parsePrefixList(prefix).invalid.length > 0
    ? "Expected comma-separated CIDRs, e.g. 10.0.0.0/8,fd00::/8."
    : undefined,
);

export const parseTagList = createListParser("all", (tag) =>
  /^(allow|block):/.test(tag) || tag !== tag.trim()
    ? "Expected comma-separated tags, e.g. red,services, or all."
    : undefined,
);

export const parseAggregateList = createListParser("none", (aggregate) => {
  const [invalid] = parseAggregates(aggregate).invalid;
  return invalid && `${invalid.entry}: ${invalid.problem}`;
});

export function parseGateway(text: string, before: readonly GatewayPriority[] = []): GatewayPriority[] {
  if (text === "auto") return [...before];
  const [, chassis = "", number] = /^(.+?)(?::(\d+))?$/.exec(text) ?? [];
  // By default, earlier gateways get higher priorities.
  const priority = number === undefined ? Math.max(1, 20 - before.length) : Number(number);
  if (chassis === "" || priority > MAX_GATEWAY_PRIORITY)
    throw new InvalidArgumentError(
      `Expected CHASSIS or CHASSIS:PRIORITY, with a priority up to ${MAX_GATEWAY_PRIORITY}.`,
    );
  return [...before, { chassis, priority }];
}
