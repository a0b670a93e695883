/**
 * What the servers alone take, with a client that sends its requests and throws the answers away: no program
 * that asks the same can be quicker. It tells which bars are worth more work.
 *
 *     npm run bench -- floors [--against=DIRECTORY]
 *
 * `--against`: where the C programs are.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Server } from "ovsdb-client-ts/testing";
import { startRelay, startStandalone } from "ovsdb-client-ts/testing";
import { startLarge, startSmall } from "./ctl/databases.ts";
import { summarize } from "./ctl/measure.ts";
import { findUpstreamProgram } from "./ctl/scenarios.ts";
import type { Bar } from "./results/bars.ts";
import { bar, barTable } from "./results/bars.ts";
import { readCpuTimeMs } from "./sync/cpu.ts";

const RUNS = 7;
const [NB, SB] = ["OVN_IC_Northbound", "OVN_IC_Southbound"];
const ROUTE = ["availability_zone", "transit_switch", "ip_prefix", "nexthop", "origin", "route_table"];
const { schemas } = findUpstreamProgram("ovn-ic-sbctl");

/** A client that parses nothing. */
class Deaf implements Disposable {
  readonly #socket: Socket;

  constructor({ remote }: Server) {
    this.#socket = connect(remote.slice("unix:".length)).resume();
  }

  /** Resolves with the end of the answer; one that is an error never comes. */
  async ask(method: string, ...params: readonly unknown[]): Promise<void> {
    const end = '"error":null}';
    this.#socket.write(JSON.stringify({ method, params, id: 0 }));
    await new Promise<void>((resolve) => {
      let last = "";
      const look = (bytes: Buffer) => {
        last = (last + bytes.subarray(-end.length).toString()).slice(-end.length);
        if (last !== end) return;
        this.#socket.off("data", look);
        resolve();
      };
      this.#socket.on("data", look);
    });
  }

  /** Gets routes in the way that costs the server least, and is told of their changes from then on. */
  async follow(where: unknown): Promise<void> {
    const none = { columns: ROUTE, where: [false], select: { initial: false } };
    await this.ask("monitor_cond", SB, "m", { Route: [none] });
    await this.ask("monitor_cond_change", "m", "m", { Route: [{ where: [where] }] });
  }

  async told(): Promise<void> {
    await once(this.#socket, "data");
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}

type Work = () => Promise<number>;

/** The median of how the first compares with the second, in turns. */
async function ratio(first: Work, second: Work): Promise<number> {
  const ratios: number[] = [];
  for (let run = 0; run < RUNS; run++) ratios.push((await first()) / (await second()));
  return summarize(ratios).median;
}

async function timed(work: () => unknown): Promise<number> {
  const begin = performance.now();
  await work();
  return performance.now() - begin;
}

function runC(program: "ovn-ic-nbctl" | "ovn-ic-sbctl", { remote }: Server, words: readonly string[]): void {
  const [file = "", ...first] = findUpstreamProgram(program).words;
  execFileSync(file, [...first, `--db=${remote}`, ...words], { stdio: "ignore" });
}

async function batch(): Promise<number> {
  await using server = await startSmall(schemas);
  using client = new Deaf(server);
  const names = Array.from({ length: 10_000 }, (_, n) => `many${n}`);
  const table = "Transit_Switch";
  const fromEmpty = (work: () => unknown) => async () => {
    await client.ask("transact", NB, { op: "delete", table, where: [] });
    return await timed(work);
  };
  const words = names.flatMap((name) => ["--", "ts-add", name]);
  return await ratio(
    fromEmpty(async () => {
      for (const name of names) await client.ask("transact", NB, { op: "insert", table, row: { name } });
    }),
    fromEmpty(() => runC("ovn-ic-nbctl", server, words)),
  );
}

async function list(): Promise<number> {
  await using server = await startLarge(schemas, { gatewaysPerZone: 4, portsPerZone: 200 });
  return await ratio(
    async () => {
      using client = new Deaf(server);
      return await timed(() => client.follow(true));
    },
    () => timed(() => runC("ovn-ic-sbctl", server, ["--format=csv", "list", "Route"])),
  );
}

const ZONE = crypto.randomUUID();
const ON_SWITCH = ["transit_switch", "==", "ts1"];

function insertRoute(n: number) {
  const ip_prefix = `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}/32`;
  const row = { transit_switch: "ts1", ip_prefix, nexthop: "169.254.0.1", origin: "static" };
  return { op: "insert", table: "Route", row: { ...row, availability_zone: ["uuid", ZONE] } };
}

/** The global southbound database of so many zones, with 200 routes each. */
async function startFleet(zones: number): Promise<Server> {
  const server = await startStandalone({ schema: `${schemas}/ovn-ic-sb.ovsschema` });
  using client = new Deaf(server);
  const zone = { op: "insert", table: "Availability_Zone", uuid: ZONE, row: { name: "az" } };
  await client.ask("transact", SB, zone);
  for (let n = 0; n < 200 * zones; n++) await client.ask("transact", SB, insertRoute(n));
  return server;
}

/** Clients, one for each zone, while some work is done. */
async function withZones<R>(server: Server, count: number, work: (zones: Deaf[]) => Promise<R>): Promise<R> {
  const zones = Array.from({ length: count }, () => new Deaf(server));
  try {
    return await work(zones);
  } finally {
    for (const zone of zones) zone[Symbol.dispose]();
  }
}

async function growth(): Promise<number> {
  await using many = await startFleet(50);
  await using some = await startFleet(16);
  const allRead = (zones: Deaf[]) => timed(() => Promise.all(zones.map((zone) => zone.follow(ON_SWITCH))));
  return await ratio(
    () => withZones(many, 50, allRead),
    () => withZones(some, 16, allRead),
  );
}

let added = 2 ** 20;

/** The server's CPU time for 100 routes, one at a time. */
async function changes(server: Server, told: readonly Deaf[]): Promise<number> {
  using writer = new Deaf(server);
  await writer.ask("echo");
  const before = readCpuTimeMs(server.pid);
  for (let n = 0; n < 100; n++) {
    await Promise.all([writer.ask("transact", SB, insertRoute(added++)), ...told.map((zone) => zone.told())]);
    // Changes are rare: a server that is still busy with one does the next one cheaper.
    await delay(10);
  }
  return readCpuTimeMs(server.pid) - before;
}

/** @param connected zones that have a connection to the source, for locks and transactions */
async function relayed(connected: number): Promise<number> {
  await using direct = await startFleet(50);
  await using source = await startFleet(50);
  const relays: Server[] = [];
  try {
    for (let n = 0; n < 5; n++) relays.push(await startRelay({ of: source }));
    return await withZones(direct, 50, async (zones) => {
      await Promise.all(zones.map((zone) => zone.follow(ON_SWITCH)));
      const withRelays = () => withZones(source, connected, () => changes(source, []));
      return await ratio(withRelays, () => changes(direct, zones));
    });
  } finally {
    await Promise.all(relays.map((relay) => relay.stop()));
  }
}

const floor = (what: string, limit: number, value: number): Bar => bar(what, limit, [{ beside: "", value }]);

console.log(
  barTable([
    floor("10,000 transactions, each after the answer to the last, in parts of C's one", 1, await batch()),
    floor("100,000 routes have arrived, in parts of C's list Route", 0.5, await list()),
    floor("50 zones have all routes, in parts of 16", 4, await growth()),
    floor(
      "50 zones: the source's CPU for a route, with 5 relays in parts of without",
      0.25,
      await relayed(50),
    ),
    floor("the same, if no zone but the writer had a connection to the source", 0.25, await relayed(0)),
  ]),
);
