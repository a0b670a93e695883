/** The sections of RESULTS.md about the diagnostic commands, which OVN does not have. */
import { readTables } from "./run-benchmark.ts";

/** Measures large deployments, or tiny ones in a trial, and returns the section's text. */
export function reportDiagnosis(runs: number, isTrial: boolean): string {
  const measureShapes = (shapes: string, sizes: string) =>
    readTables(
      "reachability",
      `--runs=${runs}`,
      `--only=${shapes}`,
      `--sizes=${isTrial ? 3 : sizes}`,
      "--no-outage",
    );
  const tenants = `--tenants=${isTrial ? 3 : 1000}`;
  const commands = "--only=status,status-switch,list,drain";
  const measureTenants = (...options: string[]) =>
    readTables("tenants", `--runs=${runs}`, tenants, "--vms-on-gateways", commands, ...options);
  return `OVN has no such commands. They run on Node.js. Each value is the median of the CPU time or of the peak memory.

\`status\` in one routing domain with two zones. *Size* is the number of routers of each zone on one transit switch. They form a full mesh,
or route tags separate them into tenants, which can also reach one shared service.

${measureShapes("routers", "100")}

${measureShapes("tags,tags-service", "100,300")}

Tenants with their own transit switches in three zones. Each tenant has 20 VMs per zone, which run on the gateways.

${measureTenants()}

The same tenants with a provider network. Each router also has a gateway port with SNAT, on one provider switch in each zone.

${measureTenants("--provider")}

IC-SB has 50 zones on 200 transit switches, with 100,000 routes. One zone is configured, and has learned all routes. These are elapsed times.

${readTables("diagnostics", `--runs=${runs}`, `--routes=${isTrial ? 1000 : 100_000}`)}`;
}

/** Measures the monitor and its web UI, and returns the section's text. */
export function reportMonitor(runs: number, isTrial: boolean): string {
  const scenarios = isTrial ? "policy" : "policy,mute,outage,failover";
  return `The CPU time that one change costs a running \`monitor\`, above its idle use, from one run. The tenants are those of the previous section,
without a provider network.

${readTables("monitor-changes", `--tenants=${isTrial ? 10 : 300}`, `--only=${scenarios}`)}

The web UI in Chromium, with 50 zones, 200 transit switches and 20,000 routes. The page does not respond while a task runs.

${readTables("web-ui", `--runs=${runs}`)}`;
}
