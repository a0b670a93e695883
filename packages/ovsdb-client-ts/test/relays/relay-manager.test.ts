// Tests the `readFrom` option. With this option, replicas read from relays, and writes go to the source
// server.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Log, OvsSchema, SessionOptions } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Cluster, Server } from "../fixtures/index.ts";
import {
  makeTempDirectory,
  NO_ELECTIONS,
  ovsdbClient,
  startCluster,
  startProxy,
  startRelay,
  startSlowLink,
  startStandalone,
  transact,
} from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 20_000 };
const SOURCE_KINDS = ["a server that stands alone", "a follower of a cluster"] as const;

/**
 * Starts a source server and its relays. If the source is a cluster, the relays connect to a Raft follower to
 * maximize the replication lag.
 */
async function startSourceWithRelays(
  kind: (typeof SOURCE_KINDS)[number],
  { count = 1, electionTimer = NO_ELECTIONS } = {},
) {
  const source: Server | Cluster =
    kind === SOURCE_KINDS[0]
      ? await startStandalone({ schema: zoo })
      : await startCluster({ schema: zoo, electionTimer });
  onTestFinished(() => source.stop());
  const leader = "members" in source ? await source.leader() : source;
  const fed = "members" in source ? source.members.find((member) => member !== leader) : source;
  if (fed === undefined) throw new Error("a cluster of one");
  const relays: Server[] = [];
  for (let i = 0; i < count; i++) {
    const relay = await startRelay({ of: fed });
    onTestFinished(() => relay.stop());
    relays.push(relay);
  }
  const remotes = "members" in source ? source.remotes : source.remote;
  return { source, leader, relays, remotes };
}

async function connect(
  remotes: string,
  readFrom: readonly { readonly remote: string }[],
  more: Partial<SessionOptions> = {},
): Promise<OvsdbClient<Zoo>> {
  const client = await OvsdbClient.connect({
    schema: zoo,
    remotes,
    readFrom: readFrom.map(({ remote }) => remote),
    shuffle: false,
    backoff: { min: 20, max: 100 },
    relayRetryInterval: 800,
    probeInterval: 1000,
    ...more,
  });
  onTestFinished(() => client.close());
  return client;
}

async function startServer(schema: OvsSchema = zoo): Promise<Server> {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  return server;
}

function collectWarnings(warnings: string[]): Log {
  return (level, _module, text) => {
    if (level === "warn") warnings.push(text);
  };
}

/** Writes a later version of the schema to a file and returns the file's path. */
function writeNewerSchema(): string {
  const directory = makeTempDirectory();
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "zoo.ovsschema");
  writeFileSync(path, JSON.stringify({ ...zoo, version: "1.1.0" }));
  return path;
}

describe.each(SOURCE_KINDS)("relays of %s", (kind) => {
  test("the replica has its own commits immediately, and other clients' after sync()", async () => {
    const { leader, relays, remotes } = await startSourceWithRelays(kind);
    // Use a long probe interval, so that one second of relay lag on a busy machine does not cause a failover.
    const client = await connect(remotes, relays, { probeInterval: 20_000 });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: relays[0]?.remote, isRelay: true });
    expect(client.session.remote).toBe(leader.remote);
    const names = () => new Set([...replica.table("Keeper")].map(({ name }) => name));
    for (let i = 0; i < 50; i++) {
      const txn = replica.transaction();
      txn.insert("Keeper", { name: `ours${i}` });
      expect((await txn.commit()).status).toBe("committed");
      expect(names()).toContain(`ours${i}`);
      await transact(leader.remote, "Zoo", { op: "insert", table: "Keeper", row: { name: `theirs${i}` } });
      await client.sync();
      expect(names()).toContain(`theirs${i}`);
    }
  });

  test("fails over to the next relay, then to the source, and back to a relay", async () => {
    const { leader, relays, remotes } = await startSourceWithRelays(kind, { count: 2 });
    const client = await connect(remotes, relays);
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    let count = 0;
    /** Checks that the replica reads from the given server and receives a newly written row. */
    const feeds = async (server: Server | undefined, isRelay: boolean) => {
      await vi.waitFor(
        () => expect(client.replicationSource).toMatchObject({ remote: server?.remote, isRelay }),
        WAIT_OPTIONS,
      );
      const name = `keeper ${++count}`;
      await transact(leader.remote, "Zoo", { op: "insert", table: "Keeper", row: { name } });
      await replica.when((current) => current.table("Keeper").index(["name"]).get(name), WAIT_OPTIONS);
    };
    const [first, second] = relays;
    await feeds(first, true);
    await first?.kill("SIGKILL");
    await feeds(second, true);
    await second?.kill("SIGKILL");
    await feeds(leader, false);
    await first?.restart();
    await feeds(first, true);
  });

  test("drops an unresponsive relay whose connection is still open", async () => {
    const { relays, remotes } = await startSourceWithRelays(kind, { count: 2 });
    const client = await connect(remotes, relays);
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    const [first, second] = relays;
    expect(client.replicationSource?.remote).toBe(first?.remote);
    await first?.kill("SIGSTOP");
    onTestFinished(() => first?.kill("SIGCONT"));
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "new" });
    expect((await txn.commit()).status).toBe("committed");
    await replica.when((current) => current.table("Keeper").index(["name"]).get("new"), WAIT_OPTIONS);
    expect(client.replicationSource?.remote).toBe(second?.remote);
  });

  test("does not use a relay with an outdated schema until it has the new one", async () => {
    const { leader, relays, remotes } = await startSourceWithRelays(kind);
    const [relay] = relays;
    const client = await connect(remotes, relays);
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: relay?.remote, isRelay: true });
    await ovsdbClient("convert", leader.remote, writeNewerSchema());
    await vi.waitFor(() => expect(client.serverSchema.version).toBe("1.1.0"), WAIT_OPTIONS);
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "new" });
    await replica.synced(WAIT_OPTIONS);
    expect((await txn.commit()).status).toBe("committed");
    // The replica may have switched to another server.
    await replica.synced(WAIT_OPTIONS);
    expect(replica.table("Keeper").index(["name"]).get("new")).toBeDefined();
    // After a schema conversion, a standalone server keeps sending the old schema to relays until the server
    // is restarted.
    if (kind === SOURCE_KINDS[0]) await leader.restart();
    await relay?.restart();
    await vi.waitFor(
      () => expect(client.replicationSource).toMatchObject({ remote: relay?.remote, isRelay: true }),
      WAIT_OPTIONS,
    );
    await replica.synced(WAIT_OPTIONS);
    expect(replica.table("Keeper").index(["name"]).get("new")).toBeDefined();
  });

  test("replicas are incomplete while the source is down, and catch up afterwards", async () => {
    const { source, leader, relays, remotes } = await startSourceWithRelays(kind, { electionTimer: 1000 });
    const client = await connect(remotes, relays);
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    const all = "members" in source ? source.members : [leader];
    await Promise.all(all.map((server) => server.kill("SIGKILL")));
    await vi.waitFor(() => expect(replica.complete).toBe(false), WAIT_OPTIONS);
    await Promise.all(all.map((server) => server.restart()));
    await replica.synced(WAIT_OPTIONS);
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "new" });
    expect((await txn.commit()).status).toBe("committed");
    // The replica may have switched to another server.
    await replica.synced(WAIT_OPTIONS);
    expect(replica.table("Keeper").index(["name"]).get("new")).toBeDefined();
  });
});

describe("a relay", () => {
  test("with a small constant lag is used despite heavy writes", async () => {
    const source = await startCluster({ schema: zoo, size: 1 });
    onTestFinished(() => source.stop());
    const remote = await startSlowLink(source.remotes, { delay: 200 });
    const relay = await startRelay({ of: { database: "Zoo", remote } });
    onTestFinished(() => relay.stop());
    let count = 0;
    const write = async () => {
      const row = { name: `keeper ${++count}` };
      await transact(source.remotes, "Zoo", { op: "insert", table: "Keeper", row });
    };
    await write();
    const over = new AbortController();
    const writing = (async () => {
      while (!over.signal.aborted) await Promise.all([write(), delay(20)]);
    })();
    const client = await connect(source.remotes, [relay], { probeInterval: 5000 });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    for (let i = 0; i < 3; i++) {
      const name = `keeper ${count - 1}`;
      await client.sync();
      expect(replica.table("Keeper").index(["name"]).get(name)).toBeDefined();
    }
    over.abort();
    await writing;
    expect(client.replicationSource).toMatchObject({ remote: relay.remote, isRelay: true });
  });

  test("is not dropped when its source is slow", async () => {
    const { source, relays, remotes } = await startSourceWithRelays(SOURCE_KINDS[0]);
    if ("members" in source) throw new Error("a cluster");
    const client = await connect(remotes, relays);
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    await source.kill("SIGSTOP");
    onTestFinished(() => source.kill("SIGCONT"));
    await vi.waitFor(() => expect(client.connected).toBe(false), WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: relays[0]?.remote, isRelay: true });
    await source.kill("SIGCONT");
    await replica.synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: relays[0]?.remote, isRelay: true });
  });

  test("delivers each change once across a lost source connection", async () => {
    const { leader, relays, remotes } = await startSourceWithRelays(SOURCE_KINDS[0]);
    const proxy = await startProxy({ target: relays[0]?.remote ?? "" });
    onTestFinished(() => proxy.stop());
    const client = await connect(remotes, [proxy], { probeInterval: 600_000 });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    client.session.forceReconnect("test");
    await replica.synced(WAIT_OPTIONS);
    const told: string[] = [];
    proxy.onMessage(({ text }) => {
      if (text.includes("newcomer")) told.push(text);
    });
    await transact(leader.remote, "Zoo", { op: "insert", table: "Keeper", row: { name: "newcomer" } });
    await client.sync();
    expect(told).toHaveLength(1);
    expect(proxy.connections).toBe(1);
  });

  test.each(["the first contents", "rows that are asked for later"])(
    "gets extra time to send %s",
    async (what) => {
      const { leader, relays, remotes } = await startSourceWithRelays(SOURCE_KINDS[0]);
      const writer = await OvsdbClient.connect({ schema: zoo, remotes: leader.remote });
      const txn = writer.transaction();
      for (let i = 0; i < 400; i++) txn.insert("Keeper", { name: `${i}`.padEnd(10_000, "x") });
      expect((await txn.commit()).status).toBe("committed");
      await writer.close();
      const remote = await startSlowLink(relays[0]?.remote ?? "", { rate: 1500 });
      const client = await connect(remotes, [{ remote }]);
      const replica = client.replica({ Keeper: { where: what === "the first contents" } });
      await vi.waitFor(() => expect(client.replicationSource?.lagMs).not.toBeNull(), WAIT_OPTIONS);
      if (what !== "the first contents") await replica.synced(WAIT_OPTIONS);
      await Promise.all([replica.setConditions({ Keeper: true }), client.sync()]);
      await replica.synced(WAIT_OPTIONS);
      expect(replica.table("Keeper").size).toBe(400);
      expect(client.replicationSource).toMatchObject({ remote, isRelay: true });
    },
  );

  test.each(["asks for other rows on and on", "waits to ask for its contents"])(
    "without a source is dropped after the current probe interval, even if another replica %s",
    async (what) => {
      const source = await startStandalone({ schema: zoo });
      onTestFinished(() => source.stop());
      const proxy = await startProxy({ target: source.remote });
      onTestFinished(() => proxy.stop());
      const relay = await startRelay({ of: { database: "Zoo", remote: proxy.remote } });
      onTestFinished(() => relay.stop());
      const client = await connect(source.remote, [relay], { probeInterval: 600_000 });
      const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
      const other = await client.replica({ Keeper: {} }, { onReload: () => {} }).synced(WAIT_OPTIONS);
      if (what === "waits to ask for its contents") client.session.forceReconnect("test");
      await replica.synced(WAIT_OPTIONS);
      expect(client.replicationSource?.isRelay).toBe(true);
      proxy.stall();
      client.setProbeInterval(1000);
      const ask = (n: number): Promise<void> =>
        other.setConditions({ Keeper: [["name", "==", `${n}`]] }).then(
          () => ask(n + 1),
          () => {},
        );
      void ask(0);
      await expect(client.sync(WAIT_OPTIONS)).rejects.toThrow("more than 1 s behind its source");
    },
  );

  test("of another database is not used", async () => {
    const singleRowTable = { columns: { name: { type: "string" } }, isRoot: true, maxRows: 1 } as const;
    const schema = { ...zoo, tables: { ...zoo.tables, Owner: singleRowTable } };
    const [ownServer, foreignServer] = await Promise.all(
      ["ours", "theirs"].map((name) =>
        startStandalone({ schema, seed: (txn) => void txn.insert("Owner", { name }) }),
      ),
    );
    if (ownServer === undefined || foreignServer === undefined) throw new Error("two servers");
    onTestFinished(() => ownServer.stop());
    onTestFinished(() => foreignServer.stop());
    const relay = await startRelay({ of: foreignServer });
    onTestFinished(() => relay.stop());
    const client = await connect(ownServer.remote, [relay]);
    await transact(foreignServer.remote, "Zoo", { op: "insert", table: "Keeper", row: { name: "stranger" } });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect([...replica.table("Keeper")]).toEqual([]);
    expect(client.replicationSource).toMatchObject({ remote: ownServer.remote, isRelay: false });
  });

  test("is not replaced by a standalone server with the same schema", async () => {
    const [source, other] = [await startServer(), await startServer()];
    const warnings: string[] = [];
    const client = await connect(source.remote, [other], { log: collectWarnings(warnings) });
    await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: source.remote, isRelay: false });
    expect(warnings).toContain(
      `${other.remote}: not a relay (service model: standalone); not reading from this server`,
    );
    expect(warnings).toContain(`no usable relay in ${other.remote}; reading from ${source.remote}`);
  });

  test("of a copy with the same row UUIDs is not used", async () => {
    const owner = { columns: { name: { type: "string" } }, isRoot: true, maxRows: 1 } as const;
    const schema = { ...zoo, tables: { ...zoo.tables, Owner: owner } };
    const [source, copy] = [await startServer(schema), await startServer(schema)];
    const insert = { op: "insert", table: "Owner", row: {}, uuid: randomUUID() };
    for (const { remote } of [source, copy]) await transact(remote, "Zoo", insert);
    const relay = await startRelay({ of: copy });
    onTestFinished(() => relay.stop());
    const client = await connect(source.remote, [relay]);
    await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: source.remote, isRelay: false });
  });

  test("that does not show a confirmed write is dropped", async () => {
    const [source, other] = [await startServer(), await startServer()];
    const relays = [await startRelay({ of: other }), await startRelay({ of: other })];
    for (const relay of relays) onTestFinished(() => relay.stop());
    const warnings: string[] = [];
    const client = await connect(source.remote, relays, { log: collectWarnings(warnings) });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource?.isRelay).toBe(true);
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "new" });
    expect((await txn.commit()).status).toBe("committed");
    await replica.when((current) => current.table("Keeper").index(["name"]).get("new"), WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: source.remote, isRelay: false });
    for (const { remote } of relays)
      expect(warnings.join("\n")).toContain(`${remote}: relay is missing writes committed on its source`);
  });

  test("is used when the client requires a cluster ID", async () => {
    const source = await startCluster({ schema: zoo, size: 1 });
    onTestFinished(() => source.stop());
    const relay = await startRelay({ of: { database: "Zoo", remote: source.remotes } });
    onTestFinished(() => relay.stop());
    const clusterId = (await source.members[0]?.appctl("cluster/cid", "Zoo"))?.trim();
    const client = await connect(source.remotes, [relay], { clusterId, probeInterval: 600_000 });
    await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: relay.remote, isRelay: true });
  });

  test("does not delay a commit beyond its timeout", async () => {
    const { relays, remotes } = await startSourceWithRelays(SOURCE_KINDS[0]);
    const client = await connect(remotes, relays, { probeInterval: 600_000 });
    const replica = await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    await relays[0]?.kill("SIGSTOP");
    onTestFinished(() => relays[0]?.kill("SIGCONT"));
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "new" });
    expect((await txn.commit({ timeout: 500 })).status).toBe("committed");
  });

  test.each([
    ["uses the same probe interval as its source", '"echo"'],
    ["gets an earlier lag check when the probe interval is shortened", '"commit"'],
  ])("%s", async (_, question) => {
    const { relays, remotes } = await startSourceWithRelays(SOURCE_KINDS[0]);
    const proxy = await startProxy({ target: relays[0]?.remote ?? "" });
    onTestFinished(() => proxy.stop());
    // The intervals are long, so that no periodic check of the relay's lag runs during the test.
    const rarely = { probeInterval: 600_000, relayRetryInterval: 600_000 };
    const client = await connect(remotes, [proxy], rarely);
    await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    const probed = new Promise<void>((resolve) => {
      proxy.onMessage(({ from, text }) => {
        if (from === "client" && text.includes(question)) resolve();
      });
    });
    client.setProbeInterval(1000);
    await probed;
  });

  test("is not retried after the client is closed", async () => {
    const source = await startStandalone({ schema: zoo });
    onTestFinished(() => source.stop());
    const path = join(source.dir, "relay");
    const client = await connect(source.remote, [{ remote: `unix:${path}` }], { probeInterval: 600_000 });
    await client.replica({ Keeper: {} }).synced(WAIT_OPTIONS);
    expect(client.replicationSource).toMatchObject({ remote: source.remote, isRelay: false });
    const listener = createServer().listen(path);
    onTestFinished(() => void listener.close());
    const [socket] = await once(listener, "connection");
    await client.close();
    await once(socket.resume(), "close");
  });
});
