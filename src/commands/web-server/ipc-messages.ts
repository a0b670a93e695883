// What a controller and the process that serves its page say to each other.

import type { DatabaseName } from "#core/model/index";
import type { ActivityEntry } from "#core/topology/model";
import type { HttpRequest } from "#daemon/http-request";
import type { DatabaseEndpoint } from "../shared/databases/config-file.ts";

/** What of a request decides its answer. */
export interface ForwardedRequest extends Pick<HttpRequest, "method" | "path" | "query"> {
  /** The last event that a browser had before its connection broke. */
  readonly lastEventId: string | null;
}

export type WebServerMessage =
  | {
      readonly kind: "init";
      /** The databases of the controller. */
      readonly endpoints: Readonly<Record<DatabaseName, DatabaseEndpoint>>;
      /** What its zone is called; "" if that is not known yet. */
      readonly zone: string;
      readonly maxMessageSize: number | null;
    }
  /** With the connection on which it is to be answered. */
  | { readonly kind: "request"; readonly request: ForwardedRequest }
  | { readonly kind: "activity"; readonly entries: readonly ActivityEntry[] };

/** Nobody has asked for a while. `requests`: how many there were until then. */
export interface IdleMessage {
  readonly kind: "idle";
  readonly requests: number;
}

/** Both are the same program, so that a message of a kind is as it should be. */
export function isWebServerMessage(message: unknown): message is WebServerMessage {
  return ["init", "request", "activity"].includes(getMessageKind(message));
}

export function isIdleMessage(message: unknown): message is IdleMessage {
  return getMessageKind(message) === "idle";
}

function getMessageKind(message: unknown): string {
  return typeof message === "object" && message !== null && "kind" in message ? String(message.kind) : "";
}
