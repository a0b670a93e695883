// The page of a running controller, seen from the controller: a process beside it has copies of its own of
// all databases, and answers. The controller only takes connections, and hands them on.
//
// That process: none → (somebody asks) → running → (nobody has asked for minutes, or it has ended) → none.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import type { News } from "../../../core/insight/topology/news.ts";
import type { PlannedTransaction } from "../../../core/planning/index.ts";
import type { ConnectOptions } from "../../../core/sync/run/index.ts";
import type { HttpRequest } from "../../../daemon/http-request.ts";
import type { HttpReply } from "../../../daemon/http-server.ts";
import { isLoopback, plainText } from "../../../daemon/http-server.ts";
import { HttpToken } from "../../../daemon/http-token.ts";
import { itself } from "../../../platform/itself.ts";
import type { Place } from "../insight/config.ts";
import type { ToPage } from "./messages.ts";
import { isIdle } from "./messages.ts";
import { newsOf } from "./written.ts";

/** The subcommand that this process runs. */
export const PAGE_SERVER = "page-server";

/** News that are kept for who comes later. */
const KEPT = 100;

/** Connections that may wait to be handed on; each takes as long as the other process needs to look up. */
const WAITING = 256;

export interface PageOptions extends Pick<ConnectOptions, "remotes" | "tls" | "maxMessageSize"> {
  /** Where the controller listens. */
  readonly where: string;
  readonly tokenFile: string | null;
  /** What the controller's zone is called; "" as long as that is not known. */
  readonly zone: () => string;
}

export class PageBeside {
  readonly #options: PageOptions;
  readonly #token: HttpToken | null;
  #news: News[] = [];
  #child: ChildProcess | null = null;
  /** Connections that were handed to it, and those of them that it has not got yet. */
  #handed = 0;
  #waiting = 0;

  /** @throws DaemonError for a token that is none */
  constructor(options: PageOptions) {
    this.#options = options;
    this.#token = options.tokenFile === null ? null : new HttpToken(options.tokenFile);
  }

  /** Whether others than this machine's own may ask, and nothing tells who they are. */
  get isOpenToAll(): boolean {
    return this.#token === null && !isLoopback(this.#options.where);
  }

  /** Answers who may not ask; any other connection is handed on, and null returned. */
  take({ method, path, query, fields }: HttpRequest, socket: Socket): HttpReply | null {
    if (this.isOpenToAll)
      return plainText(403, "other machines can reach this address: it needs a --http-token-file\n");
    const refusal = this.#token?.refuse({ fields }) ?? null;
    if (refusal !== null) return refusal;
    const child = this.#child ?? this.#start();
    if (!child.connected || this.#waiting >= WAITING)
      return plainText(503, "too much to do: ask again later\n");
    const lastEvent = fields.get("last-event-id") ?? null;
    this.#handed++;
    this.#waiting++;
    const asked: ToPage = { kind: "request", asked: { method, path, query, lastEvent } };
    child.send(asked, socket, {}, () => {
      this.#waiting--;
    });
    return null;
  }

  /** The controller has written something. */
  wrote(transaction: PlannedTransaction): void {
    const news = newsOf(transaction, this.#options.zone());
    this.#news = [...this.#news, ...news].slice(-KEPT);
    // One that doesn't listen gets no more to remember.
    if (this.#waiting < WAITING) this.#tell({ kind: "news", news });
  }

  close(): void {
    this.#child?.kill();
    this.#child = null;
  }

  #tell(message: ToPage): void {
    if (this.#child?.connected === true) this.#child.send(message, () => {});
  }

  #start(): ChildProcess {
    const { remotes, tls = {}, maxMessageSize = null, zone } = this.#options;
    const { file, args, options } = itself([PAGE_SERVER]);
    const child = spawn(file, args, {
      ...options,
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#child = child;
    this.#handed = this.#waiting = 0;
    const gone = () => {
      if (this.#child === child) this.#child = null;
    };
    child.once("exit", gone);
    child.once("error", gone);
    child.on("message", (message) => {
      // What was handed on meanwhile is still to be answered.
      if (!isIdle(message) || message.requests !== this.#handed) return;
      gone();
      child.disconnect();
    });
    const place = (name: keyof typeof remotes): Place => ({ remotes: remotes[name], tls });
    const places = { icNb: place("icNb"), icSb: place("icSb"), nb: place("nb"), sb: place("sb") };
    this.#tell({ kind: "begin", places, zone: zone(), maxMessageSize });
    this.#tell({ kind: "news", news: this.#news });
    return child;
  }
}
