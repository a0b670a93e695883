export interface ConfigSequenceNumbers {
  /** IC_NB_Global.nb_ic_cfg. */
  readonly requested: number;
  /**
   * IC_SB_Global.nb_ic_cfg: the last value that was acknowledged by every zone that was registered at the
   * time.
   */
  readonly ackedByAll: number;
  /** Availability_Zone.nb_ic_cfg. */
  readonly ackedByZone: number;
}

/**
 * Returns how far a zone's nb_ic_cfg is behind the requested value. A zone that registered after the last
 * request was completed does not count as being behind.
 */
export function configLag({ requested, ackedByAll, ackedByZone }: ConfigSequenceNumbers): number {
  return ackedByAll >= requested ? 0 : Math.max(0, requested - ackedByZone);
}
