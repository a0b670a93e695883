/**
 * Tests values that are stored in one database but violate another database's schema. Such values result from
 * corruption or a schema mismatch.
 */
import { describe, expect, it } from "vitest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startServiceMonitorZone, writePermissiveSchemas } from "#test/harness/zones/service-monitor-zone";

describe("values that a server would refuse", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are skipped with a warning while all other changes are written", async () => {
    const { az2, ask, global, monitored, settled, warnings, dropped } = await startServiceMonitorZone(
      writePermissiveSchemas(),
    );
    await ask("az9", { port: 70_000 }, { port: 81, logical_port: "vm3", ip: "10.0.2.6" });
    await settled();
    expect(az2.scheduler.problems).toEqual([]);
    expect(az2.scheduler.counters.refused).toBe(0);
    expect(monitored()).toEqual(["vm3:81"]);
    const [text, ...more] = [...new Set(warnings("schema-violation"))];
    expect(more).toEqual([]);
    expect(text).toBe(
      "cannot write OVN_Southbound Service_Monitor vm2 (service-monitors: IC-SB Service_Monitor of vm2 from zone az9): " +
        "schema violation in column port: 70000 is greater than 65535",
    );
    expect(dropped.counts.get("schema-violation")).toBe(1);

    await global((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.update("Service_Monitor", row._uuid, row.port === 81 ? { port: 82 } : { port: 83 });
    });
    await settled();
    expect(monitored()).toEqual(["vm2:83", "vm3:82"]);
    expect(dropped.counts.get("schema-violation")).toBe(0);
  });
});
