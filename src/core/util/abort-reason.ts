/** Checks whether the reason of an aborted signal comes from `AbortSignal.timeout`. */
export function isTimeoutReason(reason: unknown): boolean {
  return reason instanceof DOMException && reason.name === "TimeoutError";
}
