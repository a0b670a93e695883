import type { ConnectionHandlers } from "../jsonrpc/connection.ts";
import { stringifyJson } from "../jsonrpc/json.ts";
import type { JsonObject } from "../jsonrpc/json-value.ts";
import type { Log } from "./types.ts";

/** Creates the handlers that log JSON-RPC messages in Open vSwitch's format while debug logging is enabled. */
export function createMessageLogger(
  log: Log,
  remote: string,
): Pick<ConnectionHandlers, "message" | "isLogging"> {
  if (log.isEnabled === undefined) return {};
  const isLogging = () => log.isEnabled?.("debug", "jsonrpc") === true;
  return {
    isLogging,
    message: (direction, message) => {
      if (!isLogging()) return;
      const isCall = typeof message.method === "string";
      const members = isCall ? ["method", "params", "id"] : ["result", "error", "id"];
      const parts: string[] = [];
      for (const member of members) {
        const value = message[member] ?? null;
        if (value !== null) parts.push(`${member}=${stringifyJson(value)}`);
      }
      log("debug", "jsonrpc", `${remote}: ${direction} ${getMessageKind(message)}, ${parts.join(", ")}`);
    },
  };
}

function getMessageKind({ method, id, error }: JsonObject): string {
  if (typeof method === "string") return id === null ? "notification" : "request";
  return error === null ? "reply" : "error";
}
