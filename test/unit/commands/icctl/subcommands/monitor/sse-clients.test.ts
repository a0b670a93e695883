import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { SseClients } from "#commands/icctl/subcommands/monitor/sse-clients";
import { waitUntil } from "#test/harness/wait";

const HEARTBEAT = { id: "1", name: "current", data: {} };

/** Returns both ends of a new connection. */
async function createSocketPair(): Promise<{ serverSide: Socket; clientSide: Socket }> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  const clientSide = connect(typeof address === "object" ? (address?.port ?? 0) : 0, "127.0.0.1");
  const [serverSide] = await once(server, "connection");
  server.close();
  onTestFinished(() => void clientSide.destroy());
  return { serverSide, clientSide };
}

test("drops a client that stops reading, while other clients receive every event", async () => {
  const clients = new SseClients(() => HEARTBEAT);
  onTestFinished(() => clients.close());
  const [deaf, keen] = [await createSocketPair(), await createSocketPair()];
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
    clients.broadcast({ id: String(++told), name: "activity", data });
    await waitUntil(() => heard > told * data.length, "who reads has heard it");
  }
  expect(deaf.serverSide.destroyed).toBe(true);
  await waitUntil(() => clients.size === 1, "one is left");
});

test("the heartbeat is an event, because scripts cannot see a comment", async () => {
  const { serverSide, clientSide } = await createSocketPair();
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
