// Shows where the remotes of a missing or foreign database come from.

import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { toPrintable } from "#core/util/printable";

/** Returns a line such as `IC-NB: tcp:192.0.2.1:6645, from $OVN_IC_NB_DB`. */
export function describeRemoteSource(
  label: string,
  { remotes, source = "the command line" }: DatabaseEndpoint,
): string {
  return toPrintable(`${label}: ${remotes}, from ${source}`);
}
