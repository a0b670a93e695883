/** The section of RESULTS.md about the diagnostic commands, which OVN does not have. */
import { execFileSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";

/** Measures large deployments, or tiny ones in a trial, and returns the section's text. */
export function reportDiagnosis(runs: number, isTrial: boolean): string {
  const measureShapes = (shapes: string, sizes: string) =>
    runBenchmark("reachability", runs, `--only=${shapes}`, `--sizes=${isTrial ? 3 : sizes}`, "--no-outage");
  const tenants = `--tenants=${isTrial ? 3 : 1000}`;
  const commands = "--only=status,status-switch,list,drain";
  const measureTenants = (...options: string[]) =>
    runBenchmark("tenants", runs, tenants, "--vms-on-gateways", commands, ...options);
  return `OVN has no such commands. They run on Node.js. Each value is the median of the CPU time or of the peak memory.

\`status\` in one routing domain with two zones. *Size* is the number of routers of each zone on one transit switch. In \`routers\`, they form
a full mesh. In \`tags\`, route tags separate them into tenants. In \`tags-service\`, all of these tenants also reach one shared service.

${measureShapes("routers", "100")}

${measureShapes("tags,tags-service", "100,300")}

Tenants with their own transit switches in three zones. Each tenant has 20 VMs per zone, which run on the gateways.

${measureTenants()}

The same tenants with a provider network. Each router also has a gateway port with SNAT, on one provider switch in each zone.

${measureTenants("--provider")}`;
}

/** Runs another benchmark, and returns its table. */
function runBenchmark(name: string, runs: number, ...options: string[]): string {
  const args = ["scripts/run-ts.mjs", `bench/${name}.ts`, `--runs=${runs}`, ...options];
  return execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" })
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .join("\n");
}
