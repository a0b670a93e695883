import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { parseServerError } from "../../src/jsonrpc/connection.ts";
import type { JsonValue } from "../../src/jsonrpc/json.ts";
import { stringifyJson } from "../../src/jsonrpc/json.ts";
import { ConnectionError, ProtocolError, RequestError, TimeoutError } from "../../src/support/errors.ts";
import { createScriptedConnection } from "./scripted-connection.ts";

const reply = (id: number, result: JsonValue) => ({ id, result, error: null });

describe("request", () => {
  test("sends method, params and an id, and resolves with the result", async () => {
    const { connection, sent, say } = createScriptedConnection();
    const first = connection.request("list_dbs", []);
    const second = connection.request("transact", ["db", { op: "comment" }]);
    expect(sent).toEqual([
      { method: "list_dbs", params: [], id: 1 },
      { method: "transact", params: ["db", { op: "comment" }], id: 2 },
    ]);
    await say(reply(2, []), reply(1, ["db"]));
    expect(await first).toEqual(["db"]);
    expect(await second).toEqual([]);
  });

  test("preserves 64-bit integers in both directions", async () => {
    const { connection, sent, say } = createScriptedConnection();
    const request = connection.request("echo", [2n ** 63n - 1n]);
    expect(sent).toEqual([{ method: "echo", params: [9223372036854775807n], id: 1 }]);
    await say('{"id":1,"result":[-9223372036854775808],"error":null}');
    expect(await request).toEqual([-9223372036854775808n]);
  });

  test.each<[string, JsonValue, string, string | null]>([
    [
      "object",
      { error: "unknown database", details: "no such database", syntax: "x" },
      "unknown database",
      "no such database",
    ],
    ["object without details", { error: "syntax error" }, "syntax error", null],
    ["string", "unknown method", "unknown method", null],
    ["anything else", [7], "unrecognized error", "[7]"],
  ])("an error that is an %s rejects", async (_, error, text, details) => {
    const { connection, say, closed } = createScriptedConnection();
    const request = connection.request("transact", ["db"]);
    const outcome = expect(request).rejects.toMatchObject({ method: "transact", error: text, details });
    await say({ id: 1, result: null, error });
    await outcome;
    await expect(request).rejects.toBeInstanceOf(RequestError);
    expect(parseServerError(error)).toEqual({ error: text, details });
    expect(closed).toEqual([]);
  });

  test("rejects without sending if the connection is closed", async () => {
    const { connection, sent } = createScriptedConnection();
    connection.close();
    await expect(connection.request("echo", [])).rejects.toThrow(
      "unix:/test: cannot send echo, connection is closed",
    );
    connection.notify("cancel", [1]);
    expect(sent).toEqual([]);
  });

  test("counts unflushed bytes as backlog", () => {
    const { connection } = createScriptedConnection({ stuck: true });
    expect(connection.backlog).toBe(0);
    connection.request("echo", ["x".repeat(1000)]).catch(() => {});
    connection.request("echo", ["x".repeat(1000)]).catch(() => {});
    expect(connection.backlog).toBeGreaterThan(2000);
  });
});

describe("order", () => {
  test("an update is processed before the reply that follows it, and after the reply that precedes it", async () => {
    const { connection, say, seen } = createScriptedConnection();
    const onResult = (result: JsonValue) => seen.push(`result ${stringifyJson(result)}`);
    const first = connection.request("monitor", [], { onResult });
    const second = connection.request("transact", []).then(() => seen.push("resolved"));
    await say(
      reply(1, { T: {} }),
      { method: "update", params: ["m", 1], id: null },
      { method: "update", params: ["m", 2] },
      reply(2, []),
    );
    await Promise.all([first, second]);
    expect(seen).toEqual(["received", 'result {"T":{}}', 'update ["m",1]', 'update ["m",2]', "resolved"]);
  });

  test("reports received bytes before the message is complete", async () => {
    const { say, seen } = createScriptedConnection();
    await say('{"method":"update",');
    await say('"params":[],"id":null}');
    expect(seen).toEqual(["received", "received", "update []"]);
  });
});

describe("requests from the peer", () => {
  test("echo gets a reply for any params and id", async () => {
    const { sent, say, seen } = createScriptedConnection();
    await say({ method: "echo", params: [1, { a: null }], id: "x" }, { method: "echo", params: [], id: 0 });
    expect(sent).toEqual([
      { result: [1, { a: null }], error: null, id: "x" },
      { result: [], error: null, id: 0 },
    ]);
    expect(seen).toEqual(["received"]);
  });

  test("other methods get an error", async () => {
    const { sent, say } = createScriptedConnection();
    await say({ method: "transact", params: [], id: 3 });
    expect(sent).toMatchObject([{ result: null, error: { error: "unknown method" }, id: 3 }]);
  });
});

describe("cancelling", () => {
  test.each<JsonValue>(["canceled", { error: "canceled" }])(
    "the error %j for a transact closes the connection",
    async (error) => {
      const { connection, say, closed } = createScriptedConnection();
      const requests = [connection.request("transact", ["db"]), connection.request("echo", [])];
      const outcomes = requests.map((request) => expect(request).rejects.toBeInstanceOf(ConnectionError));
      await say({ id: 1, result: null, error });
      await Promise.all(outcomes);
      expect(closed).toHaveLength(1);
    },
  );

  test("a transact sends cancel; its reply is dropped", async () => {
    const { connection, sent, say, closed } = createScriptedConnection();
    const abort = new AbortController();
    const request = connection.request("transact", ["db"], { signal: abort.signal });
    const outcome = expect(request).rejects.toThrow("enough");
    abort.abort(new Error("enough"));
    await outcome;
    expect(sent.slice(1)).toEqual([{ method: "cancel", params: [1], id: null }]);
    await say({ id: 1, result: null, error: "canceled" });
    expect(closed).toEqual([]);
  });

  test("another request sends nothing and drops only its first reply", async () => {
    const { connection, sent, say, closed } = createScriptedConnection();
    const abort = new AbortController();
    const request = connection.request("monitor", [], { signal: abort.signal });
    const outcome = expect(request).rejects.toHaveProperty("name", "AbortError");
    abort.abort();
    await outcome;
    expect(sent).toHaveLength(1);
    await say(reply(1, {}));
    expect(closed).toEqual([]);
    await say(reply(1, {}));
    expect(closed).toMatchObject([{ code: "protocol" }]);
  });

  test("an already aborted signal sends nothing", async () => {
    const { connection, sent } = createScriptedConnection();
    await expect(connection.request("echo", [], { signal: AbortSignal.abort() })).rejects.toHaveProperty(
      "name",
      "AbortError",
    );
    expect(sent).toEqual([]);
  });

  test("a timeout rejects with TimeoutError, and a reply cancels the timer", async () => {
    const { connection, sent, say } = createScriptedConnection();
    await expect(connection.request("transact", [], { timeout: 1 })).rejects.toThrow(TimeoutError);
    expect(sent[1]).toMatchObject({ method: "cancel", params: [1] });
    const request = connection.request("transact", [], { timeout: 60_000 });
    await say(reply(2, []));
    expect(await request).toEqual([]);
  });
});

describe("closing", () => {
  test("locally rejects pending requests and calls the handler once", async () => {
    const { connection, closed, stream } = createScriptedConnection();
    const request = expect(connection.request("echo", [])).rejects.toThrow(ConnectionError);
    connection.close();
    connection.close();
    await request;
    expect(connection.closed).toBe(true);
    expect(stream.destroyed).toBe(true);
    expect(closed).toEqual([null]);
  });

  test("by the peer is a ConnectionError", async () => {
    const { connection, closed, stream } = createScriptedConnection();
    const request = expect(connection.request("echo", [])).rejects.toThrow("connection closed by peer");
    stream.push(null);
    await request;
    expect(closed).toMatchObject([{ code: "connection", remote: "unix:/test" }]);
  });

  test("by a stream error reports that error", async () => {
    const { closed, stream } = createScriptedConnection();
    stream.destroy(Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" }));
    await turn();
    expect(closed).toMatchObject([{ code: "connection", reason: "Connection reset by peer" }]);
  });

  test("with an error rejects with that error", async () => {
    const { connection } = createScriptedConnection();
    const request = expect(connection.request("echo", [])).rejects.toThrow("no sign of life");
    connection.close(new ConnectionError("no sign of life"));
    await request;
  });

  test("in a handler discards the rest of the chunk", async () => {
    const peer = createScriptedConnection({ onNotification: () => peer.connection.close() });
    await peer.say({ method: "a", params: [] }, { method: "b", params: [] });
    expect(peer.seen).toEqual(["received", "a []"]);
  });

  test("disconnects a peer that sends requests without reading the replies", async () => {
    const { say, closed } = createScriptedConnection({ stuck: true });
    const question = { method: "echo", params: ["x".repeat(100_000)], id: 1 };
    for (let asked = 0; asked < 20; asked++) await say(question);
    expect(closed).toMatchObject([{ message: expect.stringContaining("sends requests faster") }]);
  });

  test("an exception in a handler closes the connection", async () => {
    const broken = () => {
      throw new Error("cannot apply");
    };
    const first = createScriptedConnection({ onNotification: broken });
    await first.say({ method: "a", params: [] });
    expect(first.closed).toMatchObject([{ message: expect.stringContaining("cannot apply") }]);
    const second = createScriptedConnection();
    const request = expect(second.connection.request("a", [], { onResult: broken })).rejects.toThrow(
      "cannot apply",
    );
    await second.say(reply(1, []));
    await request;
    expect(second.closed).toHaveLength(1);
  });
});

describe("malformed messages end the connection with ProtocolError", () => {
  test.each([
    ["no JSON", "hello"],
    ["an array", "[1]"],
    ["a non-string method", '{"method":1,"params":[],"id":null}'],
    ["non-array params", '{"method":"update","params":{},"id":null}'],
    ["no params", '{"method":"update","id":null}'],
    ["a reply with an unknown id", '{"id":99,"result":[],"error":null}'],
    ["a reply with a non-numeric id", '{"id":"1","result":[],"error":null}'],
    ["a reply without id", '{"result":[],"error":null}'],
    ["a reply without result and error", '{"id":1}'],
    ["an empty object", "{}"],
    ["a message that is too long", JSON.stringify({ method: "x", params: ["x".repeat(1000)] })],
  ])("%s", async (_, text) => {
    const { connection, say, closed } = createScriptedConnection({ maxMessageSize: 1000 });
    const request = expect(connection.request("echo", [])).rejects.toThrow(ProtocolError);
    await say(text);
    await request;
    expect(closed).toEqual([expect.any(ProtocolError)]);
  });
});
