import { chmodSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { Session } from "../../src/session/session.ts";
import { ConnectionError, combineErrorKinds } from "../../src/support/errors.ts";
import { startStandalone } from "../fixtures/index.ts";
import { schema, TIMEOUT_MS } from "../session/helpers.ts";

test.each([
  [[], "other"],
  [["wrong-database", "wrong-database"], "wrong-database"],
  [["wrong-database", "other"], "other"],
  [["other", "socket-denied"], "socket-denied"],
] as const)("the kinds %j combine to %s", (kinds, expected) => {
  expect(combineErrorKinds(kinds)).toBe(expected);
});

test("an error has the kind of its cause", () => {
  const cause = new ConnectionError("any wording", { kind: "relay" });
  expect(new ConnectionError("not connected", { cause }).kind).toBe("relay");
});

async function connect(remotes: string, database: string): Promise<void> {
  const session = new Session({ remotes, database, retry: false });
  onTestFinished(() => session.close());
  session.start();
  await session.whenUp({ timeout: TIMEOUT_MS });
}

test("a failure is wrong-database only if every server has other databases", async () => {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  await expect(connect(server.remote, "Other")).rejects.toMatchObject({ kind: "wrong-database" });
  const withMissing = `${server.remote},${server.remote}.missing`;
  await expect(connect(withMissing, "Other")).rejects.toMatchObject({ kind: "other" });
});

// The permissions of a socket do not apply to root.
test.skipIf(process.geteuid?.() === 0)("a socket without permissions is socket-denied", async () => {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  chmodSync(server.remote.slice("unix:".length), 0);
  const remotes = `${server.remote},${server.remote}.missing`;
  await expect(connect(remotes, "Test")).rejects.toMatchObject({ kind: "socket-denied" });
});
