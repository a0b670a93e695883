/**
 * Probes every server of a database. A client uses only the first suitable server. Without probing, failed
 * cluster members and expiring certificates would go unnoticed until a failover.
 */

import type { X509Certificate } from "node:crypto";
import type { TlsOptions } from "ovsdb-client-ts";
import type { Connection } from "ovsdb-client-ts/internal";
import { fetchPeerCertificates, findCertificateInUse, getPeerCertificates } from "ovsdb-client-ts/internal";
import {
  findCaFile,
  findIssuerKeyId,
  getKeyId,
  readCaCertificates,
  readCertificates,
} from "#core/connection/certificate-issuers";
import type { DatabaseServers, ProbeLimits } from "#core/connection/database-servers";
import type { ServerConnection } from "#core/connection/server-connection";
import { findSchemaVersion, getFirstRow } from "#core/connection/server-connection";
import type {
  CertificateFile,
  CertificateInfo,
  ProbeReport,
  ServerState,
} from "#core/connection/server-status";
import { EXPIRY_WARNING_MS } from "#core/connection/server-status";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseName } from "#core/util/default-remotes";

/** The connections whose certificates have been reported. */
const reported = new WeakSet<Connection>();

/**
 * Probes each server of a database, and waits for the end of an election in progress. Server errors are included
 * in the report, not thrown.
 */
export async function probeServers(group: DatabaseServers, limits: ProbeLimits): Promise<ProbeReport> {
  const { tls } = group.endpoint;
  const timestamp = new Date().toISOString();
  await group.identify({ ...limits, needsLeader: true, needsAll: true });
  const index = await group.waitForLog();
  await group.waitForSilentServers(limits);
  const usesTls = group.connections.some(({ remote }) => remote.startsWith("ssl:"));
  const authorities = usesTls ? readCaCertificates(tls) : [];
  const servers = await Promise.all(
    group.connections.map(async (connection) => {
      const { result } = connection;
      const [state, chain] = await Promise.all([
        readReportedState(connection, group.database, limits),
        readServerCertificates(connection, tls, limits),
      ]);
      return { ...result, state, certificates: describeCertificates(chain, authorities) };
    }),
  );
  const files = usesTls ? describeCertificateFiles(tls, authorities) : [];
  return { timestamp, servers, index, files, unverified: usesTls && tls.caCert === "none" };
}

/** Reads the schema version in `_Server`, which a standalone server does not update after a conversion. */
async function readReportedState(
  { result: { state }, connection }: ServerConnection,
  database: DatabaseName,
  limits: ProbeLimits,
): Promise<ServerState | null> {
  if (state === null || state.model === "clustered") return state;
  const select = {
    op: "select",
    table: "Database",
    where: [["name", "==", SCHEMAS[database].name]],
    columns: ["schema"],
  };
  const reply = await connection?.request("transact", ["_Server", select], limits).catch(() => null);
  return { ...state, schemaVersion: findSchemaVersion(getFirstRow(reply)?.["schema"]) };
}

/**
 * Returns a server's certificate chain, normally from the existing connection. A new connection is opened in
 * two cases:
 * - The connection has failed with a socket or TLS error.
 * - A certificate that was already reported is due for renewal. It may have been renewed since, but an
 *   established connection keeps the old certificate.
 */
async function readServerCertificates(
  { remote, connection, hasSocketError }: ServerConnection,
  tls: TlsOptions,
  { timeout }: ProbeLimits,
): Promise<X509Certificate[]> {
  const known = connection ? getPeerCertificates(connection) : [];
  const isDue = known.some(({ validTo }) => Date.parse(validTo) < Date.now() + EXPIRY_WARNING_MS);
  const needsHandshake = connection ? isDue && reported.has(connection) : hasSocketError;
  if (connection) reported.add(connection);
  if (!needsHandshake) return known;
  return fetchPeerCertificates(remote, { tls, signal: AbortSignal.timeout(timeout) }).catch(() => known);
}

/** Describes the local certificates that are in use. */
function describeCertificateFiles(
  tls: TlsOptions,
  authorities: readonly X509Certificate[],
): CertificateFile[] {
  const files = [
    ["certificate", tls.certificate, readCertificates(() => findCertificateInUse(tls))],
    ["ca-cert", findCaFile(tls), authorities],
  ] as const;
  return files.flatMap(([option, file, own]) =>
    file === undefined ? [] : { option, file, certificates: describeCertificates(own, authorities) },
  );
}

function describeCertificates(
  certificates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): CertificateInfo[] {
  const iso = (time: string) => new Date(time).toISOString();
  const candidates = [...certificates, ...authorities];
  return certificates.map((certificate) => {
    const issuerKeyId = findIssuerKeyId(certificate, candidates);
    return {
      // Node.js separates the attributes of the subject with newlines, and omits an empty subject.
      subject: (certificate.subject ?? "").split("\n").join(", "),
      from: iso(certificate.validFrom),
      until: iso(certificate.validTo),
      keyId: getKeyId(certificate),
      ...(issuerKeyId !== undefined && { issuerKeyId }),
    };
  });
}
