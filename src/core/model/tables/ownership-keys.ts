/** The map keys with which `apply` records the owner of a row, or of one of its keys. */

import { CREATOR_KEY } from "../../schema/keys/index.ts";
import { REDACTED } from "../../util/secrets.ts";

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

/**
 * Parses the value of an ownership key: the name of a manifest, and the value that the manifest has replaced. A value
 * that a support bundle has redacted is omitted, so that no plan restores or copies it.
 */
export function parseOwnershipRecord(record: string): { owner: string; earlierValue: string | undefined } {
  const [owner = "", ...valueParts] = record.split("=");
  const value = valueParts.join("=");
  return { owner, earlierValue: valueParts.length === 0 || value.includes(REDACTED) ? undefined : value };
}

/** Returns the subject of an ownership record, or undefined for any other key. `key` is undefined for a whole column. */
export function parseRecordKey(recordKey: string): { column: string; key: string | undefined } | undefined {
  if (!recordKey.startsWith(OWNERSHIP_RECORD_PREFIX)) return undefined;
  const [column = "", ...keyParts] = recordKey.slice(OWNERSHIP_RECORD_PREFIX.length).split(":");
  return { column, key: keyParts.length === 0 ? undefined : keyParts.join(":") };
}
