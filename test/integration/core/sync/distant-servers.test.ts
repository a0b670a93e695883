/** The controller's locks and connection checks, with late replies and with competing clients. */
import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, it, onTestFinished, vi } from "vitest";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";
import { SB_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import { ChallengeResponder } from "#core/sync/controller/challenge-responder";
import { ConnectionHealth } from "#core/sync/controller/connection-health";
import { ZoneLockLease } from "#core/sync/controller/zone-lock-lease";

async function connect(remotes: string) {
  const client = await OvsdbClient.connect({ schema: SCHEMAS.sb, remotes });
  onTestFinished(() => client.close());
  return client;
}

it("confirms the zone lock if every reply takes longer than the lease, until the lock is lost", async () => {
  await using server = await startStandalone({ schema: SCHEMAS.sb });
  const [client, other] = [await connect(server.remote), await connect(server.remote)];
  const lease = new ZoneLockLease(client.session, client.lock(ZONE_LOCK));
  await client.lock(ZONE_LOCK).acquire();
  let now = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1100));
  onTestFinished(() => clock.mockRestore());
  expect(await lease.isHeld()).toBe(true);
  await other.lock(ZONE_LOCK).steal();
  expect(await lease.isHeld()).toBe(false);
});

it("a connection is stable if each reply misses one check, but not if it misses two", async () => {
  await using server = await startStandalone({ schema: SCHEMAS.sb });
  const client = await connect(server.remote);
  const health = new ConnectionHealth(client);
  for (let round = 0; round < 3; round++) {
    await client.sync();
    health.check(true, true);
    health.check(true, true);
  }
  expect(health.isStable).toBe(true);
  health.check(true, true);
  expect(health.isStable).toBe(false);
});

it("two live responders do not keep stealing the request lock from each other", async () => {
  await using server = await startStandalone({ schema: SCHEMAS.sb });
  const onAcquired = vi.fn();
  const instances = [await connect(server.remote), await connect(server.remote)].map((client) => ({
    client,
    responder: new ChallengeResponder(client.session, onAcquired),
  }));
  for (let round = 0; round < 5; round++)
    for (const { client, responder } of instances) {
      responder.setLocks(SB_CHALLENGE_LOCKS);
      await responder.overtakeHolder();
      await client.sync();
    }
  expect(onAcquired).toHaveBeenCalledTimes(2);
});
