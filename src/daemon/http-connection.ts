/**
 * Limits the input that `node:http` receives from a connection to the headers of the first request.
 *
 * `node:http` has no such limit. It creates objects for all pipelined requests, even after `Connection: close`,
 * so clients could exhaust the memory and block the event loop.
 */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";

/** Maximum size of the request line and headers. Typical monitoring clients send a few hundred bytes. */
export const MAX_HEADER_BYTES = 8192;

const HEADER_END = "\r\n\r\n";

const TOO_LARGE_RESPONSE =
  "HTTP/1.1 431 Request Header Fields Too Large\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n" +
  `request headers exceed ${MAX_HEADER_BYTES} bytes\n`;

/**
 * Calls `onRequest` when the headers of a request are complete. Its stream yields only those headers, and
 * writes to the socket. Oversized headers get the status 431, and incomplete headers get no response.
 */
export function acceptOneRequest(socket: Socket, onRequest: (stream: Duplex) => void): void {
  let head: Buffer | null = Buffer.alloc(0);
  let surplus = 0;
  socket.on("data", (chunk) => {
    if (head !== null) {
      head = Buffer.concat([head, chunk.subarray(0, MAX_HEADER_BYTES - head.length)]);
      const end = head.indexOf(HEADER_END);
      if (end !== -1) onRequest(wrapSocket(socket, head.subarray(0, end + HEADER_END.length)));
      else if (head.length < MAX_HEADER_BYTES) return;
      else socket.end(TOO_LARGE_RESPONSE);
      head = null;
    }
    // Discard a small request body, so that the client can finish sending. A larger one leads to a timeout.
    surplus += chunk.length;
    if (surplus > MAX_HEADER_BYTES) stopReading(socket);
  });
  socket.once("end", () => {
    if (head !== null) socket.destroy();
  });
  socket.on("error", () => socket.destroy());
}

function wrapSocket(socket: Socket, input: Buffer): Duplex {
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) => socket.write(chunk, done),
    final: (done) => socket.end(done),
  });
  stream.push(input);
  socket.once("end", () => stream.push(null));
  socket.once("close", () => stream.destroy());
  return stream.once("close", () => socket.destroy());
}

/**
 * Stops reading from a socket. Pausing alone is not enough, because a paused stream still reads another 64
 * KiB unless its buffer has reached the high-water mark. This function must be called from a "data" handler.
 */
function stopReading(socket: Socket): void {
  socket.pause();
  socket.unshift(Buffer.alloc(1));
}
