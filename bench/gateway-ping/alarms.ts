import { setTimeout as delay } from "node:timers/promises";
import type { Chassis } from "#test/e2e/chassis";
import { runGatewayCommand, startRedundantGateways } from "#test/e2e/icctl/redundant-gateways";
import { requireNetworking } from "#test/e2e/namespaces";
import type { CleanUp } from "#test/e2e/zones";
import { PingWatcher } from "#test/harness/ping/ping-watcher";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { printRow } from "../markdown.ts";
import { reportMiss } from "../misses.ts";

const CUTS_PER_DIRECTION = 8;
const MAX_DETECTION_MS = 3000;

/** Counts the alarms during drains and a failover, and times the detection of cuts. */
export async function measureAlarms(drains: number, release: OvnRelease, cleanUp: CleanUp): Promise<void> {
  await requireNetworking();
  const options = { ovnRoot: ensureOvnRoot(release) };
  const { sandbox, underlay, gw1a, gw1b, gw2 } = await startRedundantGateways(cleanUp, options);
  const watch = async (chassis: Chassis) => {
    const watcher = await PingWatcher.start(chassis, sandbox.icSb);
    cleanUp(() => watcher.stop());
    return watcher;
  };
  const watchers = { gw1a: await watch(gw1a), gw1b: await watch(gw1b), gw2: await watch(gw2) };
  const waitForActive = async (name: "gw1a" | "gw1b") => {
    await watchers[name].waitForStates("probing", { gw2: "up" });
    await watchers.gw2.waitForStates("probing", { [name]: "up" });
  };
  const countLogged = (text: string) =>
    Object.values(watchers).reduce((sum, { log }) => sum + log.split(text).length - 1, 0);

  await waitForActive("gw1a");
  for (let i = 0; i < drains; i++) {
    await runGatewayCommand(sandbox, "drain");
    await waitForActive("gw1b");
    await runGatewayCommand(sandbox, "undrain");
    await waitForActive("gw1a");
  }
  const falseAlarms = countLogged("is down");
  printRow(
    `Alarms in ${drains} drains and undrains`,
    `${falseAlarms} down, ${countLogged("is unknown")} unknown`,
  );

  let slowest = 0;
  await underlay.run(
    "nft",
    "add table bridge cut; add chain bridge cut forward { type filter hook forward priority 0; }",
  );
  for (const [direction, match] of [
    ["requests", "oifname"],
    ["replies", "iifname"],
  ]) {
    const times: number[] = [];
    for (let i = 0; i < CUTS_PER_DIRECTION; i++) {
      // Spread the cuts over the probe interval.
      await watchers.gw1a.waitForStates("probing", { gw2: "up" });
      await delay((1000 * i) / CUTS_PER_DIRECTION);
      const start = performance.now();
      await underlay.run("nft", `add rule bridge cut forward ${match} gw2 udp dport 6081 drop`);
      await watchers.gw1a.waitForStates("probing", { gw2: "down" });
      times.push(Math.round(performance.now() - start));
      await underlay.run("nft", "flush chain bridge cut forward");
    }
    times.sort((left, right) => left - right);
    slowest = Math.max(slowest, times.at(-1) ?? 0);
    printRow(
      `Time to detect dropped ${direction}, in ${times.length} cuts`,
      `${times[0]}–${times.at(-1)} ms`,
    );
  }

  await waitForActive("gw1a");
  const logged = watchers.gw2.log.length;
  await gw1a.kill();
  await waitForActive("gw1b");
  console.error(`After a power failure of gw1a, gw2 logged:\n${watchers.gw2.log.slice(logged)}`);
  const hasFailoverAlarm =
    watchers.gw1b.log.includes("is down") || countLogged("gw1b in zone az1 is down") > 0;
  printRow("Alarm for the standby gateway during a failover", hasFailoverAlarm ? "yes" : "no");
  if (falseAlarms > 0 || hasFailoverAlarm) reportMiss("a drain or a failover raised a false alarm");
  if (slowest > MAX_DETECTION_MS) reportMiss(`a cut was detected after more than ${MAX_DETECTION_MS} ms`);
}
