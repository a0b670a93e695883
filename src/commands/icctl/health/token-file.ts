/** Reads the token of a monitor's web UI and API from a file. */
import { readTextFile } from "ovsdb-client-ts/internal";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { describeErrno } from "#core/util/system-error";
import { DaemonError } from "#daemon/daemon-error";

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
      // The file may be another one that was named by mistake, so the hint must not overwrite it.
      { hints: ["create a token in a new file: openssl rand -hex 32 > NEW_FILE"] },
    );
  return token;
}
