// Tests the mechanisms of the liveness probe. The commands that use it are tested for each kind of fault.
import { once } from "node:events";
import { statSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { OvsdbClient } from "ovsdb-client-ts";
import { Session } from "ovsdb-client-ts/internal";
import { startCluster, startRelay, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { Challenge, isLockHeld } from "#core/connection/lock-probes";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";
import { getIcSbChallengeLocks, SB_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import { ChallengeResponder } from "#core/sync/controller/challenge-responder";
import type { LivenessOptions } from "#deployment/probes/probe-liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import { openSession } from "#operations/pipeline/session/open-session";
import { isControllerResponding } from "#operations/zone/lost-zone";
import type { Sandbox } from "#sandbox/index";
import { switchToBackupMode } from "#test/harness/databases/backup-mode";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { startTestSandbox, startTwoZones, writeDatabase } from "#test/harness/zones/zones";

const timeout = WAIT_TIMEOUT_MS;
const RESPONDED = { state: "working" };
const toTarget = (remotes: string) => ({ remotes, tls: {} });

function getTargets({ icNb, icSb, azs }: Sandbox) {
  const zones = [...azs].map(([name, { nb, sb }]) => ({ name, nb: toTarget(nb), sb: toTarget(sb) }));
  return { icNb: toTarget(icNb), icSb: toTarget(icSb), zones };
}

async function openSb(remotes: string): Promise<Session> {
  const session = new Session({ remotes, database: SCHEMAS.sb.name });
  onTestFinished(() => session.close());
  session.start();
  await session.whenUp({ timeout });
  return session;
}

test("more concurrent probes than response locks all get a response, and write nothing", async () => {
  const { sandbox, az1, settled } = await startTwoZones();
  await settled();
  const files = [sandbox.icNb, sandbox.icSb, ...[...sandbox.azs.values()].flatMap(({ nb, sb }) => [nb, sb])];
  const readSizes = () => files.map((remote) => statSync(remote.replace(/^unix:(.*)\.sock$/, "$1.db")).size);
  const sizes = readSizes();
  const probes = Array.from({ length: 20 }, () => probeLiveness(getTargets(sandbox), { timeout }));
  const zone = {
    activeController: "ovn-ic-tools",
    controller: RESPONDED,
    northd: { state: "not-tested" },
  };
  for (const { zones } of await Promise.all(probes)) expect(zones).toMatchObject([zone, zone]);
  expect(readSizes()).toEqual(sizes);
  expect(az1.state).toBe("active");
});

test("a zone without configured databases is probed through IC-SB, and an increment tests ovn-northd", async () => {
  const { sandbox } = await startTwoZones();
  const targets = getTargets(sandbox);
  const options = { timeout, increment: true };
  const { zones } = await probeLiveness({ ...targets, zones: targets.zones.slice(0, 1) }, options);
  expect(zones).toMatchObject([
    { zone: "az1", configIndex: 0, controller: RESPONDED, northd: RESPONDED },
    { zone: "az2", configIndex: null, controller: RESPONDED, northd: { state: "unknown" } },
  ]);
  expect(zones[0]?.gateways).toMatchObject([{ name: "gw1", liveness: { state: "unknown" } }]);
});

test("a silent peer fails only a probe with an increment, and only if it has acknowledged one", async () => {
  const { sandbox, az1, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const probe = async (increment: boolean, limits: ConnectionLimits, ...zones: string[]) =>
    (await probeLiveness({ ...getTargets(sandbox), zones: [] }, { ...limits, increment, zones })).zones.map(
      ({ controller }) => controller,
    );
  const silent = { state: "unknown", isUntestable: true };
  await az1.close();
  expect(await probe(true, { timeout }, "az2")).toMatchObject([RESPONDED]);
  await az2.waitUntil(() => az2.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  await az2.close();
  const expiring = createExpiringLimits(/^controller az[12]:/);
  expect(await probe(true, expiring, "az1", "az2")).toMatchObject([
    silent,
    { state: "not-working", text: expect.stringContaining("is not responding (nb_ic_cfg") },
  ]);
  // A frozen controller keeps its request lock.
  const frozen = new Session({ remotes: sandbox.icSb, database: SCHEMAS.icSb.name });
  onTestFinished(() => frozen.close());
  frozen.start();
  await frozen.lock(getIcSbChallengeLocks("az1").request).acquire();
  expect(await probe(false, { timeout }, "az1", "az2")).toMatchObject([silent, silent]);
  // A zone that runs from cron publishes this key, and OVN's controller does not remove it.
  await sandbox.run("ovn-ic-sbctl", ["set", "Gateway", "gw2", "external_ids:interconn-grace-seconds=300"]);
  expect(await probe(true, expiring, "az2")).toMatchObject([
    { state: "not-working", text: expect.stringContaining("may run from cron") },
  ]);
  const options = { ...expiring, increment: true, zones: ["az2"], allowsCronPeers: true };
  expect(await probeLiveness({ ...getTargets(sandbox), zones: [] }, options)).toMatchObject({
    zones: [{ controller: { ...silent, text: expect.stringContaining("cron") } }],
  });
});

test("a controller that never finishes its route changes responds, and confirms a gateway", async () => {
  const { sandbox, az2, nbctl, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  await settled();
  // Without planning, the work queue stays occupied, as it does under continuous route changes.
  vi.spyOn(az2.scheduler, "planNext").mockReturnValue([]);
  await nbctl("az2", "lr-route-add", "lr1", "10.77.0.0/24", "10.0.2.9");
  await az2.waitUntil(() => az2.scheduler.hasBacklog, AbortSignal.timeout(timeout));
  const probe = async (options: Partial<LivenessOptions>) =>
    (
      await probeLiveness(
        { ...getTargets(sandbox), zones: [] },
        { timeout, increment: true, zones: ["az2"], ...options },
      )
    ).zones[0]?.controller;
  expect(await probe({})).toMatchObject(RESPONDED);
  expect(await probe({ awaitedGateways: ["gw1"] })).toMatchObject(RESPONDED);
  const expiring = createExpiringLimits(/^controller az2: .*nb_ic_cfg/);
  expect(await probe({ awaitsBacklog: true, ...expiring })).not.toMatchObject(RESPONDED);
});

test("a controller that answers only the challenge is not taken for that of a lost zone", async () => {
  await using icNb = await startStandalone({
    schema: SCHEMAS.icNb,
    seed: (txn) => void txn.insert("IC_NB_Global", {}),
  });
  await using icSb = await startStandalone({
    schema: SCHEMAS.icSb,
    seed: (txn) => void txn.insert("Availability_Zone", { name: "az3" }),
  });
  await using controller = await OvsdbClient.connect({ remotes: icSb.remote, schema: SCHEMAS.icSb });
  new ChallengeResponder(controller.session, () => {}).setLocks(getIcSbChallengeLocks("az3"));
  const session = await openSession({ icNb: icNb.remote, icSb: icSb.remote });
  onTestFinished(() => session.close());
  expect(await isControllerResponding(session, "az3", {})).toBe(true);
});

test("challengers do not take each other for a responder, and a suspended one blocks no other", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const sb = sandbox.azs.get("az1")?.sb ?? "";
  const sessions = await Promise.all([sb, sb, sb, sb].map(openSb));
  const challenges = sessions.map((session) => ({ session, challenge: new Challenge(SB_CHALLENGE_LOCKS) }));
  const pollAll = () =>
    Promise.all(challenges.map(({ session, challenge }) => challenge.poll(session, { timeout })));
  await pollAll();
  await Promise.all(sessions.map((session) => session.request("echo", [])));
  expect(new Set(await pollAll())).toEqual(new Set(["waiting"]));

  const suspended = await openSb(sb);
  suspended.lock(SB_CHALLENGE_LOCKS.responses[0] ?? "").request();
  new ChallengeResponder(await openSb(sb), () => {}).setLocks(SB_CHALLENGE_LOCKS);
  await waitUntil(async () => (await pollAll()).every((state) => state === "answered"), "all are answered");
  const [late, session] = [new Challenge(SB_CHALLENGE_LOCKS), await openSb(sb)];
  await waitUntil(
    async () => (await late.poll(session, { timeout })) === "answered",
    "a later one is answered",
  );
});

/** Calls `isLockHeld` on a new connection to an SB. */
async function probeSbLock(remotes: string, lock: string): Promise<boolean> {
  const session = new Session({ remotes, database: SCHEMAS.sb.name, retry: false });
  try {
    session.start();
    await session.whenUp({ timeout });
    return await isLockHeld(session, lock, { timeout });
  } finally {
    await session.close();
  }
}

test("concurrent lock probes find no owner, and a suspended probe does not delay a controller", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const sb = sandbox.azs.get("az1")?.sb ?? "";
  const probe = (remotes: string) => probeSbLock(remotes, ZONE_LOCK);
  for (let round = 0; round < 10; round++)
    expect(await Promise.all([sb, sb, sb, sb].map(probe))).toEqual([false, false, false, false]);
  const probeRepeatedly = async () => {
    const session = await openSb(sb);
    for (let round = 0; round < 200; round++)
      expect(await isLockHeld(session, ZONE_LOCK, { timeout })).toBe(false);
  };
  await Promise.all(Array.from({ length: 12 }, probeRepeatedly));

  // The proxy stops forwarding after the request for the zone lock, as if the probing process were suspended.
  const proxy = createServer((client) => {
    const server = connect(sb.replace("unix:", ""));
    onTestFinished(() => void [client.destroy(), server.destroy()]);
    server.pipe(client);
    client.on("data", (chunk) => {
      server.write(chunk);
      if (!chunk.includes(`["${ZONE_LOCK}"]`)) return;
      client.pause();
      server.unpipe(client);
      proxy.emit("suspended");
    });
  });
  const path = join(createTempDirectory(), "proxy.sock");
  await once(proxy.listen(path), "listening");
  onTestFinished(() => void proxy.close());
  probe(`unix:${path}`).catch(() => {});
  await once(proxy, "suspended");
  expect(await probe(sb)).toBe(false);
  // A controller registers its zone only while it holds the zone lock.
  await sandbox.startController("az1", "c");
  expect(await probe(sb)).toBe(true);
});

test("the zone lock is found on the leader of a clustered SB, and is unknown with only a follower", async () => {
  const cluster = await startCluster({ schema: SCHEMAS.sb, electionTimer: 5000 });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader).map(({ remote }) => remote);
  const remotes = [...followers, leader.remote].join();
  const probe = async (sb: string, limits: ConnectionLimits = { timeout }) => {
    const missing = toTarget("unix:/nonexistent");
    const zones = [{ name: "az1", nb: null, sb: toTarget(sb) }];
    return (await probeLiveness({ icNb: missing, icSb: missing, zones }, limits)).zones[0]?.controller;
  };
  const expiring = createExpiringLimits(/^(controller|northd) az1: is stopped or paused/);
  await waitUntil(
    async () => (await probe(remotes, expiring))?.state === "not-working",
    "no controller is found",
  );
  await (await openSb(remotes)).lock(ZONE_LOCK).acquire();
  expect(await probe(remotes, createExpiringLimits(/^northd az1:/))).toMatchObject({
    state: "not-tested",
  });
  expect(await probe(followers[0] ?? "")).toMatchObject({ state: "unknown" });
});

test("a read-only server and relays make a controller unknown, and the hint names the cause", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const probe = async (sb: string) => {
    const zones = [{ name: "az1", nb: null, sb: toTarget(sb) }];
    return (await probeLiveness({ ...getTargets(sandbox), zones }, { timeout })).zones[0]?.controller;
  };
  const unknown = (hint: string) => ({ state: "unknown", hint: expect.stringContaining(hint) });
  const backup = sandbox.azs.get("az1")?.sb ?? "";
  await switchToBackupMode(backup);
  expect(await probe(backup)).toMatchObject(unknown("not read-only"));
  const source = await startStandalone({ schema: SCHEMAS.sb });
  onTestFinished(() => source.stop());
  const relay = await startRelay({ of: source });
  onTestFinished(() => relay.stop());
  for (const remotes of [relay.remote, `${relay.remote},unix:/nonexistent`])
    expect(await probe(remotes)).toMatchObject(unknown("instead of a relay"));
});

test("an unconfigured zone whose controller ignores nb_ic_cfg does not stay failed after an increment", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false, schemas: writeNewestSchemas() });
  await sandbox.startController("az1", "c");
  await writeDatabase(SCHEMAS.icNb, sandbox.icNb, (transaction) => {
    for (const { _uuid } of transaction.rows("IC_NB_Global")) transaction.delete("IC_NB_Global", _uuid);
    transaction.insert("IC_NB_Global", { nb_ic_cfg: 1 });
  });
  const { zones } = await probeLiveness({ ...getTargets(sandbox), zones: [] }, { timeout });
  expect(zones).toMatchObject([{ zone: "az1", controller: { state: "unknown" } }]);
});

test("a cancelled probe opens no further connection", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const cancellation = new AbortController();
  const probe = probeLiveness(getTargets(sandbox), { timeout, signal: cancellation.signal });
  cancellation.abort();
  expect((await probe).zones).toMatchObject([{ controller: { text: expect.stringContaining("cancelled") } }]);
});
