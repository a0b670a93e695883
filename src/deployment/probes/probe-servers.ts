/**
 * Probes every server of a database. A client uses only the first suitable server. Without probing, failed
 * cluster members and expiring certificates would go unnoticed until a failover.
 */

import { X509Certificate } from "node:crypto";
import type { TlsOptions } from "ovsdb-client-ts";
import type { Connection } from "ovsdb-client-ts/internal";
import {
  fetchPeerCertificates,
  findCertificateInUse,
  getPeerCertificates,
  readPemFile,
} from "ovsdb-client-ts/internal";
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
  const servers = await Promise.all(
    group.connections.map(async (connection) => {
      const { result } = connection;
      const [state, certificates] = await Promise.all([
        readReportedState(connection, group.database, limits),
        readServerCertificates(connection, tls, limits),
      ]);
      return { ...result, state, certificates };
    }),
  );
  const usesTls = servers.some(({ remote }) => remote.startsWith("ssl:"));
  const files = usesTls ? readCertificateFiles(tls) : [];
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
): Promise<CertificateInfo[]> {
  const known = connection ? getPeerCertificates(connection).map(describeCertificate) : [];
  const isDue = known.some(({ until }) => Date.parse(until) < Date.now() + EXPIRY_WARNING_MS);
  const needsHandshake = connection ? isDue && reported.has(connection) : hasSocketError;
  if (connection) reported.add(connection);
  if (!needsHandshake) return known;
  return fetchPeerCertificates(remote, { tls, signal: AbortSignal.timeout(timeout) }).then(
    (chain) => chain.map(describeCertificate),
    () => known,
  );
}

/** Reads the local certificates that are in use. Unreadable files are reported when connecting, not here. */
function readCertificateFiles(tls: TlsOptions): CertificateFile[] {
  const { certificate, caCert, bootstrapCaCert } = tls;
  const ca = caCert ?? bootstrapCaCert;
  const files = [
    ...(certificate === undefined
      ? []
      : [["certificate", certificate, () => findCertificateInUse(tls)] as const]),
    ...(ca === undefined || ca === "none" ? [] : [["ca-cert", ca, () => readPemFile(ca)] as const]),
  ];
  return files.map(([option, file, read]) => ({ option, file, certificates: readCertificates(read) }));
}

function readCertificates(read: () => Buffer | undefined): CertificateInfo[] {
  try {
    const text = read()?.toString("latin1") ?? "";
    const parts = text.match(/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/gs) ?? [];
    return parts.map((part) => describeCertificate(new X509Certificate(part)));
  } catch {
    return [];
  }
}

function describeCertificate({ subject, validFrom, validTo }: X509Certificate): CertificateInfo {
  const iso = (time: string) => new Date(time).toISOString();
  // Node.js separates the attributes of the subject with newlines.
  return { subject: subject.split("\n").join(", "), from: iso(validFrom), until: iso(validTo) };
}
