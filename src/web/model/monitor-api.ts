/** The requests of a live page to the monitor that serves it. The browser adds the token. */

/** The handler for each name of a server-sent event. `id` is empty if the event has none. */
type EventHandlers = ReadonlyMap<string, (data: string, id: string) => void>;

/** Requests a path below `api/v1/`. */
export function requestApi(
  path: string,
  query: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<Response> {
  // With this header, a wrong token does not open the browser's dialog in every tab; see `HttpTokenAuth`.
  const headers = { "X-Requested-With": "XMLHttpRequest" };
  return fetch(`api/v1/${path}?${new URLSearchParams(query)}`, { headers, signal });
}

/**
 * Passes the events that follow the event `since` to their handlers, until the stream ends, fails or is aborted.
 * `EventSource` would not report why a request was rejected.
 *
 * @returns the HTTP status if the server has rejected the request, or else null
 */
export async function readEvents(
  since: string,
  signal: AbortSignal,
  handlers: EventHandlers,
): Promise<number | null> {
  const response = await requestApi("events", { since }, signal).catch(() => null);
  if (response === null) return null;
  if (!response.ok || response.body === null) return response.status;
  let fields = new Map<string, string>();
  for await (const line of readLines(response.body)) {
    if (signal.aborted) break;
    const [prefix = "", name] = /^(\w+): ?/.exec(line) ?? [];
    if (name !== undefined) fields.set(name, line.slice(prefix.length));
    if (line !== "") continue;
    handlers.get(fields.get("event") ?? "")?.(fields.get("data") ?? "", fields.get("id") ?? "");
    fields = new Map();
  }
  return null;
}

/** Yields the complete lines of a body, until it ends or its connection fails. */
async function* readLines(body: NonNullable<Response["body"]>): AsyncGenerator<string> {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let unfinished = "";
  for (;;) {
    const chunk = await reader.read().catch(() => null);
    if (chunk === null || chunk.done) return;
    const lines = chunk.value.split("\n");
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? "";
    yield* lines;
  }
}
