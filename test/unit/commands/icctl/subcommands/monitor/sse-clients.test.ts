import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { connect } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { SseClients } from "#commands/icctl/subcommands/monitor/sse-clients";
import { listenHttp, parseAddress } from "#daemon/http-server";
import { waitUntil } from "#test/harness/wait";

const HEARTBEAT = { id: "1", name: "current", data: {} };

/** Sends a request, and returns its unfinished response and the client's socket. */
async function openRequest(): Promise<{ serverSide: ServerResponse; clientSide: Socket }> {
  let serverSide: ServerResponse | undefined;
  const fallback = (_: unknown, response: ServerResponse) => {
    serverSide = response;
    return null;
  };
  const server = await listenHttp("0", {}, { fallback });
  const clientSide = connect(parseAddress(server.address));
  onTestFinished(() => {
    clientSide.destroy();
    server.close();
  });
  clientSide.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  return { serverSide: await vi.waitUntil(() => serverSide, { timeout: 30_000, interval: 5 }), clientSide };
}

test("drops a client that stops reading, while other clients receive every event", async () => {
  const clients = new SseClients(() => HEARTBEAT);
  onTestFinished(() => clients.close());
  const [deaf, keen] = [await openRequest(), await openRequest()];
  deaf.clientSide.pause();
  let heard = 0;
  keen.clientSide.on("data", (chunk: Buffer) => {
    heard += chunk.length;
  });
  clients.add(deaf.serverSide, []);
  clients.add(keen.serverSide, []);
  const data = "x".repeat(2 ** 19);
  let told = 0;
  while (!deaf.serverSide.destroyed && told < 200) {
    clients.broadcast({ id: String(++told), name: "incidents", data });
    await waitUntil(() => heard > told * data.length, "who reads has heard it");
  }
  expect(deaf.serverSide.destroyed).toBe(true);
  await waitUntil(() => clients.size === 1, "one is left");
});

test("the heartbeat is an event, because scripts cannot see a comment", async () => {
  const { serverSide, clientSide } = await openRequest();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const clients = new SseClients(() => HEARTBEAT);
  let received = "";
  clientSide.on("data", (chunk) => {
    received += chunk;
  });
  clients.add(serverSide, []);
  await waitUntil(() => received !== "", "the response has started");
  vi.advanceTimersToNextTimer();
  await waitUntil(
    () => received.endsWith("id: 1\nevent: current\ndata: {}\n\n"),
    "the heartbeat has arrived",
  );
  clients.close();
});
