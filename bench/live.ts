/**
 * Whether somebody who looks at the page of a running controller delays it: how long a route takes from the
 * global database to this zone's, alone and while 50 clients follow the page, in turns.
 *
 *     npm run bench -- live [--routes=N] [--rounds=N] [--clients=N]
 *
 * The clients run on the same machine, which is worse than what they are to show.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { availableParallelism, loadavg } from "node:os";
import { nodeVariant } from "./sync/controller-process.ts";
import { DatabaseTemplate } from "./sync/databases.ts";
import { createRouteScenario } from "./sync/scenarios.ts";
import type { BenchStep } from "./sync/session.ts";
import { runSession } from "./sync/session.ts";
import { STEPS } from "./sync/steps.ts";

const readNumberOption = (name: string, otherwise: number) =>
  Number(process.argv.find((word) => word.startsWith(`--${name}=`))?.split("=")[1] ?? otherwise);
const ROUTES = readNumberOption("routes", 1000);
const ROUNDS = readNumberOption("rounds", 5);
const CLIENTS = readNumberOption("clients", 50);

const port = await findFreePort();
const base = nodeVariant();
const variant: typeof base = {
  ...base,
  command: (servers, directory) => {
    const command = base.command(servers, directory);
    return { ...command, args: [...command.args, `--metrics-listen=${port}`] };
  },
};

/** Each opens the page, and then reads whatever comes; a line is said when all have. */
const SSE_CLIENTS_SCRIPT = `
  const at = "http://127.0.0.1:${port}/";
  const follow = async () => {
    const page = await (await fetch(at)).text();
    const since = /data-live="([^"]+)"/.exec(page)[1];
    const reader = (await fetch(at + "api/v1/events?since=" + since)).body.getReader();
    await reader.read();
    (async () => { for (let bytes = 0; ; ) { const { done, value } = await reader.read(); if (done) break; bytes += value.length; } })();
  };
  (async () => { for (let n = 0; n < ${CLIENTS}; n++) await follow(); console.log("all"); })();
  setInterval(() => {}, 1000);
`;

const samples = new Map<string, number[]>();
const measured =
  (who: string): BenchStep =>
  (session) => {
    return STEPS.route({
      ...session,
      sample: (metric, value) => {
        const name = `${metric}|${who}`;
        samples.set(name, [...(samples.get(name) ?? []), value]);
      },
    });
  };
const measureWithClients: BenchStep = async (session) => {
  const readers = spawn("nice", ["-n", "10", process.execPath, "-e", SSE_CLIENTS_SCRIPT], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  try {
    await once(readers.stdout, "data");
    await measured("watched")(session);
  } finally {
    readers.kill();
  }
};

const scenario = createRouteScenario(ROUTES);
const template = await DatabaseTemplate.make(scenario.dataset, variant.schemas);
try {
  const rounds = Array.from({ length: ROUNDS }, (_, n) => [
    [`alone ${n}`, measured("alone")] as const,
    [`watched ${n}`, measureWithClients] as const,
  ]);
  // The first changes are slower, whoever looks.
  const steps = Object.fromEntries([["warm", measured("warm")] as const, ...rounds.flat()]);
  const { failure } = await runSession(variant, template, scenario.dataset, steps, 60_000);
  if (failure !== null) throw new Error(failure);
} finally {
  template.remove();
}

console.log(`${ROUTES} routes, ${CLIENTS} clients, ${ROUNDS} rounds in turns; medians`);
console.log(`load of the machine: ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} processors\n`);
console.log(`${"ms".padEnd(28)}    alone  watched    ratio`);
for (const metric of ["add a route", "delete a route", "add a route, within ours", "add a route, CPU"]) {
  const [alone, seen] = ["alone", "watched"].map((who) => median(samples.get(`${metric}|${who}`) ?? []));
  if (alone === undefined || seen === undefined) continue;
  const figures = [alone, seen, seen / alone].map((value) => value.toFixed(2).padStart(9));
  console.log(`${metric.padEnd(28)}${figures.join("")}`);
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  server.close();
  return typeof address === "object" && address !== null ? address.port : 0;
}
