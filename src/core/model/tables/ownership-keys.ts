/** The map keys with which `apply` records the owner of a row, or of one of its keys. */

import { CREATOR_KEY } from "../../schema/keys/index.ts";

/**
 * The prefix of an ownership record: `ovn-ic-apply:COLUMN:KEY=MANIFEST`, followed by `=VALUE` if the key had a
 * value before the manifest changed it.
 */
export const OWNERSHIP_RECORD_PREFIX = `${CREATOR_KEY.name}:`;

/**
 * Checks whether a key is an ownership record. Such a record identifies the manifest that created a row or
 * changed a map key.
 */
export function isOwnershipKey(key: string): boolean {
  return key === CREATOR_KEY.name || key.startsWith(OWNERSHIP_RECORD_PREFIX);
}

/** Parses the value of an ownership key: the name of a manifest, and the value that the manifest has replaced. */
export function parseOwnershipRecord(record: string): { owner: string; earlierValue: string | undefined } {
  const [owner = "", ...valueParts] = record.split("=");
  return { owner, earlierValue: valueParts.length === 0 ? undefined : valueParts.join("=") };
}
