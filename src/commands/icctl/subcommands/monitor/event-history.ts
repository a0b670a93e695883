// Stores the current topology, recent patches and recent activity, so that a reconnecting client can catch
// up.
//
// An event ID has the form EPOCH-REVISION-ACTIVITY. The epoch identifies the server process. It is needed
// because a patch is valid only if the client received the topology from the same process.

import type { Topology } from "#analysis/topology/index";
import type { PatchOperation } from "#analysis/topology/json-patch";
import { createJsonPatch } from "#analysis/topology/json-patch";
import type { ActivityEntry, Confirmation } from "#analysis/topology/model";
import type { SseEvent } from "./sse-clients.ts";

/** Maximum number of patches to keep. The same limit applies to activity entries. */
const MAX_HISTORY_ENTRIES = 100;

export class EventHistory {
  readonly #epoch = Date.now().toString(36);
  #topology: Topology | null = null;
  /** The most recent patches. The last patch updates the topology to the revision in `#revision`. */
  #patches: (readonly PatchOperation[])[] = [];
  #revision = 0;
  #activity: ActivityEntry[] = [];
  #activityCount = 0;

  get id(): string {
    return `${this.#epoch}-${this.#revision}-${this.#activityCount}`;
  }

  /** Event ID for a browser that has the topology but no activity entries. */
  get initialEventId(): string {
    return `${this.#epoch}-${this.#revision}-0`;
  }

  /**
   * Stores a new topology, and returns an event that describes the differences from the previous topology as
   * a patch. Returns null if only the timestamp changed.
   */
  updateTopology(now: Topology): SseEvent | null {
    const before = this.#topology;
    const patch = before === null ? [] : createJsonPatch(before, now);
    if (before !== null && patch.every(({ path }) => path === "/timestamp")) return null;
    this.#topology = now;
    this.#revision++;
    this.#patches = [...this.#patches, patch].slice(-MAX_HISTORY_ENTRIES);
    return { id: this.id, name: "topology", data: patch };
  }

  /** Frees the topology. Skipping a revision makes all earlier event IDs stale. */
  clearTopology(): void {
    this.#topology = null;
    this.#patches = [];
    this.#revision++;
  }

  addActivity(entries: readonly ActivityEntry[]): SseEvent {
    this.#activity = [...this.#activity, ...entries].slice(-MAX_HISTORY_ENTRIES);
    this.#activityCount += entries.length;
    return { id: this.id, name: "activity", data: entries };
  }

  /**
   * Returns the events that a client missed.
   *
   * @param id the client's last event ID, or "" to get only the recent activity
   */
  getEventsSince(id: string, confirmation: Confirmation): SseEvent[] {
    const [epoch, revision, seenCount] = id.split("-");
    const isSameEpoch = epoch === this.#epoch;
    const missed = isSameEpoch ? this.#revision - Number(revision) : 0;
    const unseenCount = isSameEpoch ? this.#activityCount - Number(seenCount) : this.#activity.length;
    const entries = unseenCount > 0 ? this.#activity.slice(-unseenCount) : [];
    const isLost = (id !== "" && !isSameEpoch) || !(missed >= 0 && missed <= this.#patches.length);
    const patches = missed === 0 || isLost ? [] : this.#patches.slice(-missed);
    return [
      ...patches.map((data) => ({ id: null, name: "topology", data })),
      ...(entries.length === 0 ? [] : [{ id: null, name: "activity", data: entries }]),
      isLost ? { id: this.id, name: "stale", data: {} } : this.confirm(confirmation),
    ];
  }

  /** Returns the event that follows all others: the client now has the current topology. */
  confirm(confirmation: Confirmation): SseEvent {
    return { id: this.id, name: "current", data: confirmation };
  }
}
