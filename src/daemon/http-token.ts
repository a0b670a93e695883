/**
 * Token authentication for HTTP. Browsers use Basic authentication, with the token as the password and any
 * user name. Programs send `Authorization: Bearer TOKEN`.
 */

import { createHash, timingSafeEqual } from "node:crypto";
import type { HttpRequest, HttpResponse } from "./http-server.ts";
import { textResponse } from "./http-server.ts";

export class HttpTokenAuth {
  readonly #digest: Buffer;

  constructor(token: string) {
    this.#digest = sha256(token);
  }

  /** Returns a 401 response, or null if the request is authenticated. */
  checkRequest({ headers }: Pick<HttpRequest, "headers">): HttpResponse | null {
    const [, scheme = "", value = ""] = /^(basic|bearer) +(\S+)$/i.exec(headers.authorization ?? "") ?? [];
    const presented = scheme.toLowerCase() === "basic" ? parseBasicPassword(value) : value;
    // Compare fixed-length digests so that timing reveals nothing about the token.
    if (timingSafeEqual(sha256(presented), this.#digest)) return null;
    // A browser opens a dialog for a Basic challenge. A page that polls asks for the token itself instead.
    const isFromPage = headers["x-requested-with"] !== undefined;
    const challenge = isFromPage ? 'Bearer realm="ovn-ic"' : 'Basic realm="ovn-ic", charset="UTF-8"';
    return {
      ...textResponse(
        401,
        "authentication required: send the token as the password or as `Authorization: Bearer TOKEN`\n" +
          "the token is in the file that --http-token-file or the start of the server's log names\n",
      ),
      headers: { "WWW-Authenticate": challenge },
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
