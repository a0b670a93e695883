// The time limits of reads over a slow link.
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { icNb } from "#core/schema/ic-nb";
import { dumpServers } from "#deployment/reader/dump-database";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { WideAreaNetwork } from "#test/harness/wan/wide-area-network";

const timeout = 2000;
const selection = { Transit_Switch: true } as const;

/** Connects to a database whose transfer takes twice the timeout. */
async function connectSlowly(measuresSilence: boolean) {
  const server = await startStandalone({
    schema: icNb,
    tcp: true,
    seed: (txn) => void txn.insert("Transit_Switch", { name: "x".repeat(200_000) }),
  });
  const network = new WideAreaNetwork();
  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS, measuresSilence });
  onTestFinished(async () => {
    await pool.close();
    network.close();
    await server.stop();
  });
  const link = await network.addLink(server.remotes.tcp ?? "");
  const endpoint = { remotes: link.remote, tls: {} };
  const client = pool.open("icNb", endpoint);
  await client.ready({ timeout: WAIT_TIMEOUT_MS });
  link.bytesPerSecond = 50_000;
  return {
    link,
    pool,
    client,
    dump: () => dumpServers(pool.getServers("icNb", endpoint), { pool, timeout, selection }),
  };
}

test("a reply that keeps arriving outlasts the default limit, but not an explicit one", async () => {
  const [byDefault, explicit] = await Promise.all([connectSlowly(true), connectSlowly(false)]);
  expect(await Promise.all([byDefault.dump(), explicit.dump()])).toMatchObject([
    { tables: { Transit_Switch: [{}] } },
    { reason: expect.stringContaining("no reply to transact within 2 s") },
  ]);
  // Without these requests, the server's inactivity probe would end a longer transfer.
  expect(byDefault.link.connections[0]?.sent).toContain('"echo"');
});

test("a server that answers only keepalives counts as silent", async () => {
  const { pool, client } = await connectSlowly(true);
  const keepalives = setInterval(() => client.sync().catch(() => {}), 50);
  onTestFinished(() => clearInterval(keepalives));
  const wait = { op: "wait", table: "Transit_Switch", where: [], columns: ["name"], until: "==", rows: [] };
  const read = pool.read(client.session, 500, (limits) =>
    client.session.request("transact", [icNb.name, wait], limits),
  );
  await expect(read).rejects.toThrow("no reply for 0.5 s");
});
