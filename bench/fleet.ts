/**
 * How cost grows with zones: each has its own controller and databases, all share one transit switch. Ours
 * beside the C programs, in turns.
 *
 *     npm run bench -- fleet [--zones=N,N] [--routes=N] [--runs=N] [--relays=N] [--against=PATH]...
 *       [--alone] [--nice] [--json]
 *
 * With --nice all that belongs to zones has the lowest priority: as if the global server and its relays had
 * processors of their own.
 *
 * With --full: 4, 16 and 50 zones, written to bench/FLEET.md. That takes some 20 minutes a run.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runFleet } from "./fleet/session.ts";
import { directoriesOfC } from "./foreign.ts";
import type { FleetResult } from "./results/fleet.ts";
import { fleetDocument, fleetPlot, fleetTable } from "./results/fleet.ts";
import type { Contender } from "./sync/contender.ts";
import { contenderAt, fromRelays, natives, ours } from "./sync/contender.ts";
import { describeMachine, summarize } from "./sync/report.ts";
import type { SessionResult } from "./sync/session.ts";

const { values } = parseArgs({
  options: {
    zones: { type: "string", default: "4,16" },
    routes: { type: "string", default: "200" },
    runs: { type: "string", default: "1" },
    relays: { type: "string", default: "0" },
    limit: { type: "string", default: "300" },
    against: { type: "string", multiple: true, default: ["/usr/bin/ovn-ic"] },
    alone: { type: "boolean", default: false },
    nice: { type: "boolean", default: false },
    full: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

const machine = describeMachine();
const mine = [ours(), ...natives()];
const results: FleetResult[] = [];
if (values.full) {
  const all = [...mine, ...directoriesOfC().map((directory) => contenderAt(join(directory, "ovn-ic")))];
  await measure(4, all);
  await measure(16, all);
  await measure(50, [...mine, ...relayed(5)]);
  // The bundle that runs this lies in dist/run.
  const directory = join(import.meta.dirname, "../../bench");
  writeFileSync(join(directory, "FLEET.md"), fleetDocument(results, machine));
  writeFileSync(join(directory, "fleet.svg"), fleetPlot(results));
} else {
  const all = [
    ...mine,
    ...relayed(Number(values.relays)),
    ...(values.alone ? [] : values.against.map(contenderAt)),
  ];
  for (const zones of values.zones.split(",")) await measure(Number(zones), all);
}
console.log(values.json ? JSON.stringify({ machine, results }) : `\n${machine}`);

/** The executable, if that was built, reading from so many relays. */
function relayed(relays: number): Contender[] {
  return relays > 0 ? mine.slice(-1).map((one) => fromRelays(one, relays)) : [];
}

async function measure(zones: number, contenders: readonly Contender[]): Promise<void> {
  const routes = Number(values.routes);
  const runs: SessionResult[][] = contenders.map(() => []);
  const faults: string[] = [];
  for (let run = 1; run <= Number(values.runs); run++)
    for (const [i, contender] of contenders.entries()) {
      process.stderr.write(`${zones} zones, run ${run}: ${contender.name}\n`);
      const limit = Number(values.limit) * 1000;
      const one = await runFleet(contender, { zones, routes, limit, nice: values.nice });
      runs[i]?.push(one);
      if (one.failure !== null) faults.push(`${contender.name}: ${one.failure}`);
    }
  if (faults.length > 0) process.exitCode = 1;
  const result = { zones, routes, names: contenders.map(({ name }) => name), rows: summarize(runs), faults };
  results.push(result);
  if (!values.json) console.log(`\n${fleetTable(result)}`);
}
