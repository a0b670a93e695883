export interface ConfigSequenceNumbers {
  /** IC_NB_Global.nb_ic_cfg. */
  readonly requested: number;
  /**
   * The value of IC_SB_Global.nb_ic_cfg, which is the last sequence number that all zones acknowledged. A
   * zone that registered afterwards may not have acknowledged this number.
   */
  readonly ackedByAll: number;
  /** Availability_Zone.nb_ic_cfg. */
  readonly ackedByZone: number;
}

/**
 * Returns how far a zone's nb_ic_cfg is behind the requested value. A zone is not considered to be behind if
 * it registered after all other zones had acknowledged the requested value.
 */
export function configLag({ requested, ackedByAll, ackedByZone }: ConfigSequenceNumbers): number {
  return ackedByAll >= requested ? 0 : Math.max(0, requested - ackedByZone);
}
