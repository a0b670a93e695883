/**
 * Token authentication for HTTP. Browsers use Basic authentication, with the token as the password and any
 * user name. Programs send `Authorization: Bearer TOKEN`.
 */

import { createHash, timingSafeEqual } from "node:crypto";
import { INPUT_LIMITS, readTextFile } from "ovsdb-client-ts/internal";
import { describeErrno } from "#core/util/system-error";
import type { HttpRequest } from "./http-request.ts";
import type { HttpResponse } from "./http-server.ts";
import { textResponse } from "./http-server.ts";
import { DaemonError } from "./startup.ts";

/** Minimum length of an authentication token. Shorter tokens are vulnerable to brute-force attacks. */
const MIN_TOKEN_LENGTH = 16;

/** Returns the token in the text of a token file, or null if it is invalid. */
export function parseToken(text: string): string | null {
  const token = text.trim();
  return /^[\x21-\x7e]+$/.test(token) && token.length >= MIN_TOKEN_LENGTH ? token : null;
}

/** @throws DaemonError if the file is unreadable or does not contain a valid token. */
export function readTokenFile(file: string): string {
  let token: string | null;
  try {
    token = parseToken(readTextFile(file, INPUT_LIMITS.token));
  } catch (error) {
    throw new DaemonError(`cannot read token file ${file}: ${describeErrno(error)}`);
  }
  if (token === null)
    throw new DaemonError(
      `${file}: invalid token: expected at least ${MIN_TOKEN_LENGTH} characters without spaces`,
      { hints: [`openssl rand -hex 32 > ${file}`] },
    );
  return token;
}

export class HttpTokenAuth {
  readonly #digest: Buffer;

  constructor(token: string) {
    this.#digest = sha256(token);
  }

  /** Returns a 401 response, or null if the request is authenticated. */
  checkRequest({ fields }: Pick<HttpRequest, "fields">): HttpResponse | null {
    const [, scheme = "", value = ""] =
      /^(basic|bearer) +(\S+)$/i.exec(fields.get("authorization") ?? "") ?? [];
    const presented = scheme.toLowerCase() === "basic" ? parseBasicPassword(value) : value;
    // Compare fixed-length digests so that timing reveals nothing about the token.
    if (timingSafeEqual(sha256(presented), this.#digest)) return null;
    return {
      ...textResponse(
        401,
        "authentication required: send the token as the password or as `Authorization: Bearer TOKEN`\n" +
          "the token is in the file that --http-token-file or the start of the server's log names\n",
      ),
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
