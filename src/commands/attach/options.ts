// The options of `ovn-ic attach`, their parsers and their defaults.

import { InvalidArgumentError } from "commander";
import type { GatewayPriority } from "#core/admin/index";
import { isTrue } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import type { AttachmentContext, AttachmentOptions } from "../shared/admin/attachment.ts";

export interface AttachOptions extends AttachmentOptions {
  /** Empty: the next free ones, or those that it has. */
  readonly address?: readonly string[];
  /** Empty: the one that it has, or one that follows from the address. */
  readonly mac?: string;
  readonly gateway?: readonly GatewayPriority[];
  /** Filters; empty: none. */
  readonly advertise?: string;
  readonly learn?: string;
  readonly tag?: string;
  readonly switchPort?: string;
  readonly routes: boolean;
  readonly wait?: boolean;
}

// Commander treats a parser result of null as no value, so `auto` and `all` parse to an empty value.

export function parseAddresses(text: string): string[] {
  if (text === "auto") return [];
  const all = text.split(",");
  const invalid = all.find((address) => !address.includes("/") || parsePrefix(address) === null);
  if (invalid !== undefined)
    throw new InvalidArgumentError(`${invalid} is no address with a length, as 169.254.100.1/24 is.`);
  return all;
}

export function parseMac(text: string): string {
  if (text === "auto") return "";
  if (!/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text))
    throw new InvalidArgumentError("it is no Ethernet address, as 0a:00:00:00:00:01 is.");
  return text;
}

export function parseRouteFilter(text: string): string {
  if (text === "all") return "";
  const { invalid, exists } = parsePrefixList(text);
  if (invalid.length > 0 || !exists)
    throw new InvalidArgumentError("it is no list of prefixes, as 10.0.0.0/8,fd00::/8 is.");
  return text;
}

const HIGHEST_PRIORITY = 32767;

export function parseGateway(text: string, before: readonly GatewayPriority[] = []): GatewayPriority[] {
  if (text === "auto") return [...before];
  const [, chassis = "", number] = /^(.+?)(?::(\d+))?$/.exec(text) ?? [];
  // By default, earlier gateways get higher priorities.
  const priority = number === undefined ? Math.max(1, 20 - before.length) : Number(number);
  if (chassis === "" || priority > HIGHEST_PRIORITY)
    throw new InvalidArgumentError(`it is CHASSIS or CHASSIS:PRIORITY, up to ${HIGHEST_PRIORITY}.`);
  return [...before, { chassis, priority }];
}

/** The zone's interconnection gateways: first those that are the first choice of the fewest ports. */
export function suggestGateways({ nb, sb }: AttachmentContext): GatewayPriority[] {
  const load = new Map<string, number>();
  for (const { gateway_chassis } of nb.table("Logical_Router_Port")) {
    const all = gateway_chassis.flatMap((uuid) => nb.table("Gateway_Chassis").get(uuid) ?? []);
    const [best] = all.sort((a, b) => b.priority - a.priority);
    if (best !== undefined) load.set(best.chassis_name, (load.get(best.chassis_name) ?? 0) + 1);
  }
  return [...(sb?.table("Chassis") ?? [])]
    .filter(
      ({ other_config }) =>
        isTrue(other_config.get("is-interconn")) && !isTrue(other_config.get("is-remote")),
    )
    .map(({ name }) => name)
    .sort((a, b) => (load.get(a) ?? 0) - (load.get(b) ?? 0) || (a < b ? -1 : 1))
    .map((chassis, i) => ({ chassis, priority: Math.max(1, 20 - i) }));
}
