import { expect, test } from "vitest";
import { Challenge, isLockHeld } from "#core/connection/lock-probes";
import { ChallengeResponder } from "#core/sync/controller/challenge-responder";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const LIMITS = { timeout: WAIT_TIMEOUT_MS };
const LOCKS = { request: "request", responses: ["response1", "response2"] };

async function connectPair() {
  const { server, remote } = await startCombinedServer();
  const [prober, other] = [await connectTestClient("sb", remote), await connectTestClient("sb", remote)];
  return { server, session: prober.session, other };
}

test("a probe finds a held lock, and leaves a free lock free", async () => {
  const { session, other } = await connectPair();
  expect(await isLockHeld(session, "a", LIMITS)).toBe(false);
  await other.lock("a").acquire(LIMITS);
  expect([await isLockHeld(session, "a", LIMITS), await isLockHeld(session, "b", LIMITS)]).toEqual([
    true,
    false,
  ]);
});

test("a probe of a backup server fails permanently", async () => {
  const { server, session } = await connectPair();
  await server.appctl("ovsdb-server/set-active-ovsdb-server", "unix:/nonexistent");
  await server.appctl("ovsdb-server/connect-active-ovsdb-server");
  await expect(isLockHeld(session, "a", LIMITS)).rejects.toMatchObject({
    name: "LeaderError",
    isTransient: false,
  });
});

test("a challenge waits until the responder is prepared, and is sent only once", async () => {
  const { session, other } = await connectPair();
  const pending: (() => void)[] = [];
  new ChallengeResponder(other.session, () => new Promise((resolve) => pending.push(resolve))).setLocks(
    LOCKS,
  );
  const respond = async () => {
    await other.sync();
    pending.shift()?.();
    await other.sync();
    await other.sync();
    await session.request("echo", []);
  };
  await respond();
  const challenge = new Challenge(LOCKS);
  expect([await challenge.poll(session, LIMITS), await challenge.poll(session, LIMITS)]).toEqual([
    "waiting",
    "waiting",
  ]);
  await respond();
  expect([await challenge.poll(session, LIMITS), pending]).toEqual(["answered", []]);
  challenge.end();
  expect(LOCKS.responses.filter((name) => session.lock(name).requested)).toEqual([]);
});

test("a challenge is blocked while other challengers have all response locks", async () => {
  const { session, other } = await connectPair();
  await other.lock("response1").acquire(LIMITS);
  const [first, second] = [new Challenge(LOCKS), new Challenge(LOCKS)];
  expect([await first.poll(session, LIMITS), await second.poll(session, LIMITS)]).toEqual([
    "waiting",
    "blocked",
  ]);
  expect(LOCKS.responses.filter((name) => session.lock(name).requested)).toEqual(["response2"]);
});

test("a lost connection is not a response", async () => {
  const { session } = await connectPair();
  const challenge = new Challenge(LOCKS);
  await challenge.poll(session, LIMITS);
  session.forceReconnect("test");
  await expect(challenge.poll(session, LIMITS)).rejects.toThrow();
});
