import { InvalidArgumentError } from "commander";
import type { GatewayPriority } from "#core/model/index";
import { AGGREGATE_OPTION, parseAggregates } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Problem } from "#core/util/problem";
import type { AttachmentContext, AttachmentOptions } from "../shared/admin/attachment.ts";

export interface AttachOptions extends AttachmentOptions {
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
  readonly switchPort?: string;
  readonly routes: boolean;
  readonly wait?: boolean;
}

// Parses comma-separated addresses in CIDR notation. For the keyword `auto`, returns an empty list instead of
// null, because Commander treats null as a missing value. For the same reason, other options parse the
// keyword `all` as an empty value.

export function parseAddresses(text: string): string[] {
  if (text === "auto") return [];
  const all = text.split(",");
  const invalid = all.find((address) => !address.includes("/") || parsePrefix(address) === null);
  if (invalid !== undefined)
    throw new InvalidArgumentError(
      `Expected addresses with a prefix length, e.g. 169.254.100.1/24; got ${invalid}.`,
    );
  return all;
}

export function parseMac(text: string): string {
  if (text === "auto") return "";
  if (!/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text))
    throw new InvalidArgumentError("Expected a MAC address, e.g. 0a:00:00:00:00:01.");
  return text;
}

export function parseRouteFilter(text: string): string {
  if (text === "all") return "";
  const { invalid, exists } = parsePrefixList(text);
  if (invalid.length > 0 || !exists)
    throw new InvalidArgumentError("Expected comma-separated CIDRs, e.g. 10.0.0.0/8,fd00::/8.");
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

/** Warns that `--aggregate none` changes only the port, so the aggregates on the router remain in effect. */
export function findRouterAggregateWarnings(
  zone: string,
  router: Pick<LogicalRouter, "name" | "options">,
  { aggregate }: Pick<AttachOptions, "aggregate">,
): Problem[] {
  const value = router.options.get(AGGREGATE_OPTION) ?? "";
  if (aggregate !== "" || value === "") return [];
  const command = ["ovn-nbctl", "remove", "Logical_Router", router.name, "options", AGGREGATE_OPTION];
  const text = `--aggregate none changes only the port, and router ${router.name} still has ${AGGREGATE_OPTION}=${value}`;
  return [
    { zone, text, hints: [{ text: `to remove the router's aggregates, run in ${zone}`, argv: command }] },
  ];
}

const HIGHEST_PRIORITY = 32767;

export function parseGateway(text: string, before: readonly GatewayPriority[] = []): GatewayPriority[] {
  if (text === "auto") return [...before];
  const [, chassis = "", number] = /^(.+?)(?::(\d+))?$/.exec(text) ?? [];
  // By default, earlier gateways get higher priorities.
  const priority = number === undefined ? Math.max(1, 20 - before.length) : Number(number);
  if (chassis === "" || priority > HIGHEST_PRIORITY)
    throw new InvalidArgumentError(
      `Expected CHASSIS or CHASSIS:PRIORITY, with a priority up to ${HIGHEST_PRIORITY}.`,
    );
  return [...before, { chassis, priority }];
}

/** Reports that --gateway would replace the HA chassis group of an existing port. A platform may own the group. */
export function findChassisGroupErrors(
  { zone, nb }: AttachmentContext,
  port: LogicalRouterPort | undefined,
  { gateway: [first] = [] }: AttachOptions,
): Problem[] {
  const group = nb.table("HA_Chassis_Group").get(port?.ha_chassis_group ?? "");
  if (port === undefined || group === undefined || first === undefined) return [];
  const command = [
    "ovn-nbctl",
    "ha-chassis-group-add-chassis",
    group.name,
    first.chassis,
    String(first.priority),
  ];
  const text = `--gateway would remove HA chassis group ${group.name} from port ${port.name}`;
  return [{ zone, text, hints: [{ text: "change the group instead", argv: command }] }];
}
