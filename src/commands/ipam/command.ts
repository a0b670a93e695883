import { randomUUID } from "node:crypto";
import { Command } from "commander";
import type { DatabaseEdit } from "#core/model/database-edit";
import { PreconditionError } from "#core/model/database-edit";
import { formatReservationKey } from "#core/model/index";
import { clearHostBits, compareAddresses, formatPrefix, parsePrefix } from "#core/net/prefix";
import type { AddressPool } from "#core/operations/ipam/address-pool";
import { deriveMac } from "#core/operations/ipam/address-pool";
import type { ChangeSession } from "#core/operations/pipeline/index";
import { toPrintable } from "#core/util/printable";
import { requireAddressPool } from "../shared/admin/address-pool.ts";
import type { WriteOptions } from "../shared/change/options.ts";
import { addQueryOptions, addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";
import { formatTextTable } from "../shared/format/table.ts";
import { EXIT_STATUS, print, printJson, runSubcommand } from "../shared/output.ts";

interface IpamOptions extends WriteOptions {
  readonly owner?: string;
}

export function ipamCommand(): Command {
  const next = new Command("next")
    .description("Reserve the next free address in each subnet and print it with a MAC")
    .argument("<TS>", "Transit switch")
    .option("--owner <OWNER>", "Owner of the reservation; the same owner always gets the same addresses")
    .option("--dry-run", "Print the addresses without reserving them, and exit 2");
  const list = new Command("list")
    .description("List the addresses in use and their owners")
    .argument("<TS>", "Transit switch");
  const free = new Command("free")
    .description("Release a reservation")
    .argument("<TS>", "Transit switch")
    .argument("<ADDRESS|OWNER>", "Reserved address, or its owner");
  return new Command("ipam")
    .addCommand(
      addQueryOptions(next).action((name: string, options: IpamOptions) =>
        runSubcommand("ipam next", () => reserveAddresses(name, options)),
      ),
    )
    .addCommand(
      addQueryOptions(list).action((name: string, options: IpamOptions) =>
        runSubcommand("ipam list", () => listAllocations(name, options)),
      ),
    )
    .addCommand(
      addWriteOptions(free).action((name: string, what: string, options: IpamOptions) =>
        runSubcommand("ipam free", () => releaseReservation(name, what, options)),
      ),
    );
}

/** Reservations do not affect forwarding, so there is no need to read the zone databases. */
function withIcDatabases(
  options: IpamOptions,
  work: (ic: ChangeSession) => Promise<number>,
): Promise<number> {
  return withChangeSession(options, work, { icNb: { Transit_Switch: true }, icSb: { Port_Binding: true } });
}

function reserveAddresses(name: string, options: IpamOptions): Promise<number> {
  return withIcDatabases(options, async (ic) => {
    let addresses: string[] = [];
    // Generate a unique default owner name, so that concurrent invocations do not receive the same
    // reservation.
    const owner = options.owner ?? `${new Date().toISOString()} ${randomUUID().slice(0, 8)}`;
    const fill: DatabaseEdit<"icNb">["fill"] = (transaction) => {
      const { ts, pool } = requireAddressPool(ic, name);
      transaction.verify("Transit_Switch", ts._uuid, ["external_ids"]);
      const known = pool.reservedBy(owner);
      addresses = known.length > 0 ? known : requireNextAddresses(name, pool);
      for (const address of addresses)
        transaction.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
    };
    const isDryRun = options.dryRun === true;
    const edit: DatabaseEdit<"icNb"> = { database: "icNb", zone: null, fill };
    await runChange("ipam next", ic, () => ({ edits: [edit] }), { ...options, yes: true, omit: "all" });
    const mac = deriveMac(addresses[0] ?? "");
    if (options.json === true) printJson("ipam next", { transitSwitch: name, addresses, mac });
    else print(`${[mac, ...addresses].join(" ")}\n`);
    return isDryRun ? EXIT_STATUS.findings : EXIT_STATUS.ok;
  });
}

/** @throws PreconditionError */
function requireNextAddresses(name: string, pool: AddressPool): string[] {
  if (pool.networks.length === 0)
    throw new PreconditionError(`${toPrintable(name)} has no subnet`, {
      hints: [`ovn-ic-nbctl set Transit_Switch ${toPrintable(name)} other_config:subnet=169.254.100.0/24`],
    });
  const next = pool.nextFreeAddresses();
  const full = pool.networks.filter((_, i) => next[i] === null);
  if (full.length > 0)
    throw new PreconditionError(
      `${full.map((network) => formatPrefix(clearHostBits(network))).join(", ")} has no free address`,
    );
  return next.flatMap((address) => address ?? []);
}

function listAllocations(name: string, options: IpamOptions): Promise<number> {
  return withIcDatabases(options, async (ic) => {
    const { pool } = requireAddressPool(ic, name);
    const networks = pool.networks.map(formatPrefix);
    const allocations = [...pool.allocations].sort((a, b) => {
      const [left, right] = [parsePrefix(a.address), parsePrefix(b.address)];
      // Sort invalid addresses last. They can result from manual edits of the database.
      return left && right ? compareAddresses(left, right) : Number(left === null) - Number(right === null);
    });
    if (options.json === true) printJson("ipam list", { transitSwitch: name, networks, allocations });
    else {
      const rows = allocations.map(({ address, owner, reserved, managedBy }) => [
        address,
        managedBy ?? (reserved ? "reserved" : "port"),
        owner,
      ]);
      print(`${toPrintable(name)}: ${networks.join(", ") || "no network"}\n`);
      if (rows.length > 0) print(`\n${formatTextTable(["ADDRESS", "TYPE", "OWNER"], rows)}`);
    }
    return EXIT_STATUS.ok;
  });
}

function releaseReservation(name: string, what: string, options: IpamOptions): Promise<number> {
  return withIcDatabases(options, (ic) => {
    const fill: DatabaseEdit<"icNb">["fill"] = (transaction) => {
      const { ts, pool } = requireAddressPool(ic, name);
      const matches = pool.allocations.filter(
        ({ address, owner, reserved }) =>
          reserved && (owner === what || address === what || address.startsWith(`${what}/`)),
      );
      if (matches.length > 0 && matches.every(({ managedBy }) => managedBy === "incus"))
        throw new PreconditionError(`cannot release ${toPrintable(what)}: the allocation belongs to Incus`, {
          hints: ["delete the network peer in Incus"],
        });
      for (const { address } of matches)
        transaction.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
    };
    const edit: DatabaseEdit<"icNb"> = { database: "icNb", zone: null, fill };
    return runChange("ipam free", ic, () => ({ edits: [edit] }), options);
  });
}
