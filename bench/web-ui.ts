/**
 * Uses Chromium to measure the page that `ovn-icctl topology --format html` generates. The topology has 50
 * zones, 200 transit switches and 20,000 routes. The benchmark reports the page size, the load time, and the
 * longest main-thread task during each interaction.
 *
 *     npm run bench -- web-ui [--runs=N] [--page=FILE]
 *
 * FILE is an existing page to measure instead. If the machine is busy, use the CPU column as an estimate of
 * the elapsed time on an idle machine.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { upperFirst } from "#core/util/upper-first";
import { openTopology, startBrowser } from "../test/harness/web/browser.ts";
import { printHead, printRow } from "./markdown.ts";
import { DatabaseTemplate, stopAll } from "./sync/databases.ts";

// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const readOption = (name: string) =>
  process.argv.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
const RUNS = Number(readOption("runs") ?? 5);
const given = readOption("page");

const directory = mkdtempSync(join(tmpdir(), "ov-bench-page-"));
const file = given ?? join(directory, "topology.html");
try {
  if (given === undefined) await writePage();
  console.log(`${(statSync(file).size / 1e6).toFixed(2)} MB`);
  console.log(`load average: ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} CPUs\n`);
  const browser = await startBrowser();
  try {
    const visits: PageTimings[] = [];
    for (let run = 0; run < RUNS; run++) visits.push(await measurePage(browser));
    printHead([`Median of ${RUNS} visits`], ["Time (ms)", "CPU (ms)"]);
    for (const name of Object.keys(visits[0] ?? {})) {
      const median = (which: keyof Timing) => {
        const times = visits
          .map((timings) => timings[name]?.[which] ?? Number.NaN)
          .sort((left, right) => left - right);
        return times[times.length >> 1]?.toFixed(0) ?? "";
      };
      printRow(upperFirst(name), median("elapsed"), median("cpu"));
    }
  } finally {
    await browser.close();
  }
} finally {
  rmSync(directory, { recursive: true });
}

/** Generates the page from real databases, including one zone's NB and SB. */
async function writePage(): Promise<void> {
  const template = await DatabaseTemplate.make(
    {
      switches: 200,
      attached: 200,
      routes: 20_000,
      samePrefixes: false,
      ipv6: false,
      ownRoutes: 0,
      otherZones: 49,
      portsPerZone: 1,
      unrelated: 0,
      remoteBindings: false,
    },
    "/usr/share/ovn",
  );
  const servers = await template.start();
  try {
    const env = {
      ...process.env,
      OVN_NB_DB: servers.nb.remote,
      OVN_SB_DB: servers.sb.remote,
      OVN_IC_NB_DB: servers.icNb.remote,
      OVN_IC_SB_DB: servers.icSb.remote,
    };
    const run = (line: string) => execFileSync("/bin/sh", ["-c", line], { env, cwd: root });
    run("bin/ovn-ic sync --once --timeout=300");
    run(`bin/ovn-ic topology --format html > ${file}`);
  } finally {
    await stopAll(servers);
    template.remove();
  }
}

/** All durations are in milliseconds. */
interface Timing {
  readonly elapsed: number;
  readonly cpu: number;
}

type PageTimings = Readonly<Record<string, Timing>>;

/** Loads the page once and times each interaction. */
async function measurePage(browser: Browser): Promise<PageTimings> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  try {
    const opening = await traceTasks(browser, page, () => openTopology(page, file));
    const matrix = await traceTasks(browser, page, async () => {
      await page.mouse.move(700, 500);
      for (let i = 0; i < 40; i++) await page.mouse.wheel(i % 2 === 0 ? 40 : 0, 120);
    });
    const search = await traceTasks(browser, page, () =>
      page.getByRole("combobox").pressSequentially("10.0.9.9"),
    );
    await page.keyboard.press("Escape");
    const open = await traceTasks(browser, page, () =>
      page.getByRole("link", { name: "ts7", exact: true }).click(),
    );
    const diagram = await traceTasks(browser, page, async () => {
      await page.mouse.move(640, 300);
      await page.mouse.down();
      for (let i = 0; i < 60; i++) await page.mouse.move(640, 300 + ((i * 20) % 300));
      await page.mouse.up();
    });
    return {
      "time to interactive": totalTiming(opening),
      "longest task: scroll the matrix": longestTask(matrix),
      "longest task: search": longestTask(search),
      "longest task: open a switch": longestTask(open),
      "longest task: pan the diagram": longestTask(diagram),
    };
  } finally {
    await page.close();
  }
}

/**
 * Measures the time from the start of the first task to the end of the last long task. A task counts as long
 * if it takes 50 ms or more.
 */
function totalTiming(tasks: readonly Task[]): Timing {
  const felt = tasks.filter(({ elapsed }) => elapsed >= 50);
  const [first, last] = [tasks[0], felt.at(-1)];
  if (first === undefined || last === undefined) return { elapsed: 0, cpu: 0 };
  const end = last.start + last.elapsed;
  const before = tasks.filter(({ start }) => start < end);
  return {
    elapsed: end - first.start,
    cpu: before.reduce((sum, { cpu }) => sum + cpu, 0),
  };
}

function longestTask(tasks: readonly Task[]): Timing {
  return {
    elapsed: Math.max(0, ...tasks.map(({ elapsed }) => elapsed)),
    cpu: Math.max(0, ...tasks.map(({ cpu }) => cpu)),
  };
}

interface Task extends Timing {
  readonly start: number;
}

/** A Chromium trace event, reduced to the fields that this benchmark uses. Times are in microseconds. */
interface TraceEvent {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur?: number;
  readonly tdur?: number;
  readonly args: { readonly name?: string };
}

/** Records the main-thread tasks during `work`. The page is unresponsive while a task runs. */
async function traceTasks(browser: Browser, page: Page, work: () => Promise<unknown>): Promise<Task[]> {
  await browser.startTracing(page, { categories: ["toplevel", "disabled-by-default-devtools.timeline"] });
  await work();
  await page.evaluate(() => new Promise((resolve) => requestIdleCallback(resolve)));
  const trace = JSON.parse((await browser.stopTracing()).toString()) as { traceEvents: TraceEvent[] };
  const threads = new Map<string, Task[]>();
  for (const { name, args, pid, tid } of trace.traceEvents)
    if (name === "thread_name" && args.name === "CrRendererMain") threads.set(`${pid} ${tid}`, []);
  for (const { name, pid, tid, ts, dur = 0, tdur = 0 } of trace.traceEvents)
    if (name === "RunTask")
      threads.get(`${pid} ${tid}`)?.push({ start: ts / 1000, elapsed: dur / 1000, cpu: tdur / 1000 });
  // The busiest renderer thread belongs to the page. Chromium's other renderer processes are idle spares.
  const busiest = [...threads.values()].sort((left, right) => sum(right) - sum(left))[0] ?? [];
  return busiest.sort((left, right) => left.start - right.start);
}

function sum(tasks: readonly Task[]): number {
  return tasks.reduce((total, { cpu }) => total + cpu, 0);
}
