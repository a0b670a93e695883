/**
 * Probes every server of a database. A client uses only the first suitable server. Without probing, failed
 * cluster members and expiring certificates would go unnoticed until a failover.
 */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { OvsSchema, TlsOptions } from "ovsdb-client-ts";
import {
  fetchPeerCertificates,
  formatRemote,
  OvsdbClient,
  OvsdbError,
  parseRemotes,
  UnsuitableServerError,
} from "ovsdb-client-ts";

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
};

/** A certificate's subject and validity period (ISO 8601, UTC). */
export type CertificateInfo = {
  readonly subject: string;
  readonly from: string;
  readonly until: string;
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

/** The subset of `_Server` (ovsdb-server(5)) that is probed. */
const SERVER_SCHEMA = {
  name: "_Server",
  version: "1.2.0",
  tables: {
    Database: {
      columns: {
        name: { type: "string" },
        model: { type: "string" },
        connected: { type: "boolean" },
        leader: { type: "boolean" },
        schema: { type: { key: "string", min: 0, max: 1 } },
        cid: { type: { key: "uuid", min: 0, max: 1 } },
        sid: { type: { key: "uuid", min: 0, max: 1 } },
        index: { type: { key: "integer", min: 0, max: 1 } },
      },
    },
  },
} as const satisfies OvsSchema;

/** How long to wait for a lagging server to reach the highest log index. */
const CATCH_UP_TIMEOUT_MS = 1000;

export interface ProbeOptions {
  readonly tls?: TlsOptions;
  /** Timeout per server, in milliseconds. */
  readonly timeout: number;
}

/** Probes each server of a database. Server errors are included in the report, not thrown. */
export async function probeServers(
  database: string,
  remotes: string,
  options: ProbeOptions,
): Promise<ProbeReport> {
  const { tls = {} } = options;
  // Passive remotes cannot be probed.
  const names = [...new Set(parseRemotes(remotes).map(formatRemote))].filter((name) => !name.startsWith("p"));
  const timestamp = new Date().toISOString();
  const probes = await Promise.all(names.map((remote) => openProbe(database, remote, options)));
  const indexes = probes.flatMap(({ state }) => state()?.index ?? []);
  const index = indexes.length === 0 ? null : indexes.reduce((a, b) => Math.max(a, b));
  const servers = await Promise.all(
    probes.map(async ({ state, waitForIndex: reached, close, ...rest }): Promise<ProbedServer> => {
      if (index !== null && (state()?.index ?? index) < index) await reached(index);
      const server = { ...rest, state: state() };
      await close();
      return server;
    }),
  );
  const usesTls = names.some((name) => name.startsWith("ssl:"));
  return {
    timestamp,
    servers,
    index,
    files: usesTls ? readCertificateFiles(tls) : [],
    unverified: usesTls && tls.caCert === "none",
  };
}

/** A probe in progress. */
interface OpenProbe extends Omit<ProbedServer, "state"> {
  /** Returns the server's current status. */
  readonly state: () => ServerState | null;
  /** Resolves when the server's log reaches `index`, or after `CATCH_UP_TIMEOUT_MS`. */
  readonly waitForIndex: (index: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

async function openProbe(database: string, remote: string, options: ProbeOptions): Promise<OpenProbe> {
  const { tls = {}, timeout } = options;
  const certificates = fetchPeerCertificates(remote, { tls, signal: AbortSignal.timeout(timeout) }).then(
    (chain) => chain.map(describeCertificate),
    // Ignore the error here, because the OVSDB connection below fails in the same way and reports it.
    () => [],
  );
  try {
    const client = await OvsdbClient.connect({
      remotes: remote,
      schema: SERVER_SCHEMA,
      leaderOnly: false,
      retry: false,
      timeout,
      connectTimeout: timeout,
      tls,
    });
    const replica = client.replica({ Database: { where: [["name", "==", database]] } });
    const state = () => toServerState([...replica.table("Database")][0]);
    await replica.synced({ timeout }).catch(ignoreOvsdbError);
    return {
      remote,
      reason: null,
      certificates: await certificates,
      state,
      waitForIndex: async (index) => {
        const isThere = () => (state()?.index ?? 0) >= index;
        await replica.when(isThere, { timeout: CATCH_UP_TIMEOUT_MS }).catch(ignoreOvsdbError);
      },
      close: () => client.close(),
    };
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    // Servers older than Open vSwitch 2.9 are reachable but have no `_Server` database.
    const reason = error instanceof UnsuitableServerError ? null : error.message;
    const nothing = async () => {};
    return {
      remote,
      reason,
      certificates: await certificates,
      state: () => null,
      waitForIndex: nothing,
      close: nothing,
    };
  }
}

function ignoreOvsdbError(error: unknown): void {
  if (!(error instanceof OvsdbError)) throw error;
}

interface ServerDatabaseRow {
  readonly model: string;
  readonly leader: boolean;
  readonly connected: boolean;
  readonly schema: string | null;
  readonly cid: string | null;
  readonly sid: string | null;
  readonly index: number | bigint | null;
}

function toServerState(row: ServerDatabaseRow | undefined): ServerState | null {
  if (row === undefined) return null;
  const { model, leader, connected, schema, cid, sid, index } = row;
  const schemaVersion = /"version":"([^"]*)"/.exec(schema ?? "")?.[1] ?? null;
  return { model, leader, connected, cid, sid, index: index === null ? null : Number(index), schemaVersion };
}

/** Reads the local certificates. Unreadable files are reported when connecting, not here. */
function readCertificateFiles({ certificate, caCert, bootstrapCaCert }: TlsOptions): CertificateFile[] {
  const ca = caCert ?? bootstrapCaCert;
  const files = [
    ...(certificate === undefined ? [] : [["certificate", certificate] as const]),
    ...(ca === undefined || ca === "none" ? [] : [["ca-cert", ca] as const]),
  ];
  return files.map(([option, file]) => ({ option, file, certificates: readCertificates(file) }));
}

function readCertificates(file: string): CertificateInfo[] {
  try {
    const text = readFileSync(file, "utf8");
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
