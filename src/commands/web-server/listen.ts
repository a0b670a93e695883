// Serves the web UI on a dedicated port.

import type { PlannedTransaction } from "#core/reconcile/index";
import { listenHttp } from "#daemon/http-server";
import { DaemonError } from "#daemon/startup";
import { CommandError } from "../shared/index.ts";
import type { WebServerOptions } from "./child-process.ts";
import { WebServerProcess } from "./child-process.ts";

export interface WebUiListener {
  /** `127.0.0.1:8080`. */
  readonly address: string;
  recordCommit(transaction: PlannedTransaction): void;
  close(): void;
}

/**
 * @param listenAddress [ADDRESS:]PORT
 * @throws CommandError if the address cannot be bound, or is exposed without a token.
 */
export async function listenWebUi(
  listenAddress: string,
  { names, ...options }: Omit<WebServerOptions, "listenAddress"> & { readonly names: readonly string[] },
): Promise<WebUiListener> {
  try {
    const webServer = new WebServerProcess({ ...options, listenAddress });
    if (webServer.isExposedWithoutToken)
      throw new CommandError(`--http ${listenAddress}: a non-loopback address requires --http-token-file`);
    const others: typeof webServer.forwardRequest = (request, socket) =>
      webServer.forwardRequest(request, socket);
    const server = await listenHttp(
      listenAddress,
      {},
      { allowedHosts: names, allowedHostsFlag: "--http-host", fallback: others },
    );
    return {
      address: server.address,
      recordCommit: (transaction) => webServer.recordCommit(transaction),
      close: () => {
        server.close();
        webServer.close();
      },
    };
  } catch (error) {
    throw error instanceof DaemonError ? new CommandError(`--http: ${error.message}`) : error;
  }
}
