/**
 * The only HTTP client of the programs. It always connects directly, because a proxy from the environment would
 * receive the token. `fetch` cannot guarantee that: whether it reads `http_proxy` depends on the runtime.
 */

import type { IncomingMessage } from "node:http";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";

/** The options of `httpGet`. */
export interface HttpGetOptions {
  readonly headers: Readonly<Record<string, string>>;
  /** Also aborts the transfer of the body. */
  readonly signal: AbortSignal;
  /** The limit on the body after decompression. */
  readonly maxMiB: number;
}

/** A complete response. */
export interface HttpReply {
  readonly status: number;
  /** The `Content-Type` header; empty if there is none. */
  readonly type: string;
  readonly body: string;
}

/**
 * Sends a GET request to an HTTP or HTTPS URL. Redirects are not followed.
 *
 * @throws Error if the connection fails or is aborted, or if the body is incomplete or too large
 */
export async function httpGet(url: URL, { headers, signal, maxMiB }: HttpGetOptions): Promise<HttpReply> {
  const { Agent, get } = url.protocol === "https:" ? await import("node:https") : await import("node:http");
  // Unlike the global agent, an agent without the option `proxyEnv` never uses a proxy.
  const agent = new Agent();
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { agent, signal, headers: { ...headers, "accept-encoding": "gzip" } };
      get(url, options, resolve).on("error", reject);
    });
    const body = await readBody(response, maxMiB);
    return { status: response.statusCode ?? 0, type: response.headers["content-type"] ?? "", body };
  } finally {
    agent.destroy();
  }
}

async function readBody(response: IncomingMessage, maxMiB: number): Promise<string> {
  // The loop receives the errors of the pipeline.
  const body: AsyncIterable<Buffer> =
    response.headers["content-encoding"] === "gzip" ? pipeline(response, createGunzip(), () => {}) : response;
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of body) {
      size += chunk.length;
      if (size > maxMiB * 2 ** 20) break;
      chunks.push(chunk);
    }
  } catch (error) {
    // The message of a closed connection is only "aborted".
    throw new Error(`cannot read the whole response: ${error instanceof Error ? error.message : error}`);
  }
  if (size > maxMiB * 2 ** 20) throw new Error(`the response exceeds ${maxMiB} MiB`);
  return Buffer.concat(chunks).toString();
}
