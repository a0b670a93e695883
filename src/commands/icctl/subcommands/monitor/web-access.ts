/** Decides which clients may use the web UI and the API, and logs how to sign in. */

import { isatty } from "node:tty";
import type { GeneratedToken } from "#commands/icctl/health/monitor-token";
import { loadGeneratedToken, recordAddress } from "#commands/icctl/health/monitor-token";
import { readTokenFile } from "#commands/icctl/health/token-file";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { describeErrno } from "#core/util/system-error";
import type { HttpRequest, HttpResponse } from "#daemon/http-server";
import { isLoopback, textResponse } from "#daemon/http-server";
import { HttpTokenAuth } from "#daemon/http-token";

/** The options of `monitor` that decide the access. */
export interface WebAccessOptions {
  readonly metricsListen: string;
  readonly httpTokenFile?: string;
  /** False with `--no-http-token`. */
  readonly httpToken: boolean;
}

/** The rule for all paths except the metrics and the health probes. */
export interface WebAccess {
  /** Returns an error response, or null if the request may proceed. */
  checkRequest(request: HttpRequest): HttpResponse | null;
  /** Announces the address on which the server listens. */
  announce(address: string, log: (line: string) => void): void;
  /** Withdraws the announcement. Call it before the server closes. */
  withdraw?(): void;
}

/** @throws ProblemError if the listen address or the token file is invalid, or if the options conflict */
export function resolveWebAccess({ metricsListen, httpTokenFile, httpToken }: WebAccessOptions): WebAccess {
  if (!httpToken) {
    if (httpTokenFile !== undefined)
      throw new CommandError("--no-http-token cannot be used with --http-token-file");
    if (!isLoopback(metricsListen))
      throw new CommandError(`--no-http-token requires a loopback address, not ${metricsListen}`, {
        hints: ["to serve the web UI on this address, use --http-token-file instead"],
      });
    return {
      checkRequest: () => null,
      announce: (address, log) => log(`web UI at http://${address}/ (open to every local user)`),
    };
  }
  if (httpTokenFile !== undefined) return requireToken(readTokenFile(httpTokenFile), httpTokenFile);
  if (!isLoopback(metricsListen))
    return {
      checkRequest: () =>
        textResponse(403, "the web UI requires --http-token-file on a non-loopback address\n"),
      announce: () => {},
    };
  try {
    return requireGeneratedToken(loadGeneratedToken());
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    // The alerts depend on the metrics, so the monitor must still start.
    return {
      checkRequest: () => textResponse(403, "the web UI is disabled: no token; see the monitor's log\n"),
      announce: (_, log) =>
        log(`web UI and API disabled: ${error.message}, or use --http-token-file or --no-http-token`),
    };
  }
}

function requireToken(token: string, file: string): WebAccess {
  const auth = new HttpTokenAuth(token);
  return {
    checkRequest: (request) => auth.checkRequest(request),
    announce: (address, log) => log(`web UI at http://${address}/ (token in ${file})`),
  };
}

function requireGeneratedToken(generated: GeneratedToken): WebAccess {
  const access = requireToken(generated.token, generated.file);
  let removeRecord: (() => void) | undefined;
  return {
    ...access,
    withdraw: () => removeRecord?.(),
    announce: (address, log) => {
      access.announce(address, log);
      // The link uses Basic authentication, because a browser would send a cookie to every port of the host.
      if (isatty(2)) writeEscaped(2, `Sign in: http://monitor:${generated.token}@${address}/\n`);
      try {
        removeRecord = recordAddress(generated, address);
      } catch (error) {
        log(`cannot record the address: ${describeErrno(error)}; --from URL needs --http-token-file`);
      }
    },
  };
}
