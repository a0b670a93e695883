/**
 * Parts of the client that `ovn-ic-tools` shares. They are not a public API, and can change in any release.
 *
 * @packageDocumentation
 */

export { Connection } from "../jsonrpc/connection.ts";
export { Framer } from "../jsonrpc/framer.ts";
export { checkJsonDepth, isJsonObject } from "../jsonrpc/json.ts";
export { getPeerCertificates } from "../jsonrpc/peer-certificates.ts";
export { AnyChange } from "../replica/changes.ts";
export { matchUuid, readInParts } from "../replica/part-loader.ts";
export {
  compareAtoms,
  makeMap,
  makeSet,
  normalizeInteger,
  setHas,
  toUuid,
  ZERO_UUID,
} from "../schema/atom.ts";
export { includeUndeclaredColumns, parseConstantSchema } from "../schema/schema.ts";
export { Session } from "../session/session.ts";
export { onAbort } from "../support/abort.ts";
export type { RequiredRule, Rule, Rules, Shape } from "../support/arguments.ts";
export { findArgumentError, is } from "../support/arguments.ts";
export { formatDuration } from "../support/clock.ts";
export { combineErrorKinds } from "../support/errors.ts";
export { findClosestMatch } from "../support/nearest.ts";
export {
  BoundedBuffer,
  decodeText,
  InputError,
  MAX_PEM_BYTES,
  MAX_SCHEMA_BYTES,
  readPemFile,
  readTextFile,
} from "../support/read-file.ts";
export { waitFor } from "../support/wait.ts";
export { getCipherOptions } from "../transport/ciphers.ts";
export { fetchPeerCertificates } from "../transport/connect.ts";
export { getGroupOptions } from "../transport/groups.ts";
export { findKeyMaterialError } from "../transport/key-material.ts";
export { findCertificateInUse } from "../transport/key-pair.ts";
export { setKeyPairWarningHandler } from "../transport/key-pair-warning.ts";
export { formatRemote, type PassiveRemote, parseRemotes } from "../transport/remote.ts";
export { checkCredentials, TLS_OPTIONS } from "../transport/tls.ts";
export { isSequentialUuid } from "../txn/uuids.ts";
export { normalizeDatum } from "../wire/datum.ts";
