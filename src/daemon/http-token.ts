/**
 * A secret that clients of an HTTP server have to know. A browser asks its user for it: it is the password,
 * and the name is of no matter. Programs send it as `Authorization: Bearer TOKEN`.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import type { HttpRequest } from "./http-request.ts";
import type { HttpResponse } from "./http-server.ts";
import { textResponse } from "./http-server.ts";
import { DaemonError } from "./startup.ts";

/** Characters: shorter ones can be found by trying. */
const MIN_TOKEN_LENGTH = 16;

export class HttpTokenAuth {
  readonly #digest: Buffer;

  /** @throws DaemonError for a file that can't be read, or that has no token */
  constructor(file: string) {
    let token: string;
    try {
      token = readFileSync(file, "utf8").trim();
    } catch (error) {
      throw new DaemonError(`no token: ${error instanceof Error ? error.message : String(error)}`);
    }
    if (!/^[\x21-\x7e]+$/.test(token) || token.length < MIN_TOKEN_LENGTH)
      throw new DaemonError(
        `${file}: a token has ${MIN_TOKEN_LENGTH} characters or more, and no spaces: openssl rand -hex 32 > ${file}`,
      );
    this.#digest = sha256(token);
  }

  /** What to answer who doesn't know it; null: who asks does. */
  checkRequest({ fields }: Pick<HttpRequest, "fields">): HttpResponse | null {
    const [, scheme = "", value = ""] =
      /^(basic|bearer) +(\S+)$/i.exec(fields.get("authorization") ?? "") ?? [];
    const presented = scheme.toLowerCase() === "basic" ? parseBasicPassword(value) : value;
    // Of equal length, whatever was sent: how long it takes says nothing of the token.
    if (timingSafeEqual(sha256(presented), this.#digest)) return null;
    return {
      ...textResponse(401, "a token is needed: as the password, or as `Authorization: Bearer TOKEN`\n"),
      headers: ['WWW-Authenticate: Basic realm="ovn-ic", charset="UTF-8"'],
    };
  }
}

function parseBasicPassword(credentials: string): string {
  const text = Buffer.from(credentials, "base64").toString("utf8");
  return text.slice(text.indexOf(":") + 1);
}

function sha256(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
