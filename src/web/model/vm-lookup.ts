/** Requests VM ports by name from the monitor that serves a live page. */

import type { VmPortMatches } from "#analysis/topology/model";
import { requestApi } from "./monitor-api.ts";

/** The pause in typing after which the request is sent. */
const TYPING_PAUSE_MS = 150;
const REQUEST_TIMEOUT_MS = 15_000;

/** The lookup for the current query of a search box. */
export class VmLookup {
  readonly #onResult: () => void;
  #name = "";
  #result: VmPortMatches | "pending" | "failed" | null = null;
  #cancel = () => {};

  /** @param onResult called when a request has ended */
  constructor(onResult: () => void) {
    this.#onResult = onResult;
  }

  /** The result for the current name; null if that is empty. */
  get result(): VmPortMatches | "pending" | "failed" | null {
    return this.#result;
  }

  /** Starts a lookup, unless it is the current one. An empty name only cancels the current one. */
  setName(name: string): void {
    if (name === this.#name) return;
    this.#cancel();
    this.#name = name;
    this.#result = name === "" ? null : "pending";
    if (name === "") return;
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      const result = await requestVmPorts(name, controller.signal).catch(() => "failed" as const);
      if (controller.signal.aborted) return;
      this.#result = result;
      this.#onResult();
    }, TYPING_PAUSE_MS);
    this.#cancel = () => {
      clearTimeout(timer);
      controller.abort();
    };
  }
}

async function requestVmPorts(name: string, signal: AbortSignal): Promise<VmPortMatches> {
  const timeout = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const response = await requestApi("vms", { name }, AbortSignal.any([signal, timeout]));
  if (!response.ok) throw new Error(response.statusText);
  // The response is not validated, because it comes from the server that rendered this page.
  return (await response.json()) as VmPortMatches;
}
