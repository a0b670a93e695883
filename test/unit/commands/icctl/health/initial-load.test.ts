/** Tests for how long a monitor counts as loading, which holds back the alerts about its databases. */
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { InitialLoad } from "#commands/icctl/health/initial-load";
import { ConnectionPool } from "#core/connection/connection-pool";
import { LiveDeployment, needInterconnection } from "#deployment/reader/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

test("a database that stays silent counts as loading only until the timeout", async () => {
  const socket = join(createTempDirectory(), "silent.sock");
  const server = createServer((connection) => connection.resume().on("error", () => {})).listen(socket);
  await once(server, "listening");
  const [timeout, silent] = [1_800_000, { remotes: `unix:${socket}` }];
  const pool = new ConnectionPool({ timeout });
  onTestFinished(async () => {
    await pool.close();
    server.close();
  });
  const clients = pool.openAll({ icNb: silent, icSb: silent, zones: [] }, { retry: true });
  const { databases } = new LiveDeployment(clients, needInterconnection(), { pool, timeout }).replicas;
  const [short, long] = [new InitialLoad(databases, 1), new InitialLoad(databases, timeout)];
  expect(await short.waitUntilSilent(new AbortController().signal)).toHaveLength(2);
  expect([short.isRunning, long.isRunning]).toEqual([false, true]);
});
