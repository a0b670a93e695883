/** Display name of a zone that has neither an NB_Global.name nor a configured name. */
export const UNNAMED_ZONE = "(no name)";

/** Returns the words for a zone in a sentence. Only the local zone can be configured without a name. */
export function nameZone(zone: string): string {
  return zone === UNNAMED_ZONE ? "the local zone" : zone;
}
