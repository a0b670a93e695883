/** The section of RESULTS.md about the ctl programs. */
import { startLarge, startWithSwitches } from "../ctl/databases.ts";
import { timeCommand } from "../ctl/measure.ts";
import type { MetricRow } from "../sync/report.ts";
import {
  formatComparison,
  formatCount,
  listCtlCommands,
  measureInTurn,
  RELEASE_SCHEMAS,
} from "./comparison.ts";

/** A short command is cheap to repeat, and its time varies more. */
const SHORT_COMMAND_RUNS_FACTOR = 7;
const ZONE_SIZE = { gatewaysPerZone: 4, portsPerZone: 200 };

/** Measures the ctl programs, and returns the section's text. */
export async function reportCommands(switches: number, routes: number, runs: number): Promise<string> {
  const rows = [...(await measureNbctl(switches, runs)), ...(await measureSbctl(routes, runs))];
  return `Each time covers the whole process, including its start. IC-NB is almost empty. IC-SB contains ${formatCount(routes)} routes and ten zones,
each with ${ZONE_SIZE.gatewaysPerZone} gateways and ${ZONE_SIZE.portsPerZone} ports.

${formatComparison(rows)}`;
}

async function measureNbctl(switches: number, runs: number): Promise<MetricRow[]> {
  const server = await startWithSwitches(RELEASE_SCHEMAS, 5);
  const nbctl = (args: string[]) => listCtlCommands("ovn-ic-nbctl", [`--db=${server.remote}`, ...args]);
  const [clear] = nbctl(["--all", "destroy", "Transit_Switch"]);
  const additions = Array.from({ length: switches }, (_, n) => ["--", "ts-add", `ts${n}`]).flat();
  const shortRuns = runs * SHORT_COMMAND_RUNS_FACTOR;
  try {
    return [
      ...(await measure("`ovn-ic-nbctl ts-list`", nbctl(["ts-list"]), shortRuns)),
      ...(await measure("`ovn-ic-nbctl ts-add`", nbctl(["ts-add", "ts0"]), shortRuns, clear)),
      ...(await measure(`${formatCount(switches)} \`ts-add\` in one call`, nbctl(additions), runs, clear)),
    ];
  } finally {
    await server.stop();
  }
}

async function measureSbctl(routes: number, runs: number): Promise<MetricRow[]> {
  const server = await startLarge(RELEASE_SCHEMAS, ZONE_SIZE, routes);
  const rows: MetricRow[] = [];
  try {
    for (const line of ["show", "find Route ip_prefix=10.0.1.1/32", "list Route"]) {
      const commands = listCtlCommands("ovn-ic-sbctl", [`--db=${server.remote}`, ...line.split(" ")]);
      rows.push(...(await measure(`\`ovn-ic-sbctl ${line}\``, commands, runs)));
    }
    return rows;
  } finally {
    await server.stop();
  }
}

/** @param reset a command that runs before each measurement */
function measure(metric: string, commands: string[][], runs: number, reset?: string[]): Promise<MetricRow[]> {
  return measureInTurn(commands, runs, async (command) => {
    if (reset !== undefined) timeCommand({ name: "resetting the database", command: reset });
    return [{ metric, unit: "ms", value: timeCommand({ name: metric, command }) }];
  });
}
