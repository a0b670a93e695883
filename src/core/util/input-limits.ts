import { MAX_PEM_BYTES, MAX_SCHEMA_BYTES } from "ovsdb-client-ts/internal";

const MIB = 2 ** 20;

/** The size limit of each kind of input, in bytes. ovn-ic-config(5) has the same table. */
export const INPUT_LIMITS = {
  token: MIB,
  params: MIB,
  pem: MAX_PEM_BYTES,
  config: 4 * MIB,
  schema: MAX_SCHEMA_BYTES,
  mutes: 16 * MIB,
  /** Linux limits a command line to 6 MiB, and quoting makes it longer. */
  batchLine: 32 * MIB,
  manifest: 16 * MIB,
  transaction: 64 * MIB,
  plan: 64 * MIB,
  snapshot: 1024 * MIB,
} as const;
