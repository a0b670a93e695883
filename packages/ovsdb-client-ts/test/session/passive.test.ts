import { createServer } from "node:net";
import { describe, expect, test, vi } from "vitest";
import { Session } from "../../src/session/session.ts";
import { attachRecorder, startSession, startTestServer, TIMEOUT_MS, waitForState } from "./helpers.ts";

describe("passive", () => {
  test("accepts a server's connection and its reconnect", async () => {
    const port = 15_000 + Math.floor(Math.random() * 17_000);
    const session = startSession({ remotes: `ptcp:${port}:127.0.0.1` });
    const recorder = attachRecorder(session);
    await waitForState(session, "listening");
    const server = await startTestServer({ extraArgs: [`--remote=tcp:127.0.0.1:${port}`] });
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(session.remote).toMatch(/^tcp:127\.0\.0\.1:\d+$/);
    expect(await session.request("list_dbs", [])).toEqual(["Test", "_Server"]);
    await server.kill("SIGKILL");
    await waitForState(session, "listening");
    await server.restart();
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(recorder.events).toEqual(["up", "down", "up"]);
  });

  test("must be the only remote", () => {
    expect(() => new Session({ remotes: "ptcp:1,unix:/s", database: "Test" })).toThrow(
      'remote "ptcp:1": a passive remote cannot be combined with other remotes',
    );
  });

  test("retries if the port is in use", async () => {
    const blocker = createServer();
    await new Promise<void>((resolve) => blocker.listen(0, "127.0.0.1", resolve));
    const address = blocker.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    const session = startSession({ remotes: `ptcp:${port}:127.0.0.1` });
    await waitForState(session, "backoff");
    await vi.waitFor(
      () => expect(session.lastError).toMatchObject({ reason: "Address already in use" }),
      TIMEOUT_MS,
    );
    await new Promise((resolve) => blocker.close(resolve));
    const server = await startTestServer({ extraArgs: [`--remote=tcp:127.0.0.1:${port}`] });
    expect(server.up).toBe(true);
    await session.whenUp({ timeout: TIMEOUT_MS });
  });
});
