import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { EventEmitter, once } from "node:events";
import type { ServerResponse } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import type { HttpServerOptions } from "#daemon/http-server";
import {
  listenHttp,
  MAX_HEADER_BYTES,
  parseAddress,
  sendResponse,
  textResponse,
  writeResponseHead,
} from "#daemon/http-server";
import { HttpTokenAuth } from "#daemon/http-token";
import { waitUntil } from "#test/harness/wait";

/** Starts a server whose connections never time out, and connects to it. */
async function connectTo(fallback: NonNullable<HttpServerOptions["fallback"]>) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const server = await listenHttp("0", {}, { fallback });
  const client = connect(parseAddress(server.address));
  // The server resets a connection that has unread input.
  client.on("error", () => client.destroy());
  onTestFinished(() => {
    client.destroy();
    server.close();
    vi.useRealTimers();
  });
  return { client, closed: new Promise((resolve) => client.once("close", resolve)) };
}

const REQUEST = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

test.each([
  ["HTTP/1.1", REQUEST],
  ["HTTP/1.0", "GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"],
  ["no Host header", "GET / HTTP/1.1\r\n\r\n"],
  ["an Expect header", "GET / HTTP/1.1\r\nHost: localhost\r\nExpect: other\r\n\r\n"],
])("pipelined requests with %s reach no handler, and few of them are parsed", async (_, request) => {
  const onParsed = vi.fn();
  subscribe("http.server.request.start", onParsed);
  onTestFinished(() => void unsubscribe("http.server.request.start", onParsed));
  const fallback = vi.fn(() => null);
  const { client, closed } = await connectTo(fallback);
  client.resume().write(REQUEST + request.repeat(100));
  await closed;
  expect(fallback).toHaveBeenCalledOnce();
  expect(onParsed.mock.calls.length).toBeGreaterThan(1);
  expect(onParsed.mock.calls.length).toBeLessThan(10);
});

test("a client that sends only empty lines is dropped without a response", async () => {
  const { client, closed } = await connectTo(() => textResponse(200, "ok\n"));
  client.resume().write("\r\n".repeat(2 * MAX_HEADER_BYTES));
  await closed;
  expect(client.bytesRead).toBe(0);
});

test("a request with long headers gets the whole of a large body", async () => {
  const body = Array.from({ length: 100_000 }, (_, n) => n).join();
  const { client } = await connectTo(() => textResponse(200, body));
  client.write(`GET / HTTP/1.1\r\nHost: localhost\r\nCookie: ${"x".repeat(MAX_HEADER_BYTES - 100)}\r\n\r\n`);
  expect((await text(client)).split("\r\n\r\n")[1]).toBe(body);
});

test("a response of the fallback handler closes when its client leaves", async () => {
  const responses = new EventEmitter();
  const { client } = await connectTo((_, response) => {
    responses.emit("start", response);
    return null;
  });
  client.write(REQUEST);
  const [response] = await once(responses, "start");
  client.end();
  await once(response, "close");
  expect(response.destroyed).toBe(true);
});

test("close drops a client that stays connected after a response of the fallback handler", async () => {
  const fallback = (_: unknown, response: ServerResponse) => {
    setImmediate(() => sendResponse(response, textResponse(200, "ok\n")));
    return null;
  };
  const server = await listenHttp("0", {}, { fallback });
  const client = connect({ ...parseAddress(server.address), allowHalfOpen: true }).resume();
  onTestFinished(() => void client.destroy());
  client.on("error", () => client.destroy());
  client.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  await once(client, "end");
  server.close();
  // The server has already sent its FIN, so only a failed write shows that it has closed the socket.
  await waitUntil(() => {
    if (!client.destroyed) client.write("\n");
    return client.destroyed;
  }, "the server has dropped the connection");
  expect(client.errored).toMatchObject({ syscall: expect.stringMatching(/^(read|write)$/) });
});

test("an error response does not replace a response that has started", async () => {
  let started: ServerResponse | undefined;
  const fallback = (_: unknown, response: ServerResponse) => {
    writeResponseHead(response, 200, "text/event-stream");
    started = response;
    return null;
  };
  const server = await listenHttp("0", {}, { fallback });
  onTestFinished(() => server.close());
  const client = connect(parseAddress(server.address));
  onTestFinished(() => void client.destroy());
  client.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  const response = await vi.waitUntil(() => started, { timeout: 30_000, interval: 5 });
  sendResponse(response, textResponse(500, "error\n"));
  response.end("event\n");
  expect(await text(client)).toMatch(/^HTTP\/1\.1 200 .*\r\n\r\nevent\n$/s);
});

test.each([
  ["Basic", {}],
  ["Bearer", { "x-requested-with": "XMLHttpRequest" }],
])("a wrong token gets a %s challenge with %j, so that only a navigation opens a dialog", (scheme, own) => {
  const headers = { authorization: "Bearer wrong", ...own };
  expect(new HttpTokenAuth("right").checkRequest({ headers })).toMatchObject({
    status: 401,
    headers: { "WWW-Authenticate": expect.stringMatching(`^${scheme} `) },
  });
});
