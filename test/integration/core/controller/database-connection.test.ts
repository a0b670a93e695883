import { createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { DatabaseConnection } from "#core/sync/controller/connections";
import { startCombinedServer } from "#test/harness/databases/combined-server";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

function createConnection(remotes: string, retry = true) {
  const connection = new DatabaseConnection(SCHEMAS.nb, remotes, { retry }, { Address_Set: {} }, [
    "Address_Set",
  ]);
  onTestFinished(() => connection.client.close());
  return connection;
}

test("a connection has a failure before its first attempt and after an error, until its rows are loaded", async () => {
  const { remote } = await startCombinedServer();
  const connection = createConnection(remote);
  expect(connection.failure).toBe("no connection attempt yet");
  connection.client.start();
  await connection.replica.synced();
  expect([connection.failure, connection.schemaChanged(), connection.schemaChanged()]).toEqual([
    null,
    true,
    false,
  ]);
  connection.client.session.forceReconnect("test");
  expect(connection.failure).toBe(`${remote}: test`);
  await waitUntil(() => connection.failure === null, "the rows are loaded again");
});

test("a peer that does not speak OVSDB is unusable, but a missing server is not", async () => {
  const path = join(createTempDirectory(), "http");
  const peer = createServer((socket) =>
    socket.on("error", () => {}).once("data", () => socket.end("HTTP/1.1 400 Bad Request\r\n")),
  );
  await new Promise<void>((resolve) => peer.listen(path, resolve));
  onTestFinished(() => void peer.close());
  const isUnusable = async (remotes: string) => {
    const connection = createConnection(remotes, false);
    connection.client.start();
    await connection.client.session.closed;
    return connection.allRemotesUnusable;
  };
  const [http, missing] = [`unix:${path}`, "unix:/nonexistent"];
  expect(await Promise.all([http, missing, `${http},${missing}`].map(isUnusable))).toEqual([
    true,
    false,
    false,
  ]);
});

test.each([
  [1999, false],
  [2000, true],
])("the reload of %i rows requests the initial sync lock: %s", async (count, usesLock) => {
  const { remote, run } = await startCombinedServer();
  await run(
    "nb",
    ...Array.from({ length: count }, (_, i) => ({
      op: "insert",
      table: "Address_Set",
      row: { name: `s${i}` },
    })),
  );
  const { client, replica, syncLock } = createConnection(remote);
  client.start();
  await replica.synced();
  if (syncLock === null) throw new Error("the connection has no sync lock");
  const runExclusive = vi.spyOn(syncLock, "runExclusive");
  client.session.forceReconnect("test");
  await waitUntil(() => replica.complete, "the rows are loaded again");
  expect(runExclusive).toHaveBeenCalledTimes(Number(usesLock));
});
