// Reserves, lists and releases the addresses of a transit switch.

import { randomUUID } from "node:crypto";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import { clearHostBits, compareAddresses, formatPrefix, parsePrefix } from "#core/net/prefix";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { is, requireArguments } from "#core/util/arguments";
import { buildCreationHint } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import type { DeploymentRows } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeResult, ChangeSession, IcTableSelection } from "../pipeline/index.ts";
import { applyChange, CHANGE_OPTIONS, SESSION } from "../pipeline/index.ts";
import type { AddressAllocation } from "./address-pool.ts";
import { AddressPool, deriveMac } from "./address-pool.ts";

/** The rows of the IC databases. */
export type IcRows = Pick<DeploymentRows, "icNb" | "icSb">;

/**
 * Returns a transit switch and its address pool.
 *
 * @param unregistered further addresses on the switch, which the IC databases do not show
 * @throws PreconditionError if the switch does not exist
 */
export function requireAddressPool(
  { icNb, icSb }: IcRows,
  name: string,
  unregistered: readonly string[] = [],
): { readonly ts: TransitSwitch; readonly pool: AddressPool } {
  const ts = icNb.table("Transit_Switch").index(["name"]).get(name);
  if (ts === undefined) {
    if (icNb.table("Transit_Router").index(["name"]).count(name) > 0)
      throw new PreconditionError(`${name} is a transit router, not a transit switch`, {
        code: "unknown-transit-switch",
      });
    const known = [...icNb.table("Transit_Switch"), ...icNb.table("Transit_Router")].map((row) => row.name);
    const hint = buildCreationHint(name, known, { zone: null, argv: ["ovn-ic-nbctl", "ts-add", name] });
    throw new PreconditionError(`unknown transit switch "${name}"`, {
      code: "unknown-transit-switch",
      hints: [hint],
    });
  }
  const registered = icSb.table("Port_Binding").index(["transit_switch"]).find(name);
  // A port that IC-NB declares is not in IC-SB until a controller has run.
  const declared = ts.ports
    .flatMap((uuid) => icNb.table("Transit_Switch_Port").get(uuid) ?? [])
    .filter((port) => !registered.some(({ logical_port }) => logical_port === port.name))
    .map((port) => ({ logical_port: port.name, address: port.addresses.join(" ") }));
  const others = unregistered.map((address) => ({ logical_port: "", address }));
  return { ts, pool: new AddressPool(ts, [...registered, ...declared, ...others]) };
}

/** The tables for reservations and for `ZONE/SWITCH`. Reservations do not affect forwarding in any zone. */
export const IPAM_TABLES: IcTableSelection = {
  icNb: { Transit_Switch: true, Transit_Switch_Port: true },
  icSb: { Availability_Zone: true, Port_Binding: true },
};

/** A request for addresses on a transit switch. */
export interface ReservationSpec {
  readonly transitSwitch: string;
  /** The same owner always gets the same addresses. Default: a new, unique name. */
  readonly owner?: string | undefined;
}

const RESERVATION_SPEC = is.object<ReservationSpec>({ transitSwitch: is.name, owner: is.string });

/** The outcome of `reserveAddresses`. */
export interface ReservationResult extends ChangeResult {
  /** One address in each subnet of the transit switch, in CIDR notation. */
  readonly addresses: readonly string[];
  /** A MAC address that is derived from the first address. */
  readonly mac: string;
}

/**
 * Reserves the next free address in each subnet of a transit switch, like `ovn-icctl ipam next`.
 *
 * @throws ProblemError if the switch is unknown, has no subnet or has no free address
 * @example const { addresses, mac } = await reserveAddresses(session, { transitSwitch: "ts1", owner: "vpc7" });
 */
export async function reserveAddresses(
  session: ChangeSession,
  spec: ReservationSpec,
  options: ChangeOptions = {},
): Promise<ReservationResult> {
  requireArguments(arguments, {
    session: SESSION,
    spec: is.required(RESERVATION_SPEC),
    options: CHANGE_OPTIONS,
  });
  const { transitSwitch, owner = createUniqueOwner() } = spec;
  let addresses: string[] = [];
  const fill: DatabaseEdit<"icNb">["fill"] = (transaction) => {
    const { ts, pool } = requireAddressPool(session, transitSwitch);
    transaction.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    const known = pool.reservedBy(owner);
    addresses = known.length > 0 ? known : requireNextAddresses(transitSwitch, pool);
    for (const address of addresses)
      transaction.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
  };
  const result = await applyChange(
    session,
    () => ({ edits: [{ database: "icNb", zone: null, fill }] }),
    options,
  );
  return { ...result, addresses, mac: deriveMac(addresses[0] ?? "") };
}

/** Returns a name that keeps concurrent callers from receiving the same reservation. */
function createUniqueOwner(): string {
  return `${new Date().toISOString()} ${randomUUID().slice(0, 8)}`;
}

/** @throws PreconditionError */
function requireNextAddresses(name: string, pool: AddressPool): string[] {
  if (pool.networks.length === 0)
    throw new PreconditionError(`${toPrintable(name)} has no subnet`, {
      code: "failed-precondition",
      hints: [
        { argv: ["ovn-ic-nbctl", "set", "Transit_Switch", name, "other_config:subnet=169.254.100.0/24"] },
      ],
    });
  const next = pool.nextFreeAddresses();
  const full = pool.networks.filter((_, i) => next[i] === null);
  if (full.length > 0)
    throw new PreconditionError(
      `${full.map((network) => formatPrefix(clearHostBits(network))).join(", ")} has no free address`,
      { code: "resource-exhausted" },
    );
  return next.flatMap((address) => address ?? []);
}

/**
 * Lists the subnets of a transit switch and the addresses in use, in address order, like `ovn-icctl ipam list`.
 *
 * @throws ProblemError if the switch is unknown
 * @example for (const { address, owner } of listAllocations(session, "ts1").allocations) console.log(address, owner);
 */
export function listAllocations(
  session: ChangeSession,
  transitSwitch: string,
): { readonly networks: readonly string[]; readonly allocations: readonly AddressAllocation[] } {
  requireArguments(arguments, { session: SESSION, transitSwitch: is.name });
  const { pool } = requireAddressPool(session, transitSwitch);
  const allocations = [...pool.allocations].sort((a, b) => {
    const [left, right] = [parsePrefix(a.address), parsePrefix(b.address)];
    // Sort invalid addresses last. They can result from manual edits of the database.
    return left && right ? compareAddresses(left, right) : Number(left === null) - Number(right === null);
  });
  return { networks: pool.networks.map(formatPrefix), allocations };
}

/**
 * Releases one reserved address, or all addresses of an owner, like `ovn-icctl ipam free`.
 *
 * @throws ProblemError if the switch is unknown, or if the allocation belongs to Incus
 * @example await releaseAddresses(session, { transitSwitch: "ts1", addressOrOwner: "vpc7" });
 */
export async function releaseAddresses(
  session: ChangeSession,
  spec: { readonly transitSwitch: string; readonly addressOrOwner: string },
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  const rule = is.object<typeof spec>({ transitSwitch: is.name, addressOrOwner: is.name });
  requireArguments(arguments, { session: SESSION, spec: is.required(rule), options: CHANGE_OPTIONS });
  const { transitSwitch, addressOrOwner } = spec;
  const fill: DatabaseEdit<"icNb">["fill"] = (transaction) => {
    const { ts, pool } = requireAddressPool(session, transitSwitch);
    const matches = pool.allocations.filter(
      ({ address, owner, reserved }) =>
        reserved &&
        (owner === addressOrOwner || address === addressOrOwner || address.startsWith(`${addressOrOwner}/`)),
    );
    if (matches.length > 0 && matches.every(({ managedBy }) => managedBy === "incus"))
      throw new PreconditionError(
        `cannot release ${toPrintable(addressOrOwner)}: the allocation belongs to Incus`,
        { code: "failed-precondition", hints: ["delete the network peer in Incus"] },
      );
    for (const { address } of matches)
      transaction.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
  };
  return applyChange(session, () => ({ edits: [{ database: "icNb", zone: null, fill }] }), options);
}
