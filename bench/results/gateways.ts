/** The sections of RESULTS.md that send real packets through gateways. */
import { runOnce } from "../sync/controller-process.ts";
import { readTables } from "./run-benchmark.ts";

const FAILOVER_SELECTION = [
  "--case=power",
  "--case=controller-dies",
  "--controller=ovn-ic-tools",
  "--controller=ovn-26.03",
];

/** Runs two cases of the failover benchmark, and returns the section's text. */
export function reportFailover(runs: number): string {
  return `Two zones exchange real UDP packets while one of a zone's two gateways fails. BFD is tuned to 100 ms × 3, and all chassis run
${runOnce("ovn-controller", "--version")}. Only the IC controller differs between the columns; ovn-ic-tools runs on Node.js.
The values are the longest outage in either direction, in seconds, from ${runs} runs.

In the second case, a standby controller takes over. The result depends on the timing of the server's inactivity probe, so the runs spread the
fault over one probe interval.

${readTables("failover", `--runs=${runs}`, ...FAILOVER_SELECTION)}`;
}

/** Counts the packets that drains lose, and returns the section's text. */
export function reportDrain(cycles: number): string {
  return `Two VMs in different zones each send 100 UDP packets per second to the other, while the active gateway of one zone is drained and undrained.
The values are the packets that are lost to and from that zone.

${readTables("drain", `--cycles=${cycles}`)}`;
}

/** Measures the tunnel watcher, and returns the section's text. */
export function reportGatewayPing(isTrial: boolean): string {
  return `\`gateway ping --watch\` runs on three real gateways, between which a firewall cuts the tunnel. For the CPU use, it runs on one real gateway with
tunnels to 50 simulated zones on 9 transit switches, and its metrics are scraped every 5 s.

${readTables("gateway-ping", "--release=23.03.1", `--drains=${isTrial ? 1 : 5}`, `--seconds=${isTrial ? 1 : 30}`)}`;
}
