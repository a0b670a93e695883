/** Something that has happened, as people are told of it. */
export interface ActivityEntry {
  /** ISO 8601, UTC. */
  readonly at: string;
  /** What this zone's controller has written, or what was seen to change, whoever did it. */
  readonly kind: "committed" | "changed";
  readonly text: string;
  /** "" if it is not known. */
  readonly why: string;
}
