/** What fleets of several sizes have cost, as a document and a picture. */
import type { MetricRow } from "../sync/report.ts";
import { formatTable, isOwnVariant, NATIVE_VARIANT_NAME, NODE_VARIANT_NAME } from "../sync/report.ts";
import type { Bar } from "./bars.ts";
import { bar, barTable } from "./bars.ts";
import { renderPlot } from "./plot.ts";

/** Of one size. */
export interface FleetResult {
  readonly zones: number;
  /** Of each zone. */
  readonly routes: number;
  readonly names: readonly string[];
  readonly rows: readonly MetricRow[];
  readonly faults: readonly string[];
}

const [CHANGE, START] = ["a route is added", "all start again"];
const CPU = "CPU of all controllers";

export function formatFleetTable({ zones, routes, names, rows, faults }: FleetResult): string {
  const title = `## ${zones} zones, ${routes} routes each`;
  return [title, formatTable(names, rows), ...faults.map((fault) => `**FAULT** ${fault}`)].join("\n\n");
}

export function formatFleetReport(results: readonly FleetResult[], machine: string): string {
  return [
    "# Results with fleets of zones",
    `Written by \`npm run bench -- fleet --full\` on ${new Date().toISOString().slice(0, 10)}: ${machine}.`,
    "Each zone has its own controller and databases, all on this one machine, and on one transit switch. A step ends when the last zone has it.",
    "![Milliseconds until all zones have a new route, over the number of zones](fleet.svg)",
    "## What is to be reached",
    barTable(fleetBars(results)),
    ...results.map(formatFleetTable),
  ]
    .join("\n\n")
    .concat("\n");
}

/** How long a new route takes, over the zones: an SVG. */
export function renderFleetPlot(results: readonly FleetResult[]): string {
  const curves = (results[0]?.names ?? []).map((name) => ({
    name,
    points: results.map((one) => [one.zones, median(one, name, CHANGE)] as const).filter(([, y]) => y > 0),
  }));
  return renderPlot(curves, { x: "zones", y: "ms until all have a new route" });
}

function fleetBars(results: readonly FleetResult[]): Bar[] {
  const [some, many] = [16, 50].map((size) => results.find(({ zones }) => zones === size));
  if (some === undefined || many === undefined) return [];
  const mine = some.names.includes(NATIVE_VARIANT_NAME) ? NATIVE_VARIANT_NAME : NODE_VARIANT_NAME;
  const others = ({ names }: FleetResult) => names.filter((name) => !isOwnVariant(name));
  const toC = (metric: string) =>
    others(some).map((beside) => ({
      beside,
      value: median(some, mine, metric) / median(some, beside, metric),
    }));
  const growth = (metric: string) => ({
    beside: metric,
    value: median(many, mine, metric) / median(some, mine, metric),
  });
  const ofServer = (name: string) => median(many, name, `${CHANGE}: CPU of the global server`);
  return [
    bar("16 zones, in parts of C: a route is added", 1 / 100, toC(CHANGE)),
    bar("the same: CPU", 1 / 150, toC(`${CHANGE}: ${CPU}`)),
    bar("16 zones, in parts of C: all start again", 0.7, toC(START)),
    bar("the same: CPU", 0.7, toC(`${START}: ${CPU}`)),
    bar(
      "the same: longest wait for the global server",
      0.5,
      toC(`${START}: longest wait for the global server`),
    ),
    bar("50 zones, in parts of 16", 4, [growth(CHANGE), growth(START)]),
    bar(
      "50 zones: the global server's CPU for a route, with relays in parts of without",
      0.25,
      others(many).map((beside) => ({ beside, value: ofServer(beside) / ofServer(mine) })),
    ),
  ];
}

function median({ names, rows }: FleetResult, name: string, metric: string): number {
  return rows.find((row) => row.metric === metric)?.cells[names.indexOf(name)]?.median ?? Number.NaN;
}
