// Tests changes to the remotes of a running session.

import { expect, test } from "vitest";
import {
  attachRecorder,
  createTestDirectory,
  startSession,
  startTestServer,
  TIMEOUT_MS,
  waitForState,
} from "./helpers.ts";

test("switches immediately if the connected remote is removed", async () => {
  const [first, second] = [await startTestServer(), await startTestServer()];
  const session = startSession({ remotes: first.remote, backoff: { min: 60_000, max: 60_000 } });
  const recorder = attachRecorder(session);
  await session.whenUp({ timeout: TIMEOUT_MS });
  session.setRemotes([second.remote, first.remote]);
  expect(session.remote).toBe(first.remote);
  expect(recorder.events).toEqual(["up"]);
  session.setRemotes(second.remote);
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect(session.remote).toBe(second.remote);
  expect(recorder.events).toEqual(["up", "down", "up"]);
  expect(recorder.errors[0]?.message).toContain("remotes changed");
});

test("tries a new remote immediately during backoff", async () => {
  const server = await startTestServer();
  const session = startSession({
    remotes: `unix:${createTestDirectory()}/nobody`,
    backoff: { min: 60_000, max: 60_000 },
  });
  await waitForState(session, "backoff");
  session.setRemotes(server.remote);
  await session.whenUp({ timeout: TIMEOUT_MS });
});

test("switches from a passive remote to an active one and back", async () => {
  const passive = `punix:${createTestDirectory()}/listen`;
  const server = await startTestServer({ extraArgs: [`--remote=${passive.slice(1)}`] });
  const session = startSession({ remotes: passive });
  await session.whenUp({ timeout: TIMEOUT_MS });
  session.setRemotes(server.remote);
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect(session.remote).toBe(server.remote);
  session.setRemotes(passive);
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect(session.remote).not.toBe(server.remote);
});

test("an invalid remote changes nothing", async () => {
  const server = await startTestServer();
  const session = startSession({ remotes: server.remote });
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect(() => session.setRemotes("nowhere")).toThrow("nowhere");
  expect(() => session.setRemotes(`${server.remote},ptcp:1`)).toThrow(
    "cannot be combined with other remotes",
  );
  expect(session.connected).toBe(true);
});
