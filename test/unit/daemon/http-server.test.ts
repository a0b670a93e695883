import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { listenHttp, parseAddress, sendResponse, textResponse, writeResponseHead } from "#daemon/http-server";
import { HttpTokenAuth } from "#daemon/http-token";
import { waitUntil } from "#test/harness/wait";

test("pipelined requests do not reach a handler", async () => {
  const paths: string[] = [];
  const server = await listenHttp(
    "0",
    {},
    {
      fallback: ({ path }) => {
        paths.push(path);
        return textResponse(200, "ok\n");
      },
    },
  );
  onTestFinished(() => server.close());
  const client = connect(parseAddress(server.address)).resume();
  client.write(
    ["/first", "/second"].map((path) => `GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`).join(""),
  );
  await once(client, "close");
  expect(paths).toEqual(["/first"]);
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
