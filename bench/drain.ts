/**
 * Counts the packets that are lost when a gateway is drained and undrained. The benchmark must run as root.
 *
 *     npm run bench -- drain [--cycles N]
 *
 * Two VMs in different zones each send 100 UDP packets per second to the other. The exit status is 1 if a
 * command loses more than 10 packets in both directions together.
 */
import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import { requireNetworking } from "#test/e2e/namespaces";
import { runGatewayCommand, startRedundantGateways } from "../test/e2e/icctl/redundant-gateways.ts";
import { useTemporaryDirectory } from "./failover/temporary-directory.ts";
import { Traffic } from "./failover/traffic.ts";
import { printHead, printRow } from "./markdown.ts";
import { reportMiss } from "./misses.ts";
import { describeMachine } from "./sync/report.ts";

const MAX_LOST_PACKETS = 10;
const STEADY_TRAFFIC_TIMEOUT_MS = 20_000;

const { values } = parseArgs({ options: { cycles: { type: "string", default: "20" } } });
const cycles = Number(values.cycles);
if (!Number.isInteger(cycles) || cycles < 1) {
  console.error("bench: --cycles: expected a positive integer");
  process.exit(1);
}

await requireNetworking();
useTemporaryDirectory();
const cleanUps: (() => unknown)[] = [];
try {
  const { sandbox, vm1, vm2 } = await startRedundantGateways((task) => cleanUps.unshift(task));
  const traffic = new Traffic(vm1, vm2);
  cleanUps.unshift(() => traffic.stop());
  await traffic.waitUntilSteady(STEADY_TRAFFIC_TIMEOUT_MS);
  console.log("Packets lost to and from the zone of the drained gateway.\n");
  printHead(["Cycle"], ["Drain, inbound", "Drain, outbound", "Undrain, inbound", "Undrain, outbound"]);
  const totals: number[] = [];
  for (let cycle = 1; cycle <= cycles; cycle++) {
    const cells = [cycle];
    for (const action of ["drain", "undrain"] as const) {
      const [inbound = 0, outbound = 0] = await traffic.countLostPackets(async () => {
        await runGatewayCommand(sandbox, action);
        await traffic.waitUntilSteady(STEADY_TRAFFIC_TIMEOUT_MS);
      });
      cells.push(inbound, outbound);
      totals.push(inbound + outbound);
    }
    printRow(...cells);
  }
  const misses = totals.filter((lost) => lost > MAX_LOST_PACKETS).length;
  console.log(`\nLost per command: ${Math.min(...totals)} to ${Math.max(...totals)} packets.`);
  console.log(`Machine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.`);
  if (misses > 0)
    reportMiss(`${misses} of ${totals.length} commands lost more than ${MAX_LOST_PACKETS} packets`);
} finally {
  for (const cleanUp of cleanUps) await cleanUp();
}
