/**
 * Measures `gateway ping --watch` with real packets. The benchmark must run as root.
 *
 *     npm run bench -- gateway-ping [--release 23.03.1|sid] [--only alarms|cpu]
 *
 * The exit status is 1 if a cut is reported after more than 3 s, a drain raises an alarm, or the watcher uses
 * more than 5 % of a core with 50 remote gateways.
 */
import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import { useTemporaryDirectory } from "./failover/temporary-directory.ts";
import { measureAlarms } from "./gateway-ping/alarms.ts";
import { measureCpu } from "./gateway-ping/cpu.ts";
import { describeMachine } from "./sync/report.ts";

const { values } = parseArgs({ options: { release: { type: "string" }, only: { type: "string" } } });
const releases = (["23.03.1", "sid"] as const).filter((name) => name === (values.release ?? name));
const parts = Object.entries({ alarms: measureAlarms, cpu: measureCpu }).filter(
  ([name]) => name === (values.only ?? name),
);
if (releases.length === 0 || parts.length === 0) {
  console.error("bench: usage: gateway-ping [--release 23.03.1|sid] [--only alarms|cpu]");
  process.exit(1);
}

useTemporaryDirectory();
for (const release of releases) {
  console.log(`OVN ${release}`);
  for (const [, measure] of parts) {
    const cleanUps: (() => unknown)[] = [];
    try {
      if (!(await measure(release, (task) => cleanUps.unshift(task)))) process.exitCode = 1;
    } finally {
      for (const cleanUp of cleanUps) await cleanUp();
    }
  }
}
console.log(`Machine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.`);
