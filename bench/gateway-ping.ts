/**
 * Measures `gateway ping --watch` with real packets. The benchmark must run as root.
 *
 *     npm run bench -- gateway-ping [--release 23.03.1|sid] [--only alarms|cpu] [--drains N] [--seconds N]
 *
 * `--seconds` is the duration of each sample of the CPU use.
 *
 * The exit status is 1 if a cut is reported after more than 3 s, a drain raises an alarm, or the watcher uses
 * more than 5 % of a core with 50 remote gateways.
 */
import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import { parseCount } from "./ctl/options.ts";
import { useTemporaryDirectory } from "./failover/temporary-directory.ts";
import { measureAlarms } from "./gateway-ping/alarms.ts";
import { measureCpu } from "./gateway-ping/cpu.ts";
import { printHead } from "./markdown.ts";
import { describeMachine } from "./sync/report.ts";

const { values } = parseArgs({
  options: {
    release: { type: "string" },
    only: { type: "string" },
    drains: { type: "string", default: "20" },
    seconds: { type: "string", default: "30" },
  },
});
const [drains, seconds] = [
  parseCount("--drains", values.drains, 1),
  parseCount("--seconds", values.seconds, 1),
];
const releases = (["23.03.1", "sid"] as const).filter((name) => name === (values.release ?? name));
const parts = Object.entries({
  alarms: measureAlarms.bind(null, drains),
  cpu: measureCpu.bind(null, seconds),
}).filter(([name]) => name === (values.only ?? name));
if (releases.length === 0 || parts.length === 0) {
  console.error("bench: usage: gateway-ping [--release 23.03.1|sid] [--only alarms|cpu]");
  process.exit(1);
}

useTemporaryDirectory();
for (const release of releases) {
  printHead([`OVN ${release}`], ["Result"]);
  for (const [, measure] of parts) {
    const cleanUps: (() => unknown)[] = [];
    try {
      await measure(release, (task) => cleanUps.unshift(task));
    } finally {
      for (const cleanUp of cleanUps) await cleanUp();
    }
  }
  console.log();
}
console.log(`Machine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.`);
