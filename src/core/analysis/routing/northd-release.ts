/** Detects the ovn-northd release, which affects route selection. */
import type { ZoneView } from "#core/model/index";
import { compareNatural } from "#core/util/natural-order";

/** The OVN release of a zone's ovn-northd. */
export interface NorthdRelease {
  /** For example, `26.03`. */
  readonly release: string;
  /** false if ovn-northd did not report its version and the release was inferred from the NB schema. */
  readonly certain: boolean;
}

/**
 * The OVN releases that changed how routes are selected. Each entry includes the first NB schema version of
 * the release.
 */
const RELEASE_BY_SCHEMA: readonly (readonly [schema: string, release: string])[] = [
  ["7.19", "26.09"],
  ["7.11", "25.03"],
];

export function detectNorthdRelease(view: ZoneView): NorthdRelease {
  const reported = view.options.get("northd_internal_version");
  const release = /^[0-9]{2}\.[0-9]{2}/.exec(reported ?? "")?.[0];
  if (release !== undefined) return { release, certain: true };
  const schema = view.schemas.version("nb") ?? "";
  const known = RELEASE_BY_SCHEMA.find(([since]) => compareNatural(schema, since) >= 0);
  return { release: known?.[1] ?? "24.09", certain: false };
}
