/**
 * The abusive clients. They run in a separate process so that their CPU time is not measured. Arguments: the
 * port and the number of clients. The process exits when its standard input closes.
 */
import type { Socket } from "node:net";
import { connect } from "node:net";

const [port = 0, count = 0] = process.argv.slice(2).map(Number);

const RECONNECT_DELAY_MS = 100;

const GET = "GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
const PIPELINED = GET.repeat(1500);

/** The behaviour of each kind of client. A client without a data listener does not read. */
const CLIENT_BEHAVIOURS: Readonly<Record<string, (socket: Socket) => void>> = {
  "pipelines requests without reading": (socket) => {
    const ask = () => {
      while (!socket.destroyed && socket.write(PIPELINED));
    };
    socket.on("drain", ask);
    ask();
  },
  "sends one request without reading": (socket) => socket.write(GET),
  "sends nothing": () => {},
  "sends one header byte per second": (socket) => {
    let at = 0;
    const drip = setInterval(() => socket.write(GET[at++ % (GET.length - 4)] ?? ""), 1000);
    socket.once("close", () => clearInterval(drip));
  },
  "streams invalid data": (socket) => {
    const rubbish = Buffer.alloc(65_536, "rubbish ");
    const send = () => {
      while (!socket.destroyed && socket.write(rubbish));
    };
    socket.on("drain", send);
    send();
  },
  "sends a request and resets": (socket) => socket.write(GET, () => socket.resetAndDestroy()),
};

let connections = 0;

function connectClient(behave: (socket: Socket) => void): void {
  const socket = connect({ port, host: "127.0.0.1" });
  socket.pause();
  socket.once("connect", () => {
    connections++;
    behave(socket);
  });
  socket.on("error", () => socket.destroy());
  socket.once("close", () => setTimeout(() => connectClient(behave), RECONNECT_DELAY_MS));
}

const behaviours = Object.values(CLIENT_BEHAVIOURS);
for (let n = 0; n < count; n++) connectClient(behaviours[n % behaviours.length] ?? (() => {}));
process.stdin.resume();
process.stdin.once("end", () => {
  process.stdout.write(`${connections}`, () => process.exit());
});
