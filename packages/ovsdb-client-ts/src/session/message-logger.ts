import type { ConnectionHandlers } from "../jsonrpc/connection.ts";
import { stringifyJson } from "../jsonrpc/json.ts";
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
      const { method, id, error } = message;
      const isCall = typeof method === "string";
      const kind = isCall ? (id === null ? "notification" : "request") : error === null ? "reply" : "error";
      const members = isCall ? ["method", "params", "id"] : ["result", "error", "id"];
      const parts = members.flatMap((member) => {
        const value = message[member] ?? null;
        return value === null ? [] : [`${member}=${stringifyJson(value)}`];
      });
      log("debug", "jsonrpc", `${remote}: ${direction} ${kind}, ${parts.join(", ")}`);
    },
  };
}
