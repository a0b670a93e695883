/** The sections of RESULTS.md about the diagnostic commands, which OVN does not have. */
import { readTables } from "./run-benchmark.ts";

/** Measures `status` in one large routing domain, and returns the section's text. */
export function reportRoutingDomain(runs: number, isTrial: boolean): string {
  const measureShapes = (shapes: string, sizes: string) =>
    readTables(
      "reachability",
      `--runs=${runs}`,
      `--only=${shapes}`,
      `--sizes=${isTrial ? 3 : sizes}`,
      "--no-outage",
    );
  return `\`status\` runs on Node.js, in a deployment with two zones. *Size* is the number of routers of each zone on one transit switch. They form a full mesh,
or route tags separate them into tenants, which can also reach one shared service. Each value is a median.

${measureShapes("routers", "100")}

${measureShapes("tags,tags-service", "100,300")}`;
}

/** Measures commands with many tenants, and returns the section's text. */
export function reportTenants(runs: number, isTrial: boolean): string {
  const tenants = `--tenants=${isTrial ? 3 : 1000}`;
  const commands = "--only=status,status-switch,list,drain";
  const measureTenants = (...options: string[]) =>
    readTables("tenants", `--runs=${runs}`, tenants, "--vms-on-gateways", commands, ...options);
  return `Tenants with their own transit switches in three zones. Each tenant has 20 VMs per zone, which run on the gateways.
The commands run on Node.js, and each value is a median.

${measureTenants()}

The same tenants with a provider network. Each router also has a gateway port with SNAT, on one provider switch in each zone.

${measureTenants("--provider")}`;
}

/** Measures commands with many zones and routes, and returns the section's text. */
export function reportManyRoutes(runs: number, isTrial: boolean): string {
  return `IC-SB has 50 zones on 200 transit switches, with 100,000 routes. One zone is configured, and has learned all routes.
The commands of ovn-ic-tools run on Node.js. The times are medians of the elapsed time.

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
