// `ovn-ic trace`: whether packets get from one place to another, and the answers back.

import { Command, InvalidArgumentError } from "commander";
import type { World } from "../../../core/insight/index.ts";
import { unreadOf } from "../../../core/insight/index.ts";
import type { End, Service, Trace } from "../../../core/insight/trace/index.ts";
import { findEnds, TRACE_NEEDS, traceBetween } from "../../../core/insight/trace/index.ts";
import { printable } from "../../../core/printable.ts";
import { CommandError } from "../../cli/index.ts";
import { paintFor } from "../colours.ts";
import { timeoutMs } from "../seconds.ts";
import type { FailOn } from "./output.ts";
import { EXIT, failOnOption, fails, print, printJson, run } from "./output.ts";
import type { Comparison } from "./ovn-trace.ts";
import { askOvnTrace } from "./ovn-trace.ts";
import { findPlaces } from "./places.ts";
import { formatComparison, formatTrace } from "./trace-output.ts";
import type { WorldOptions } from "./world.ts";
import { addWorldOptions, readWorld } from "./world.ts";

interface Options extends WorldOptions {
  readonly tcp?: number;
  readonly udp?: number;
  readonly ovnTrace?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOn;
}

export function traceCommand(): Command {
  const command = new Command("trace")
    .description("whether packets get from one place to another and back, hop by hop, and what stops them")
    .argument("<SOURCE>", "a port, a router or an address: [ZONE/]NAME")
    .argument("<TARGET>", "the same")
    .option("--tcp <PORT>", "packets for this port, instead of echo requests", parsePort)
    .option("--udp <PORT>", "the same for UDP", parsePort)
    .option("--ovn-trace", "compare with what ovn-trace(8) says in each zone: it reads all logical flows")
    .option("-v, --verbose", "every way that packets can take, and what is behind an obstacle")
    .option("--json", "print JSON")
    .addOption(failOnOption());
  return addWorldOptions(command).action((from: string, to: string, options: Options) =>
    run("trace", () => trace(from, to, options)),
  );
}

function parsePort(text: string): number {
  const port = Number(text);
  if (!/^[0-9]+$/.test(text) || port < 1 || port > 65535)
    throw new InvalidArgumentError("It must be a port from 1 to 65535.");
  return port;
}

async function trace(source: string, target: string, options: Options): Promise<number> {
  const service = serviceOf(options);
  if (options.ovnTrace === true && options.from !== undefined)
    throw new CommandError("--ovn-trace needs live databases: a snapshot has no logical flows");
  const world = await readWorld(options, process.env, TRACE_NEEDS);
  const [from, to] = [findEnd(world, source), findEnd(world, target)];
  const found = traceBetween(world, from, to, service);
  if (found === null)
    throw new CommandError(`${printable(source)} and ${printable(target)} have no addresses of one family`);
  const compared = options.ovnTrace === true ? await compare(world, found, options) : null;
  if (options.json === true) printJson("trace", { ...found, ovnTrace: compared });
  else {
    const paint = await paintFor(process.stdout, process.env);
    print(formatTrace(found, { source, target }, options.verbose === true, paint));
    if (compared !== null) print(`\n${formatComparison(compared)}`);
  }
  if (found.verdict === "undetermined" || compared?.some(({ agrees }) => !agrees)) return EXIT.unknown;
  return found.verdict !== "reachable" && fails("error", options.failOn) ? EXIT.found : EXIT.fine;
}

function compare(world: World, found: Trace, options: Options): Promise<Comparison[]> {
  const { zones } = findPlaces(options, process.env);
  // What was read is in the order of the places: zones may call themselves otherwise than we do.
  const placeOf = (name: string) => {
    const readings = world.zones.get(name)?.readings ?? null;
    return (readings && zones[world.readings.zones.indexOf(readings)]?.sb) ?? null;
  };
  return askOvnTrace(found, { placeOf, timeout: timeoutMs(options.timeout) });
}

function serviceOf({ tcp, udp }: Options): Service | null {
  if (tcp !== undefined && udp !== undefined) throw new CommandError("--tcp and --udp exclude each other");
  if (tcp !== undefined) return { protocol: "tcp", port: tcp };
  return udp === undefined ? null : { protocol: "udp", port: udp };
}

/** @throws CommandError unless the text means one place */
function findEnd(world: World, text: string): End {
  const [first, ...others] = findEnds(world, text);
  if (first === undefined) {
    const unread = unreadOf(world).map(({ zone, reason }) => `${zone ?? "global databases"} (${reason})`);
    throw new CommandError(
      printable(
        unread.length === 0
          ? `no port or router is called ${text}`
          : `it can't be told where ${text} is, for not all could be read: ${unread.join(", ")}`,
      ),
    );
  }
  if (others.length > 0) {
    const names = [first, ...others].map(({ at }) => `${at?.zone}/${at?.row.name} (${at?.row.table})`);
    throw new CommandError(printable(`${text} can be one of ${names.join(", ")}: say which`));
  }
  if (first.addresses.length === 0) throw new CommandError(`${printable(text)} has no IP address`);
  return first;
}
