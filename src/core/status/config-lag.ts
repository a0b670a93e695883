/** Whether controllers have done what was asked of them, as far as sequence numbers tell. */

export interface ConfigSequenceNumbers {
  /** IC_NB_Global.nb_ic_cfg. */
  readonly requested: number;
  /** IC_SB_Global.nb_ic_cfg: what all zones have acknowledged that there were then. */
  readonly ackedByAll: number;
  /** Availability_Zone.nb_ic_cfg. */
  readonly ackedByZone: number;
}

/** How much a zone owes. One that has come after all was answered owes nothing: nobody asks it. */
export function configLag({ requested, ackedByAll, ackedByZone }: ConfigSequenceNumbers): number {
  return ackedByAll >= requested ? 0 : Math.max(0, requested - ackedByZone);
}
