import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { SseClients } from "#commands/icctl/subcommands/monitor/sse-clients";
import { waitUntil } from "#test/harness/wait";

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
  const clients = new SseClients();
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
