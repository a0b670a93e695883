// Stores the current topology and incidents with their recent patches, so that a reconnecting client can catch up.
//
// An event ID has the form EPOCH-TOPOLOGY-INCIDENTS, with the revision of each document. The epoch identifies the
// server process. It is needed because a patch is valid only if the client received the document from the same process.

import type { IncidentList } from "#analysis/topology/incidents";
import type { Topology } from "#analysis/topology/index";
import type { PatchOperation } from "#analysis/topology/json-patch";
import { createJsonPatch } from "#analysis/topology/json-patch";
import type { Confirmation, KeyedIncidents } from "#analysis/topology/model";
import type { SseEvent } from "./sse-clients.ts";

/** The maximum number of patches to keep for each document. */
const MAX_PATCHES = 100;

type Patch = readonly PatchOperation[];

/** A document with the patches that have led to it. */
class PatchLog<T> {
  current: T | null = null;
  revision = 0;
  #patches: Patch[] = [];

  /** Stores a new version, and returns its patch. Returns null, and keeps the old one, if no change is relevant. */
  update(now: T, isRelevant: (operation: PatchOperation) => boolean = () => true): Patch | null {
    const patch = createJsonPatch(this.current, now);
    if (!patch.some(isRelevant)) return null;
    // The first patch is the whole document, and would keep that version in memory.
    if (this.current !== null) this.#patches = [...this.#patches, patch].slice(-MAX_PATCHES);
    this.current = now;
    this.revision++;
    return patch;
  }

  /** Frees the document. Skipping a revision makes all earlier ones stale. */
  clear(): void {
    this.current = null;
    this.#patches = [];
    this.revision++;
  }

  /** Returns the patches that follow a revision, or null if some of them are gone. */
  listSince(revision: number): Patch[] | null {
    const missed = this.revision - revision;
    return missed >= 0 && missed <= this.#patches.length
      ? this.#patches.slice(this.#patches.length - missed)
      : null;
  }
}

export class EventHistory {
  readonly #epoch = Date.now().toString(36);
  readonly #topology = new PatchLog<Topology>();
  readonly #incidents = new PatchLog<KeyedIncidents>();
  #incidentList: IncidentList | null = null;

  get id(): string {
    return `${this.#epoch}-${this.#topology.revision}-${this.#incidents.revision}`;
  }

  /** Event ID for a browser that has the topology but no incidents. */
  get initialEventId(): string {
    return `${this.#epoch}-${this.#topology.revision}-none`;
  }

  /**
   * Stores a new topology, and returns an event that describes the differences from the previous topology as
   * a patch. Returns null if only the timestamp changed.
   */
  updateTopology(now: Topology): SseEvent | null {
    const patch = this.#topology.update(now, ({ path }) => path !== "/timestamp");
    return patch && { id: this.id, name: "topology", data: patch };
  }

  /** Frees the topology, which makes all earlier event IDs stale. */
  clearTopology(): void {
    this.#topology.clear();
  }

  /** Like `updateTopology`. Passing the same object again costs nothing, so a list must never change in place. */
  updateIncidents(list: IncidentList): SseEvent | null {
    if (list === this.#incidentList) return null;
    this.#incidentList = list;
    const entries = list.incidents.map(
      (incident) => [`${incident.start} ${incident.finding.id}`, incident] as const,
    );
    const patch = this.#incidents.update({ ...list, incidents: Object.fromEntries(entries) });
    return patch && { id: this.id, name: "incidents", data: patch };
  }

  /**
   * Returns the events that a client missed.
   *
   * @param id the client's last event ID, or "" to get only the incidents
   */
  getEventsSince(id: string, confirmation: Confirmation): SseEvent[] {
    const [epoch, topologyRevision, incidentRevision] = (id || this.initialEventId).split("-");
    const patches = epoch === this.#epoch ? this.#topology.listSince(Number(topologyRevision)) : null;
    if (patches === null) return [{ id: this.id, name: "stale", data: {} }];
    const value = this.#incidents.current;
    const whole: Patch[] = value === null ? [] : [[{ op: "replace", path: "", value }]];
    const incidentPatches = this.#incidents.listSince(Number(incidentRevision)) ?? whole;
    return [
      ...patches.map((data) => ({ id: null, name: "topology", data })),
      ...incidentPatches.map((data) => ({ id: null, name: "incidents", data })),
      this.confirm(confirmation),
    ];
  }

  /** Returns the event that follows all others: the client now has the current topology and incidents. */
  confirm(confirmation: Confirmation): SseEvent {
    return { id: this.id, name: "current", data: confirmation };
  }
}
