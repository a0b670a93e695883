/** What a snapshot has of a database's servers, read back; files of older programs have none of it. */
import type { JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts";
import type {
  CertificateFile,
  CertificateInfo,
  ProbedServer,
  ProbeReport,
  ServerState,
} from "./probe-servers.ts";

/** undefined if there is none, or none that can be read. */
export function decodeProbeReport(json: JsonValue | undefined): ProbeReport | undefined {
  const timestamp = getString(json, "timestamp");
  if (timestamp === null || Number.isNaN(Date.parse(timestamp))) return undefined;
  return {
    timestamp,
    servers: getArray(json, "servers").flatMap(decodeProbedServer),
    index: getNumber(json, "index"),
    files: getArray(json, "files").flatMap(decodeCertificateFile),
    unverified: getJsonMember(json, "unverified") === true,
  };
}

export function decodeServerState(json: JsonValue | undefined): ServerState | null {
  if (!isJsonObject(json)) return null;
  return {
    model: getString(json, "model") ?? "",
    leader: json.leader === true,
    connected: json.connected === true,
    cid: getString(json, "cid"),
    sid: getString(json, "sid"),
    index: getNumber(json, "index"),
    schemaVersion: getString(json, "schemaVersion"),
  };
}

function decodeProbedServer(json: JsonValue): ProbedServer[] {
  const remote = getString(json, "remote");
  if (remote === null) return [];
  const state = decodeServerState(getJsonMember(json, "state"));
  return [{ remote, state, reason: getString(json, "reason"), certificates: decodeCertificates(json) }];
}

function decodeCertificateFile(json: JsonValue): CertificateFile[] {
  const [file, option] = [getString(json, "file"), getString(json, "option")];
  if (file === null || (option !== "certificate" && option !== "ca-cert")) return [];
  return [{ option, file, certificates: decodeCertificates(json) }];
}

function decodeCertificates(json: JsonValue): CertificateInfo[] {
  return getArray(json, "certificates").flatMap((one) => {
    const [subject, from, until] = [
      getString(one, "subject"),
      getString(one, "from"),
      getString(one, "until"),
    ];
    return subject === null || from === null || until === null ? [] : [{ subject, from, until }];
  });
}

/** A member of an object; undefined if there is none, or no object. */
export function getJsonMember(json: JsonValue | undefined, name: string): JsonValue | undefined {
  return isJsonObject(json) && Object.hasOwn(json, name) ? json[name] : undefined;
}

function getString(json: JsonValue | undefined, name: string): string | null {
  const value = getJsonMember(json, name);
  return typeof value === "string" ? value : null;
}

function getNumber(json: JsonValue | undefined, name: string): number | null {
  const value = getJsonMember(json, name);
  return typeof value === "number" ? value : null;
}

function getArray(json: JsonValue | undefined, name: string): readonly JsonValue[] {
  const value = getJsonMember(json, name);
  return Array.isArray(value) ? value : [];
}
