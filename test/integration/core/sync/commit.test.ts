import { OvsdbClient } from "ovsdb-client-ts";
import { expect, it, onTestFinished } from "vitest";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";
import { commitPlanned } from "#core/sync/controller/commit";
import { ZoneLockLease } from "#core/sync/controller/zone-lock-lease";
import { startTwoZones } from "#test/harness/zones/zones";

it("sends no planned transaction to NB or the IC databases after the zone lock is lost", async () => {
  const { sandbox, az1 } = await startTwoZones();
  const client = await OvsdbClient.connect({ schema: SCHEMAS.sb, remotes: sandbox.azs.get("az1")?.sb ?? "" });
  onTestFinished(() => client.close());
  // The controller holds the lock, so this client is in the position of a former holder.
  const lease = new ZoneLockLease(client.session, client.lock(ZONE_LOCK));
  for (const database of ["nb", "icNb", "icSb"] as const) {
    const outcome = await commitPlanned(az1.connections, "az1", lease, { database, parts: [] }, "overwrite");
    expect(outcome, database).toEqual({ status: "notLocked" });
  }
});
