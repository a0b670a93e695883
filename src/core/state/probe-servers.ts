/**
 * What is to be said of a database's servers, and not of its rows. A client is content with the first server
 * that will do: whether the others are there, and whether certificates end tomorrow, nobody hears until it
 * matters.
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

/** What a server says of a database that it serves (`_Server`, ovsdb-server(5)), as far as it says it. */
export type ServerState = {
  readonly model: string;
  readonly leader: boolean;
  readonly connected: boolean;
  /**
   * Ids of the cluster and of the server, and the number of the last entry of its log; null outside of
   * clusters.
   */
  readonly cid: string | null;
  readonly sid: string | null;
  readonly index: number | null;
  /** Version of the schema by which C programs go; null if it says none. */
  readonly schemaVersion: string | null;
};

/** Until when something proves who somebody is: ISO 8601, UTC. */
export type CertificateInfo = {
  readonly subject: string;
  readonly from: string;
  readonly until: string;
};

/** One of a database's servers, asked by itself. */
export type ProbedServer = {
  readonly remote: string;
  /** null if it could not be asked, or has nothing to say. */
  readonly state: ServerState | null;
  /** Why it could not be asked; null if it could. */
  readonly reason: string | null;
  /** Those that it presents, its own first; empty without TLS. */
  readonly certificates: readonly CertificateInfo[];
};

/** A file of ours, by which we prove who we are, or whom we believe. */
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
   * The last entry that any server had when all were asked first. Those behind it had some time to get there.
   */
  readonly index: number | null;
  readonly files: readonly CertificateFile[];
  /** Whether servers were believed whatever they presented (`--ca-cert=none`). */
  readonly unverified: boolean;
};

/** The part of `_Server` (ovsdb-server(5)) that matters here. */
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

/** Milliseconds that a server behind the others has to get where they were. */
const CATCH_UP_TIMEOUT_MS = 1000;

export interface ProbeOptions {
  readonly tls?: TlsOptions;
  /** Milliseconds for each server. */
  readonly timeout: number;
}

/** Asks each server of a database; never rejects for what servers do. */
export async function probeServers(
  database: string,
  remotes: string,
  options: ProbeOptions,
): Promise<ProbeReport> {
  const { tls = {} } = options;
  // A server that connects to us is none that could be asked.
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

/** A server while it is being asked. */
interface OpenProbe extends Omit<ProbedServer, "state"> {
  /** What it says now. */
  readonly state: () => ServerState | null;
  /** Resolves once its log has that entry, or it has taken too long. */
  readonly waitForIndex: (index: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

async function openProbe(database: string, remote: string, options: ProbeOptions): Promise<OpenProbe> {
  const { tls = {}, timeout } = options;
  const certificates = fetchPeerCertificates(remote, { tls, signal: AbortSignal.timeout(timeout) }).then(
    (chain) => chain.map(describeCertificate),
    // Why it could not be reached is said below.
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
    // Servers before Open vSwitch 2.9 answer, and have no such database.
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

/** The files of ours that end some day. What can't be read is told where it is needed. */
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
  // One name in each line.
  return { subject: subject.split("\n").join(", "), from: iso(validFrom), until: iso(validTo) };
}
