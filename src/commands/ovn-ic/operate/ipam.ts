// `ovn-ic ipam`: which addresses of a transit switch are taken, and which is the next.

import { randomUUID } from "node:crypto";
import { Command } from "commander";
import { reservationKey } from "../../../core/model/index.ts";
import { compareAddresses, formatPrefix, networkOf, parsePrefix } from "../../../core/net/prefix.ts";
import type { AddressPool, Edit } from "../../../core/operate/index.ts";
import { macFor, Refusal, write } from "../../../core/operate/index.ts";
import { printable } from "../../../core/printable.ts";
import { withClients } from "../insight/clients.ts";
import { columns, EXIT, print, printJson, run } from "../insight/output.ts";
import type { PlaceOptions } from "../insight/places.ts";
import { addPlaceOptions } from "../insight/places.ts";
import { timeoutMs } from "../seconds.ts";
import type { CarryOutOptions } from "./carry-out.ts";
import { carryOut, refusable, stepOf } from "./carry-out.ts";
import { openRows } from "./databases.ts";
import { addAskingOptions, addWritingOptions } from "./options.ts";
import type { GlobalRows } from "./pool.ts";
import { findPool } from "./pool.ts";

interface Options extends PlaceOptions, CarryOutOptions {
  readonly for?: string;
}

export function ipamCommand(): Command {
  const common = (command: Command) => addPlaceOptions(addAskingOptions(command));
  const next = new Command("next")
    .description("reserve the next free address of each network, and print them with an Ethernet address")
    .argument("<TS>", "the transit switch")
    .option("--for <OWNER>", "who gets it: the same owner gets the same again")
    .option("--dry-run", "print what it would be, reserve nothing, and end with status 2");
  const list = new Command("list").description("which addresses are taken, and by whom").argument("<TS>");
  const free = new Command("free")
    .description("take a reservation back")
    .argument("<TS>")
    .argument("<ADDRESS|OWNER>");
  return new Command("ipam")
    .description("the addresses of transit switches: which are taken, and the next free one")
    .addCommand(
      common(next).action((name: string, options: Options) => run("ipam next", () => reserve(name, options))),
    )
    .addCommand(
      common(list).action((name: string, options: Options) =>
        run("ipam list", () => listTaken(name, options)),
      ),
    )
    .addCommand(
      addPlaceOptions(addWritingOptions(free)).action((name: string, what: string, options: Options) =>
        run("ipam free", () => release(name, what, options)),
      ),
    );
}

async function withGlobal(options: Options, work: (global: GlobalRows) => Promise<number>): Promise<number> {
  return withClients(options, async (clients, places) => {
    const [icNb, icSb] = await Promise.all([
      openRows(clients, "icNb", places.icNb, { Transit_Switch: true }, options.timeout),
      openRows(clients, "icSb", places.icSb, { Port_Binding: true }, options.timeout),
    ]);
    return await refusable(() => work({ icNb, icSb }));
  });
}

function reserve(name: string, options: Options): Promise<number> {
  return withGlobal(options, async (global) => {
    let addresses: string[] = [];
    // Whoever gives no name is nobody else, even if both ask at the same time.
    const owner = options.for ?? `${new Date().toISOString()} ${randomUUID().slice(0, 8)}`;
    const fill: Edit<"icNb">["fill"] = (transaction) => {
      const { ts, pool } = findPool(global, name);
      transaction.verify("Transit_Switch", ts._uuid, ["external_ids"]);
      const known = pool.reservedBy(owner);
      addresses = known.length > 0 ? known : nextOf(name, pool);
      for (const address of addresses)
        transaction.setKey("Transit_Switch", ts._uuid, "external_ids", reservationKey(address), owner);
    };
    const isTried = options.dryRun === true;
    if (isTried) fill(global.icNb.replica.transaction());
    else await write({ database: "icNb", zone: null, fill }, global.icNb.replica, timeoutMs(options.timeout));
    const mac = macFor(addresses[0] ?? "");
    if (options.json === true) printJson("ipam next", { transitSwitch: name, addresses, mac });
    else print(`${[mac, ...addresses].join(" ")}\n`);
    return isTried ? EXIT.found : EXIT.fine;
  });
}

/** @throws Refusal */
function nextOf(name: string, pool: AddressPool): string[] {
  if (pool.networks.length === 0)
    throw new Refusal(
      `${printable(name)} has no network yet: ovn-ic-nbctl set Transit_Switch ${printable(name)} other_config:subnet=169.254.100.0/24`,
    );
  const next = pool.next();
  const full = pool.networks.filter((_, i) => next[i] === null);
  if (full.length > 0)
    throw new Refusal(
      `${full.map((network) => formatPrefix(networkOf(network))).join(", ")} has no free address`,
    );
  return next.flatMap((address) => address ?? []);
}

function listTaken(name: string, options: Options): Promise<number> {
  return withGlobal(options, async (global) => {
    const { pool } = findPool(global, name);
    const networks = pool.networks.map(formatPrefix);
    const taken = [...pool.taken].sort((a, b) => {
      const [one, other] = [parsePrefix(a.address), parsePrefix(b.address)];
      // What is no address was written by hand.
      return one && other ? compareAddresses(one, other) : Number(one === null) - Number(other === null);
    });
    if (options.json === true) printJson("ipam list", { transitSwitch: name, networks, taken });
    else {
      const rows = taken.map(({ address, by, reserved }) => [address, reserved ? "reserved" : "port", by]);
      print(`${printable(name)}: ${networks.join(", ") || "no network"}\n`);
      if (rows.length > 0) print(`\n${columns(["ADDRESS", "", "BY"], rows, process.stdout)}`);
    }
    return EXIT.fine;
  });
}

function release(name: string, what: string, options: Options): Promise<number> {
  return withGlobal(options, (global) => {
    const fill: Edit<"icNb">["fill"] = (transaction) => {
      const { ts, pool } = findPool(global, name);
      for (const { address, by, reserved } of pool.taken)
        if (reserved && (by === what || address === what || address.startsWith(`${what}/`)))
          transaction.removeKey("Transit_Switch", ts._uuid, "external_ids", reservationKey(address));
    };
    return carryOut(
      "ipam free",
      () => [stepOf({ database: "icNb", zone: null, fill }, global.icNb)],
      options,
    );
  });
}
