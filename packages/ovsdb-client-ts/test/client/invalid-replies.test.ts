// Tests every request with every kind of invalid reply. The client must close the connection unless the reply
// is an error that a server may legitimately return. In that case, the client must report the error. An
// unhandled promise rejection fails the test run.

import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { OvsdbClient } from "../../src/client.ts";
import type { JsonValue } from "../../src/jsonrpc/json.ts";
import { isJsonArray, isJsonObject, parseJson } from "../../src/jsonrpc/json.ts";
import type { MonitorMethod } from "../../src/replica/monitor.ts";
import { RequestError } from "../../src/support/errors.ts";
import type { Replica } from "../../src/txn/writable-replica.ts";
import type { MessageRewriters, Server } from "../fixtures/index.ts";
import { startRewritingProxy, startStandalone } from "../fixtures/index.ts";
import { schema } from "../session/helpers.ts";

/** Generous timeout for a busy machine. The slowest case takes two probe intervals. */
const TIMEOUT_MS = 12_000;

/** The shortest probe interval that the client accepts. */
const PROBE_INTERVAL_MS = 1000;

const MAX_MESSAGE_BYTES = 64 * 1024;

/** Replacements for the server's reply. */
const INVALID_REPLIES: Readonly<Record<string, (id: number, honest: string) => string>> = {
  "with an unknown id": () => '{"id":4711,"result":{},"error":null}',
  "with a non-numeric id": () => '{"id":{},"result":{},"error":null}',
  "with a number": (id) => `{"id":${id},"result":42,"error":null}`,
  "with null": (id) => `{"id":${id},"result":null,"error":null}`,
  "with lists of lists": (id) => `{"id":${id},"result":[[[]]],"error":null}`,
  "with neither a result nor an error": (id) => `{"id":${id}}`,
  "with an error": (id) => `{"id":${id},"result":null,"error":"lunacy"}`,
  "with an error that is a list": (id) => `{"id":${id},"result":null,"error":[[1]]}`,
  twice: (_, honest) => honest + honest,
  "without end": (id) => `{"id":${id},"result":[${"0,".repeat(MAX_MESSAGE_BYTES)}`,
  "never sent": () => "",
};
const NO_REPLY = "never sent";
const ERRORS = ["with an error", "with an error that is a list"];

interface Client {
  readonly client: OvsdbClient;
  readonly replica: Replica;
}

interface Request {
  /** Identifies the request under test. The proxy replaces the reply to the first matching request. */
  readonly is: (method: string, params: readonly JsonValue[]) => boolean;
  /** Makes the connected client send the request. Not needed for requests sent while connecting. */
  readonly send?: (client: Client) => Promise<unknown>;
  /** Whether the request is an inactivity probe. */
  readonly isProbe?: boolean;
  /**
   * Selects requests that the server must reject with an "unknown method" error. The proxy causes the error
   * by renaming the method.
   */
  readonly unknown?: (method: string, params: readonly JsonValue[]) => boolean;
  readonly monitor?: MonitorMethod;
  /** The names of the invalid replies that must not cause the client to close the connection. */
  readonly goesOn?: readonly string[];
  /**
   * Checks how the client reports an error reply when the connection stays open. By default, the client is
   * expected to ignore the error.
   */
  readonly reported?: (outcome: PromiseSettledResult<unknown>) => void;
}

const isRejected = (outcome: PromiseSettledResult<unknown>) =>
  expect(outcome).toEqual({ status: "rejected", reason: expect.any(RequestError) });

const isServerDatabaseRequest: Request["is"] = (_, params) => params[0] === "_Server";
const held = async ({ client }: Client) => {
  const lock = client.lock("main");
  lock.request();
  while (!lock.held) await new Promise<void>((resolve) => lock.onChange(() => resolve()));
  return lock;
};

const REQUESTS: Readonly<Record<string, Request>> = {
  set_db_change_aware: { is: (method) => method === "set_db_change_aware", goesOn: ERRORS },
  "monitor_cond of _Server": {
    is: (method, params) => method === "monitor_cond" && isServerDatabaseRequest(method, params),
  },
  "monitor of _Server": {
    is: (method, params) => method === "monitor" && isServerDatabaseRequest(method, params),
    unknown: (method) => method.startsWith("monitor_cond"),
  },
  list_dbs: {
    is: (method) => method === "list_dbs",
    unknown: isServerDatabaseRequest,
  },
  get_schema: { is: (method, params) => method === "get_schema" && params[0] === "Test" },
  ...Object.fromEntries(
    (["monitor_cond_since", "monitor_cond", "monitor"] as const).map((monitor): [string, Request] => [
      monitor,
      { is: (method, params) => method === monitor && params[0] === "Test", monitor },
    ]),
  ),
  "monitor_cond_change for the initial dump": {
    is: (method) => method === "monitor_cond_change",
    goesOn: ERRORS,
  },
  monitor_cond_change: {
    is: (method, params) => method === "monitor_cond_change" && JSON.stringify(params).includes("=="),
    send: ({ replica }) => replica.setConditions({ T: [["n", "==", 1]] }),
    goesOn: ERRORS,
    reported: isRejected,
  },
  monitor_cancel: {
    is: (method) => method === "monitor_cancel",
    send: async ({ client }) => (await client.replica({ T: {} }).synced()).close(),
    goesOn: ERRORS,
  },
  transact: {
    is: (method) => method === "transact",
    send: ({ client }) => {
      const txn = client.transaction();
      txn.insert("T", { n: 7 });
      return txn.commit();
    },
    goesOn: ERRORS,
    reported: (outcome) =>
      expect(outcome).toMatchObject({ value: { status: "error", error: expect.any(RequestError) } }),
  },
  "transact that reads": {
    is: (method) => method === "transact",
    send: ({ client }) => client.select("T"),
    goesOn: ERRORS,
    reported: isRejected,
  },
  // Any reply to a probe shows that the peer is alive.
  "echo as a probe": { is: (method) => method === "echo", isProbe: true, goesOn: ERRORS },
  "echo after monitors were cancelled": {
    is: (method) => method === "echo",
    send: async ({ client }) => {
      client.session.request("get_schema", ["cancel the monitors"]).catch(() => {});
      await client.ready();
    },
  },
  lock: { is: (method) => method === "lock", send: held },
  unlock: { is: (method) => method === "unlock", send: async (client) => (await held(client)).release() },
  steal: {
    is: (method) => method === "steal",
    send: ({ client }) => client.lock("main").steal(),
    reported: isRejected,
  },
};

let server: Server;

beforeAll(async () => {
  server = await startStandalone({ schema });
});

afterAll(() => server.stop());

/**
 * Starts a proxy that replaces one reply to the given request.
 *
 * The proxy enables the client's probes only while it withholds a reply. At other times, a pause of the test
 * process would cause a probe that the proxy mistakes for the request under test, or a disconnect.
 */
async function startFaultyServer(
  { is, unknown }: Request,
  answer: string,
  setProbing: (on: boolean) => void,
) {
  const lie = INVALID_REPLIES[answer];
  if (lie === undefined) throw new Error(answer);
  const counts = { connections: 0, lies: 0 };
  const createRewriters = (): MessageRewriters => {
    if (++counts.connections > 1) setProbing(false);
    const asked = new Map<JsonValue | undefined, "lie" | "cancel">();
    let isSilent = false;
    return {
      toServer: (text) => {
        const message = parseJson(text);
        if (!isJsonObject(message) || !isJsonArray(message.params)) return text;
        const { id, method, params } = message;
        if (params[0] === "cancel the monitors") asked.set(id, "cancel");
        if (unknown?.(String(method), params)) return text.replace(`"${method}"`, '"unheard_of"');
        if (counts.lies === 0 && is(String(method), params)) {
          counts.lies++;
          asked.set(id, "lie");
          setProbing(answer === NO_REPLY);
        }
        return text;
      },
      toClient: (text) => {
        const message = parseJson(text);
        const id = isJsonObject(message) ? message.id : undefined;
        const what = asked.get(id);
        if (what === undefined && unknown === isServerDatabaseRequest && !isSilent)
          return text.replace(',"_Server"', "");
        if (typeof id !== "number" || what === undefined) return isSilent ? "" : text;
        if (what === "cancel") return `${text}{"id":null,"method":"monitor_canceled","params":["x"]}`;
        isSilent = answer === NO_REPLY;
        return lie(id, text);
      },
    };
  };
  return {
    filter: await startRewritingProxy({ target: server.remote, perConnection: createRewriters }),
    counts,
  };
}

describe.concurrent.each(Object.keys(INVALID_REPLIES))("reply %s:", (answer) => {
  test.concurrent.for(Object.entries(REQUESTS))(
    "%s",
    { timeout: 2 * TIMEOUT_MS },
    async ([, request], context) => {
      const setProbing = (on: boolean) => client.session.setProbeInterval(on ? PROBE_INTERVAL_MS : 0);
      const { filter, counts } = await startFaultyServer(request, answer, setProbing);
      context.onTestFinished(() => filter.stop());
      const client: OvsdbClient = new OvsdbClient({
        remotes: filter.remote,
        database: "Test",
        maxMessageSize: MAX_MESSAGE_BYTES,
        backoff: { min: 20, max: 200 },
      });
      context.onTestFinished(() => client.close());
      client.start();
      const replica = client.replica({ T: {} }, { monitorMethod: request.monitor });
      const { send } = request;
      if (send !== undefined || request.isProbe) await replica.synced({ timeout: TIMEOUT_MS });
      if (request.isProbe) setProbing(true);
      const [outcome] = await Promise.allSettled([send?.({ client, replica })]);
      await vi.waitFor(() => expect(counts.lies).toBe(1), TIMEOUT_MS);
      const goesOn = request.goesOn?.includes(answer) === true;
      if (!goesOn) await vi.waitFor(() => expect(counts.connections).toBe(2), TIMEOUT_MS);
      else if (outcome !== undefined) request.reported?.(outcome);
      // The client must work normally after the invalid reply.
      await replica.synced({ timeout: TIMEOUT_MS });
      await client.session.request("echo", [], { wait: true, timeout: TIMEOUT_MS });
      expect(counts.connections).toBe(goesOn ? 1 : 2);
    },
  );
});
