// The page of a running controller, seen from the controller: a process beside it has copies of its own of
// all databases, and answers. The controller only takes connections, and hands them on.
//
// That process: none → (somebody asks) → running → (nobody has asked for minutes, or it has ended) → none.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import type { ControllerConnectOptions } from "#core/controller/index";
import type { PlannedTransaction } from "#core/reconcile/index";
import type { ActivityEntry } from "#core/topology/model";
import type { HttpRequest } from "#daemon/http-request";
import type { HttpResponse } from "#daemon/http-server";
import { isLoopback, textResponse } from "#daemon/http-server";
import { HttpTokenAuth } from "#daemon/http-token";
import { selfExecCommand } from "#platform/self-exec";
import type { DatabaseEndpoint } from "../shared/databases/config-file.ts";
import { summarizeCommit } from "./commit-activity.ts";
import type { WebServerMessage } from "./ipc-messages.ts";
import { isIdleMessage } from "./ipc-messages.ts";

/** The subcommand that this process runs. */
export const WEB_SERVER_SUBCOMMAND = "web-server";

/** Number of activity entries kept for browsers that connect later. */
const MAX_ACTIVITY_ENTRIES = 100;

/** Connections that may wait to be handed on; each takes as long as the other process needs to look up. */
const MAX_PENDING_CONNECTIONS = 256;

export interface WebServerOptions
  extends Pick<ControllerConnectOptions, "remotes" | "tls" | "maxMessageSize"> {
  /** Where the controller listens. */
  readonly listenAddress: string;
  readonly tokenFile: string | null;
  /** What the controller's zone is called; "" as long as that is not known. */
  readonly zone: () => string;
}

export class WebServerProcess {
  readonly #options: WebServerOptions;
  readonly #token: HttpTokenAuth | null;
  #activity: ActivityEntry[] = [];
  #child: ChildProcess | null = null;
  /** Connections that were handed to it, and those of them that it has not got yet. */
  #forwardedCount = 0;
  #pendingCount = 0;

  /** @throws DaemonError for a token that is none */
  constructor(options: WebServerOptions) {
    this.#options = options;
    this.#token = options.tokenFile === null ? null : new HttpTokenAuth(options.tokenFile);
  }

  /** Whether others than this machine's own may ask, and nothing tells who they are. */
  get isExposedWithoutToken(): boolean {
    return this.#token === null && !isLoopback(this.#options.listenAddress);
  }

  /** Answers who may not ask; any other connection is handed on, and null returned. */
  forwardRequest({ method, path, query, fields }: HttpRequest, socket: Socket): HttpResponse | null {
    if (this.isExposedWithoutToken)
      return textResponse(403, "other machines can reach this address: it needs a --http-token-file\n");
    const authError = this.#token?.checkRequest({ fields }) ?? null;
    if (authError !== null) return authError;
    const child = this.#child ?? this.#start();
    if (!child.connected || this.#pendingCount >= MAX_PENDING_CONNECTIONS)
      return textResponse(503, "too much to do: ask again later\n");
    const lastEventId = fields.get("last-event-id") ?? null;
    this.#forwardedCount++;
    this.#pendingCount++;
    const message: WebServerMessage = { kind: "request", request: { method, path, query, lastEventId } };
    child.send(message, socket, {}, () => {
      this.#pendingCount--;
    });
    return null;
  }

  /** The controller has written something. */
  recordCommit(transaction: PlannedTransaction): void {
    const entries = summarizeCommit(transaction, this.#options.zone());
    this.#activity = [...this.#activity, ...entries].slice(-MAX_ACTIVITY_ENTRIES);
    // One that doesn't listen gets no more to remember.
    if (this.#pendingCount < MAX_PENDING_CONNECTIONS) this.#send({ kind: "activity", entries });
  }

  close(): void {
    this.#child?.kill();
    this.#child = null;
  }

  #send(message: WebServerMessage): void {
    if (this.#child?.connected === true) this.#child.send(message, () => {});
  }

  #start(): ChildProcess {
    const { remotes, tls = {}, maxMessageSize = null, zone } = this.#options;
    const { file, args, options } = selfExecCommand([WEB_SERVER_SUBCOMMAND]);
    const child = spawn(file, args, {
      ...options,
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#child = child;
    this.#forwardedCount = this.#pendingCount = 0;
    const onExit = () => {
      if (this.#child === child) this.#child = null;
    };
    child.once("exit", onExit);
    child.once("error", onExit);
    child.on("message", (message) => {
      // What was handed on meanwhile is still to be answered.
      if (!isIdleMessage(message) || message.requests !== this.#forwardedCount) return;
      onExit();
      child.disconnect();
    });
    const endpoint = (name: keyof typeof remotes): DatabaseEndpoint => ({ remotes: remotes[name], tls });
    const endpoints = {
      icNb: endpoint("icNb"),
      icSb: endpoint("icSb"),
      nb: endpoint("nb"),
      sb: endpoint("sb"),
    };
    this.#send({ kind: "init", endpoints, zone: zone(), maxMessageSize });
    this.#send({ kind: "activity", entries: this.#activity });
    return child;
  }
}
