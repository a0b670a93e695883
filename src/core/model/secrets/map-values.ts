/** Decides which values of map columns are secrets, for plans, `gather`, `export` and `apply`. */

import { CHASSIS_RESERVATION_KEY_PREFIX } from "../../schema/keys/index.ts";
import { isSecretKey, REDACTED, redactUrls } from "../../util/secrets.ts";
import { formatGatewayDrainOption } from "../gateways/gateway-drain.ts";
import { parseRecordKey } from "../tables/ownership-keys.ts";
import { formatReservationKey, INCUS_ALLOCATION_KEY_PREFIX } from "../transit/address-reservations.ts";
import { ASSERTIONS_KEY_PREFIX } from "../transit/assertions.ts";

/**
 * The starts of the keys that end in the name of a manifest, a chassis or a zone, or in an address. Their values have a
 * known format without secrets, even if the name is `auth`. Add each new key of this kind.
 */
const NAMED_KEY_PREFIXES = [
  ASSERTIONS_KEY_PREFIX,
  CHASSIS_RESERVATION_KEY_PREFIX,
  INCUS_ALLOCATION_KEY_PREFIX,
  formatGatewayDrainOption(""),
  formatReservationKey(""),
];

/**
 * Replaces the secrets in the value of a map key. An ownership record keeps its owner, and its earlier value is treated
 * as a value of the key that it records. Redacting the result again does not change it.
 */
export function redactMapValue(key: string, value: string): string {
  const recorded = parseRecordKey(key);
  if (recorded === undefined) return namesSecret(key) ? REDACTED : redactUrls(value);
  // Any client can edit a record, so a value that does not start with a manifest's name is redacted as a whole.
  const owner = /^[\w.-]+(?:=|$)/.exec(value)?.[0] ?? "";
  if (owner === value && !owner.endsWith("=")) return value;
  return owner + redactMapValue(recorded.key ?? "", value.slice(owner.length));
}

/** Checks whether the value of a map key is a secret, contains one, or has been redacted. */
export function holdsSecret(key: string, value: string): boolean {
  return value.includes(REDACTED) || redactMapValue(key, value) !== value;
}

function namesSecret(key: string): boolean {
  return isSecretKey(key) && !NAMED_KEY_PREFIXES.some((prefix) => key.startsWith(prefix));
}
