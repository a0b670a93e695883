/** The result of probing the servers of a database. It is stored in snapshots. */

/** A server's status for one database, from `_Server` (ovsdb-server(5)). */
export type ServerState = {
  readonly model: string;
  readonly leader: boolean;
  readonly connected: boolean;
  /**
   * The cluster ID. If the database is not clustered, the cluster ID, the server ID and the index of the last
   * log entry are all null.
   */
  readonly cid: string | null;
  readonly sid: string | null;
  readonly index: number | null;
  /**
   * The schema version in the `_Server` database, or null if it is not reported. The C IDL uses this version.
   */
  readonly schemaVersion: string | null;
  /**
   * The UUID of the global row, or null without that row. A report has it only for the standalone servers of an IC
   * database that has several remotes.
   */
  readonly globalRow?: string | null;
};

/** How long before its expiry a certificate is due for renewal. */
export const EXPIRY_WARNING_MS = 30 * 24 * 60 * 60 * 1000;

/** A certificate's subject and validity period (ISO 8601, UTC). */
export type CertificateInfo = {
  readonly subject: string;
  readonly from: string;
  readonly until: string;
  /** A hash of the public key. */
  readonly keyId?: string;
  /** The `keyId` of the certificate that has signed this one. Absent unless it is in the same chain or the CA file. */
  readonly issuerKeyId?: string;
};

/** The result of probing one server. */
export type ProbedServer = {
  readonly remote: string;
  /** null if the server is unreachable or reports no status. */
  readonly state: ServerState | null;
  /** Why the server is unreachable; null if it responded. */
  readonly reason: string | null;
  /** The server's certificate chain, leaf first; empty without TLS. */
  readonly certificates: readonly CertificateInfo[];
};

/** A local client certificate or CA certificate file. */
export type CertificateFile = {
  readonly option: "certificate" | "ca-cert";
  readonly file: string;
  readonly certificates: readonly CertificateInfo[];
};

/** The status of each server of a database. */
export type ProbeReport = {
  /** ISO 8601, UTC. */
  readonly timestamp: string;
  readonly servers: readonly ProbedServer[];
  /**
   * The highest Raft log index that any server reported at the start of the probe. The probe waited briefly
   * for lagging servers to reach this index.
   */
  readonly index: number | null;
  readonly files: readonly CertificateFile[];
  /** Whether verification of server certificates was disabled (`--ca-cert=none`). */
  readonly unverified: boolean;
};
