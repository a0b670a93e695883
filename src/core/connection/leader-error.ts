const NO_LEADER_HINT = "configure all servers of the database, and make its leader reachable from this host";

/** Thrown if a database has no usable leader, or if a request to the leader fails. */
export class LeaderError extends Error {
  override readonly name = "LeaderError";
  /** Whether another attempt may succeed, as it does after an election. */
  readonly isTransient: boolean;
  /** The suggested fix. */
  readonly hint: string;

  constructor(message: string, isTransient: boolean, hint = NO_LEADER_HINT) {
    super(message);
    this.hint = hint;
    this.isTransient = isTransient;
  }
}
