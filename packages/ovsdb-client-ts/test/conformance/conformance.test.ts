// Runs the same behavior checks over every transport, server type and monitor method.

import { rmSync } from "node:fs";
import type { CommitResult, MonitorMethod, Replica, Uuid } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Certificates } from "../fixtures/index.ts";
import {
  makeCertificates,
  makeTempDirectory,
  NO_ELECTIONS,
  startCluster,
  startRelay,
  startStandalone,
} from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

type Transport = "unix" | "tcp" | "ssl";
type Remotes = Readonly<Record<Transport, string>>;

/** A configuration under test. The tests share a database, so each test uses a unique label. */
interface ConnectionSetup {
  readonly label: string;
  connect(): Promise<OvsdbClient<Zoo>>;
  /**
   * Creates a replica for a second client. This replica receives changes only through updates from the
   * server.
   */
  replicate(client: OvsdbClient<Zoo>): Promise<Replica<Zoo>>;
}

interface Case {
  readonly promise: string;
  /** The server types for which the check runs. Default: all. */
  readonly kinds?: readonly string[];
  run(setup: ConnectionSetup): Promise<void>;
}

function getCommittedUuid<T extends string>(result: CommitResult, uuid: Uuid<T>): Uuid<T> {
  if (result.status !== "committed") throw new Error(`not committed: ${JSON.stringify(result)}`);
  return result.uuids.get(uuid) as Uuid<T>;
}

async function openTwoReplicas(setup: ConnectionSetup): Promise<[Replica<Zoo>, Replica<Zoo>]> {
  const clients = await Promise.all([setup.connect(), setup.connect()]);
  const [a, b] = await Promise.all(clients.map((client) => setup.replicate(client)));
  if (a === undefined || b === undefined) throw new Error("expected two clients");
  return [a, b];
}

const cases: readonly Case[] = [
  {
    promise: "a commit is visible in its own replica immediately and in others eventually",
    async run(setup) {
      const [writer, reader] = await openTwoReplicas(setup);
      const txn = writer.transaction();
      const uuid = txn.insert("Cage", {
        label: setup.label,
        few: ["f"],
        strings: ["a"],
        options: { k: "1" },
      });
      const cage = getCommittedUuid(await txn.commit(), uuid);
      expect(writer.table("Cage").get(cage)?.strings).toEqual(["a"]);
      expect((await reader.when((r) => r.table("Cage").get(cage))).options).toEqual(new Map([["k", "1"]]));
      const change = writer.transaction();
      change.mutate("Cage", cage, "strings", "insert", ["b"]);
      change.setKey("Cage", cage, "options", "k", "2");
      change.update("Cage", cage, { number: 2n ** 62n });
      expect((await change.commit()).status).toBe("committed");
      await reader.when((r) => r.table("Cage").get(cage)?.number === 2n ** 62n);
      expect(reader.table("Cage").get(cage)).toEqual(writer.table("Cage").get(cage));
      const removal = writer.transaction();
      removal.delete("Cage", cage);
      await removal.commit();
      expect(writer.table("Cage").get(cage)).toBeUndefined();
      await reader.when((r) => r.table("Cage").get(cage) === undefined);
    },
  },
  {
    promise: "one of two transactions that verify the same row gets tryAgain",
    async run(setup) {
      const [first, second] = await openTwoReplicas(setup);
      const txn = first.transaction();
      const uuid = txn.insert("Cage", { label: setup.label, few: ["f"] });
      const cage = getCommittedUuid(await txn.commit(), uuid);
      await second.when((r) => r.table("Cage").get(cage));
      const results = await Promise.all(
        [first, second].map((replica, number) => {
          const racing = replica.transaction();
          racing.verify("Cage", cage, ["number"]);
          racing.update("Cage", cage, { number: number + 1 });
          return racing.commit();
        }),
      );
      expect(results.map(({ status }) => status).sort()).toEqual(["committed", "tryAgain"]);
    },
  },
  {
    promise: "a unique index lets one of two inserts win",
    async run(setup) {
      const replicas = await openTwoReplicas(setup);
      const results = await Promise.all(
        replicas.map((replica) => {
          const txn = replica.transaction();
          txn.insert("Keeper", { name: setup.label });
          return txn.commit();
        }),
      );
      const words = results.map((result) => (result.status === "error" ? result.error.error : result.status));
      expect(words.sort()).toEqual(["committed", "constraint violation"]);
    },
  },
  {
    promise: "concurrent increments are all counted",
    async run(setup) {
      const [first, second] = await openTwoReplicas(setup);
      const txn = first.transaction();
      const uuid = txn.insert("Cage", { label: setup.label, few: ["f"] });
      const cage = getCommittedUuid(await txn.commit(), uuid);
      await second.when((r) => r.table("Cage").get(cage));
      const values = await Promise.all(
        Array.from({ length: 20 }, async (_, i) => {
          const increment = (i % 2 === 0 ? first : second).transaction();
          increment.increment("Cage", cage, "number");
          const result = await increment.commit();
          return result.status === "committed" ? Number(result.newValue) : result.status;
        }),
      );
      expect(values.sort((left, right) => Number(left) - Number(right))).toEqual(
        Array.from({ length: 20 }, (_, i) => i + 1),
      );
    },
  },
  {
    promise: "conditions select rows, or all rows if the method does not support them",
    async run(setup) {
      const [writer] = await openTwoReplicas(setup);
      const txn = writer.transaction();
      for (const number of [1, 2, 3]) txn.insert("Cage", { label: setup.label, few: ["f"], number });
      expect((await txn.commit()).status).toBe("committed");
      const client = await setup.connect();
      const replica = client.replica({ Cage: { where: [["label", "==", "nobody"]] } });
      await replica.synced();
      const numbers = () =>
        [...replica.table("Cage")].filter((c) => c.label === setup.label).map((c) => c.number);
      expect(numbers()).toEqual([]);
      await replica.setConditions({ Cage: [["label", "==", setup.label]] });
      expect(numbers().sort()).toEqual([1, 2, 3]);
    },
  },
  {
    promise: "after a reconnect, the replica catches up and keeps unchanged rows",
    async run(setup) {
      const [writer, reader] = await openTwoReplicas(setup);
      const txn = writer.transaction();
      const kept = txn.insert("Cage", { label: `${setup.label} kept`, few: ["f"] });
      const gone = txn.insert("Cage", { label: `${setup.label} gone`, few: ["f"] });
      const result = await txn.commit();
      const before = await reader.when((r) => r.table("Cage").get(getCommittedUuid(result, kept)));
      const lost = new Promise<void>((resolve) => {
        const off = reader.onStateChange((complete) => {
          off();
          if (!complete) resolve();
        });
      });
      const client = clients.get(reader);
      client?.session.forceReconnect("the test wants it");
      await lost;
      const removal = writer.transaction();
      removal.delete("Cage", getCommittedUuid(result, gone));
      await removal.commit();
      await reader.synced({ timeout: 20_000 });
      await reader.when((r) => r.table("Cage").get(getCommittedUuid(result, gone)) === undefined);
      expect(reader.table("Cage").get(getCommittedUuid(result, kept))).toBe(before);
    },
  },
  {
    promise: "a one-shot read finds what was written",
    async run(setup) {
      const client = await setup.connect();
      const txn = client.transaction();
      txn.insert("Cage", { label: setup.label, few: ["f"], nick: "n" });
      expect((await txn.commit()).status).toBe("committed");
      const rows = await client.select("Cage", { where: [["label", "==", setup.label]], columns: ["nick"] });
      expect(rows).toMatchObject([{ nick: "n", label: "" }]);
    },
  },
  {
    promise: "a lock is exclusive, passes to the next waiter and guards transactions",
    kinds: ["standalone", "cluster"],
    async run(setup) {
      const lockName = setup.label.replaceAll(" ", "_");
      const [firstClient, secondClient] = await Promise.all([setup.connect(), setup.connect()]);
      const [a, b] = [firstClient.lock(lockName), secondClient.lock(lockName)];
      const held = (lock: typeof a) =>
        lock.held
          ? Promise.resolve()
          : new Promise<void>((resolve) => lock.onChange((now) => now && resolve()));
      a.request();
      await held(a);
      b.request();
      const write = (client: OvsdbClient<Zoo>) => {
        const txn = client.transaction();
        txn.assertLock(lockName);
        txn.insert("Cage", { label: setup.label, few: ["f"] });
        return txn.commit();
      };
      expect((await write(firstClient)).status).toBe("committed");
      expect((await write(secondClient)).status).toBe("notLocked");
      await a.release();
      await held(b);
      expect([(await write(firstClient)).status, (await write(secondClient)).status]).toEqual([
        "notLocked",
        "committed",
      ]);
      const lost = new Promise<void>((resolve) => b.onChange((now) => !now && resolve()));
      await a.steal();
      await lost;
      expect([a.held, b.held]).toEqual([true, false]);
      await Promise.all([a.release(), b.release()]);
    },
  },
  {
    promise: "a relay grants local locks but rejects transactions that assert them",
    kinds: ["relay"],
    async run(setup) {
      const client = await setup.connect();
      const lock = client.lock(setup.label.replaceAll(" ", "_"));
      await lock.steal();
      const txn = client.transaction();
      txn.assertLock(lock.name);
      txn.insert("Cage", { label: setup.label, few: ["f"] });
      expect([lock.held, (await txn.commit()).status]).toEqual([true, "notLocked"]);
    },
  },
];

const clients = new Map<Replica<Zoo>, OvsdbClient<Zoo>>();
const kinds: Readonly<
  Record<string, (tls: Certificates) => Promise<{ remotes: Remotes; stop(): Promise<void> }>>
> = {
  async standalone(tls) {
    const server = await startStandalone({ schema: zoo, tcp: true, tls });
    return { remotes: requireAllRemotes(server.remotes), stop: () => server.stop() };
  },
  async cluster(tls) {
    const cluster = await startCluster({ schema: zoo, electionTimer: NO_ELECTIONS, tls });
    return {
      remotes: { unix: cluster.remotes, tcp: cluster.tcp, ssl: cluster.ssl },
      stop: () => cluster.stop(),
    };
  },
  async relay(tls) {
    const server = await startStandalone({ schema: zoo });
    const relay = await startRelay({ of: server, tcp: true, tls });
    const stop = async () => {
      await relay.stop();
      await server.stop();
    };
    return { remotes: requireAllRemotes(relay.remotes), stop };
  },
};

function requireAllRemotes(remotes: { unix: string; tcp?: string; ssl?: string }): Remotes {
  const { unix, tcp, ssl } = remotes;
  if (tcp === undefined || ssl === undefined) throw new Error("expected TCP and TLS listeners");
  return { unix, tcp, ssl };
}

for (const [kind, start] of Object.entries(kinds)) {
  describe(kind, () => {
    let remotes: Remotes;
    let tls: Certificates;
    let stop: () => Promise<void>;
    beforeAll(async () => {
      tls = await makeCertificates(makeTempDirectory());
      ({ remotes, stop } = await start(tls));
    }, 60_000);
    afterAll(async () => {
      rmSync(tls.dir, { recursive: true, force: true });
      await stop();
    });

    const ways = (["unix", "tcp", "ssl"] as const).flatMap((transport) =>
      (["monitor_cond_since", "monitor_cond", "monitor"] as const).map((method) => ({ transport, method })),
    );
    describe.each(ways)(
      "$transport $method",
      ({ transport, method }: { transport: Transport; method: MonitorMethod }) => {
        const applicableCases = cases.filter(({ kinds: about }) => about?.includes(kind) ?? true);
        for (const [index, { promise, run }] of applicableCases.entries()) {
          test(promise, async () => {
            const options = tls.client;
            await run({
              label: `${transport} ${method} ${index}`,
              async connect() {
                const client = await OvsdbClient.connect({
                  remotes: remotes[transport],
                  schema: zoo,
                  backoff: { min: 50, max: 200 },
                  leaderOnly: kind !== "relay",
                  ...(transport === "ssl" ? { tls: options } : {}),
                  timeout: 20_000,
                });
                onTestFinished(() => client.close());
                return client;
              },
              async replicate(client) {
                const replica = client.replica(
                  { Cage: {}, Keeper: {}, Animal: {} },
                  { monitorMethod: method },
                );
                clients.set(replica, client);
                await replica.synced({ timeout: 20_000 });
                expect(replica.monitorMethod).toBe(method);
                return replica;
              },
            });
          });
        }
      },
    );
  });
}
