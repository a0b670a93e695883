import { InvalidArgumentError } from "commander";
import { MAX_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { GatewayPriority } from "#core/model/index";
import { parseAggregates } from "#core/model/index";
import { parsePrefixList } from "#core/net/prefix-list";
import { isMacAddress, isPortAddress } from "#operations/attach/attach-router";
import type { AttachRouterSpec } from "#operations/attach/router-spec";
import type { WriteOptions } from "../shared/change/options.ts";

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
  /** Route filters. An empty string removes the filter. */
  readonly advertise?: string;
  readonly learn?: string;
  /** The port's aggregates. An empty string removes them. */
  readonly aggregate?: string;
  readonly tag?: string;
  /** The comma-separated tags to learn. An empty string removes the rule. */
  readonly learnTags?: string;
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
  const split = (text: string | undefined) => (text === "" ? [] : text?.split(","));
  return {
    routerPort,
    switchPort,
    addresses: address,
    mac: mac === "" ? undefined : mac,
    gateways: gateway,
    advertise: split(advertise),
    learn: split(learn),
    aggregate: split(aggregate),
    tag: tag === "none" ? null : tag,
    learnTags: split(learnTags),
    routes,
    awaitsRoutes: wait,
  };
}

// Parses comma-separated addresses in CIDR notation. For the keyword `auto`, returns an empty list instead of
// null, because Commander treats null as a missing value. For the same reason, other options parse the
// keyword `all` as an empty value.

export function parseAddresses(text: string): string[] {
  if (text === "auto") return [];
  const all = text.split(",");
  const invalid = all.find((address) => !isPortAddress(address));
  if (invalid !== undefined)
    throw new InvalidArgumentError(
      `Expected addresses with a prefix length, e.g. 169.254.100.1/24; got ${invalid}.`,
    );
  return all;
}

export function parseMac(text: string): string {
  if (text === "auto") return "";
  if (!isMacAddress(text)) throw new InvalidArgumentError("Expected a MAC address, e.g. 0a:00:00:00:00:01.");
  return text;
}

export function parseRouteFilter(text: string): string {
  if (text === "all") return "";
  const { invalid, exists } = parsePrefixList(text);
  if (invalid.length > 0 || !exists)
    throw new InvalidArgumentError("Expected comma-separated CIDRs, e.g. 10.0.0.0/8,fd00::/8.");
  return text;
}

/** Validates the value of --learn-tags. Returns an empty string for the keyword `all`. */
export function parseTagList(text: string): string {
  if (text === "all") return "";
  if (/^(allow|block):/.test(text) || text.split(",").some((tag) => tag === "" || tag !== tag.trim()))
    throw new InvalidArgumentError("Expected comma-separated tags, e.g. red,services, or all.");
  return text;
}

/** Validates the value of --aggregate. Returns an empty string for the keyword `none`. */
export function parseAggregateList(text: string): string {
  if (text === "none") return "";
  const {
    prefixes,
    invalid: [first],
  } = parseAggregates(text);
  if (first !== undefined) throw new InvalidArgumentError(`${first.entry}: ${first.problem}`);
  if (prefixes.length === 0) throw new InvalidArgumentError("Expected comma-separated CIDRs, or none.");
  return text;
}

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
