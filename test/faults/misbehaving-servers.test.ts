/**
 * Tests how the controller handles servers that send garbage, invalid replies, too much data, or nothing at
 * all. The controller must wait without writing or busy-looping, and must resume once a real server responds.
 */
import { rmSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MessageSplitter, makeTempDirectory } from "#client/test/fixtures/index";
import type { Controller } from "#core/sync/controller/controller";
import { InProcessInstance } from "../harness/faults/controller-instances.ts";
import { DesiredState } from "../harness/faults/desired-state.ts";
import { FakeCms } from "../harness/faults/fake-cms.ts";
import { FaultDeployment, ZONES } from "../harness/faults/fault-deployment.ts";

type SocketHandler = (socket: Socket) => void;

/** Replies to each request with the result of `answer`. */
function replyWith(answer: (id: unknown, method: string) => string): SocketHandler {
  return (socket) => {
    const borders = new MessageSplitter();
    socket.on("data", (chunk) => {
      for (let rest = chunk; rest.length > 0; ) {
        const { bytes, text } = borders.take(rest);
        rest = rest.subarray(bytes);
        if (text === undefined) continue;
        const { id, method }: { id: unknown; method: string } = JSON.parse(text);
        socket.write(answer(id, method));
      }
    });
  };
}

const formatReply = (id: unknown, value: unknown) => JSON.stringify({ id, result: value, error: null });

const BAD_SERVERS: Readonly<Record<string, SocketHandler>> = {
  "sends garbage": (socket) => void socket.write(Buffer.from("\u0000\u001b[31mGET / HTTP/1.1\r\n\r\n")),
  "sends invalid UTF-8": (socket) =>
    void socket.write(Buffer.from([0x7b, 0x22, 0xff, 0xfe, 0x22, 0x3a, 0x31, 0x7d])),
  "sends half a message": (socket) => void socket.write('{"id": 1, "result": ['),
  "sends endless opening brackets": (socket) => void socket.write("[".repeat(1_000_000)),
  "never replies": () => {},
  "closes the connection immediately": (socket) => void socket.destroy(),
  "replies with null": replyWith((id) => formatReply(id, null)),
  "replies with numbers": replyWith((id) => formatReply(id, 42)),
  "replies with nested arrays": replyWith((id) => formatReply(id, [[[]]])),
  "replies with errors": replyWith((id) => JSON.stringify({ id, result: null, error: "no\u001b[31m\nway" })),
  "replies with an unknown request ID": replyWith(() => formatReply(4711, {})),
  "replies twice": replyWith((id) => formatReply(id, {}).repeat(2)),
  "has an invalid schema": replyWith((id, method) =>
    formatReply(
      id,
      method === "get_schema" ? { name: "x", version: "1", tables: { Database: { columns: 7 } } } : {},
    ),
  ),
  "floods notifications": (socket) =>
    flood(socket, '{"id":null,"method":"update3","params":["nobody",0,{}]}'),
  "floods requests and never reads": (socket) => {
    socket.pause();
    flood(socket, `{"id":1,"method":"echo","params":["${"x".repeat(1000)}"]}`);
  },
};

/** Sends `message` repeatedly, as fast as the peer can read it. */
function flood(socket: Socket, message: string): void {
  const many = message.repeat(100);
  const pour = () => {
    while (!socket.destroyed && socket.write(many));
  };
  socket.on("drain", pour);
  pour();
}

/** A unix socket server that counts the connections it accepts. Its connection handler can be replaced. */
class FakeServer {
  readonly remote: string;
  connections = 0;
  readonly #directory = makeTempDirectory();
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #behave: SocketHandler = () => {};

  constructor() {
    const path = join(this.#directory, "peer");
    this.remote = `unix:${path}`;
    this.#server = createServer((socket) => {
      this.connections++;
      this.#sockets.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => this.#sockets.delete(socket));
      this.#behave(socket);
    });
    this.#server.listen(path);
  }

  /** Replaces the handler. */
  become(handler: SocketHandler): void {
    this.#behave = handler;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Waits for `count` more connections. */
  async accepts(count: number): Promise<void> {
    const target = this.connections + count;
    await expect
      .poll(() => this.connections, { timeout: 20_000, interval: 20 })
      .toBeGreaterThanOrEqual(target);
  }

  async stop(): Promise<void> {
    this.become((socket) => void socket.destroy());
    await new Promise((resolve) => this.#server.close(resolve));
    rmSync(this.#directory, { recursive: true });
  }
}

/** Forwards requests to a real server, and uses `change` to modify the server's output. */
function forwardTo(remote: string, change: (text: string) => string = (text) => text): SocketHandler {
  return (socket) => {
    const server = connect({ path: remote.replace("unix:", "") });
    const borders = new MessageSplitter();
    socket.pipe(server);
    server.on("data", (chunk) => {
      for (let rest = chunk; rest.length > 0; ) {
        const { bytes, text } = borders.take(rest);
        rest = rest.subarray(bytes);
        if (text !== undefined) socket.write(change(text));
      }
    });
    server.on("error", () => socket.destroy());
    server.on("close", () => socket.destroy());
    socket.on("close", () => server.destroy());
  };
}

/** The functions that corrupt a transaction reply. Transaction replies are recognized by their content. */
const CORRUPTED_REPLIES: Readonly<Record<string, (text: string) => string>> = {
  "an empty result": (text) => text.replace(/"result":\[.*\]/, '"result":[]'),
  "a result that is not an array": (text) => text.replace(/"result":\[.*\]/, '"result":{"rows":7}'),
  "null for every operation": (text) => text.replace(/"result":\[.*\]/, '"result":[null]'),
  "an unknown error with control characters": (text) =>
    text.replace(/"result":\[.*\]/, '"result":[{"error":"\\u001b[31mlunacy\\n"}]'),
};

let deployment: FaultDeployment;
let cms: FakeCms;

beforeAll(async () => {
  deployment = await FaultDeployment.start();
  cms = new FakeCms(new DesiredState(ZONES), (database) => deployment.remote(database));
});
afterAll(async () => {
  await cms?.close();
  await deployment?.stop();
});

/** Runs a test in which az1's controller connects to a fake IC-SB server. */
async function withFakeServer(
  handler: SocketHandler,
  use: (peer: FakeServer, controller: Controller) => Promise<void>,
) {
  const peer = new FakeServer();
  peer.become(handler);
  const [nb, sb, icNb] = [
    deployment.remote("az1.nb"),
    deployment.remote("az1.sb"),
    deployment.remote("ic.nb"),
  ];
  const instance = new InProcessInstance({ nb, sb, icNb, icSb: peer.remote });
  try {
    await use(peer, instance.controller);
  } finally {
    await instance.stop();
    await peer.stop();
  }
}

describe.concurrent("the controller waits without writing if the peer", () => {
  it.each(Object.entries(BAD_SERVERS))("%s", async (_, handler) => {
    await withFakeServer(handler, async (peer, controller) => {
      const began = performance.now();
      await peer.accepts(1);
      // Give the controller time to process the peer's output.
      await new Promise((resolve) => setTimeout(resolve, 1000));
      expect(controller.state).toBe("connecting");
      expect(controller.scheduler.counters).toMatchObject({ planned: 0, committed: 0, refused: 0 });
      // Connection attempts are at least 250 ms apart.
      expect(peer.connections).toBeLessThanOrEqual(2 + (performance.now() - began) / 250);
      // The controller must connect after the fake server is replaced with a real server.
      peer.become(forwardTo(deployment.remote("ic.sb")));
      await controller.waitUntil(() => controller.state !== "connecting", AbortSignal.timeout(20_000));
    });
  });
});

describe("the controller recovers from a transaction reply with", () => {
  it.each(Object.entries(CORRUPTED_REPLIES))("%s", { timeout: 60_000 }, async (_, lie) => {
    let lies = 0;
    const lying = forwardTo(deployment.remote("ic.sb"), (text) => {
      const isAnswer = /"result":\[/.test(text) && /"(uuid|count)"|\{\}/.test(text);
      if (!isAnswer || text.includes('"initial"')) return text;
      lies++;
      return lie(text);
    });
    await withFakeServer(forwardTo(deployment.remote("ic.sb")), async (peer, controller) => {
      const settled = () => controller.waitUntil(() => controller.settled, AbortSignal.timeout(30_000));
      await settled();
      peer.become(lying);
      await peer.accepts(1);
      const began = performance.now();
      // Trigger a write. The controller must complete the write despite the corrupted reply.
      await deployment.transact("ic.sb", [{ op: "delete", table: "Gateway", where: [] }]);
      await new Promise((resolve) => setTimeout(resolve, 500));
      expect(lies).toBeLessThan(10 + (performance.now() - began) / 25);
      peer.become(forwardTo(deployment.remote("ic.sb")));
      await settled();
      const gateways = await deployment.transact("ic.sb", [{ op: "select", table: "Gateway", where: [] }]);
      expect(JSON.stringify(gateways)).toContain('"gw1"');
    });
  });
});
