import type { CertificateInfo } from "#core/connection/server-status";
import { readControllerStatus } from "#core/model/liveness/liveness-protocol";
import { CERTIFICATE_ISSUERS_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { listProbedDatabases } from "./databases.ts";

/** A certificate that a server has presented, that a local file contains, or that a controller has reported. */
export interface ObservedCertificate {
  /** The zone of the database or controller; null for an IC database. */
  readonly zone: string | null;
  /** A controller publishes only the expiry date, so its subject is empty. */
  readonly certificate: Omit<CertificateInfo, "from"> & { readonly from?: string };
  /** Where the certificate was found: the address of a server, the path of a local file, or a zone. */
  readonly source: string;
  readonly role: "server" | "client" | "CA" | "controller";
  /** The time of the probe, in milliseconds since the epoch. */
  readonly observedAt: number;
}

/** Lists the certificates that the probes have found, once for each place. */
export function listCertificates(deployment: DeploymentState): ObservedCertificate[] {
  const probed = [...listProbedDatabases(deployment)].flatMap(({ zone, probe }) => {
    const origin = { zone, observedAt: Date.parse(probe.timestamp) };
    return [
      ...probe.servers.flatMap(({ remote: source, certificates }) =>
        // The server's certificate comes first, followed by its issuers.
        certificates.map(
          (certificate, i) => ({ ...origin, certificate, source, role: i === 0 ? "server" : "CA" }) as const,
        ),
      ),
      ...probe.files.flatMap(({ option, file: source, certificates }) =>
        certificates.map(
          (certificate) =>
            ({ ...origin, certificate, source, role: option === "certificate" ? "client" : "CA" }) as const,
        ),
      ),
    ];
  });
  return [...listControllerCertificates(deployment), ...probed];
}

function* listControllerCertificates({ zones }: DeploymentState): Generator<ObservedCertificate> {
  for (const state of zones.values()) {
    if (isPeer(state)) continue;
    const { name: zone, dumps, rows, liveness } = state;
    const [global] = rows.nb.table("NB_Global");
    const until = readControllerStatus(global).certificateExpiry;
    const now = dumps.nb.probe?.timestamp;
    // The date remains in NB after a rollback to OVN's controller.
    if (until === null || now === undefined || liveness.activeController === "ovn") continue;
    const origin = { zone, source: zone, role: "controller", observedAt: Date.parse(now) } as const;
    const issuers = CERTIFICATE_ISSUERS_KEY.get(global)
      ?.split(",")
      .map((issuerKeyId) => ({ issuerKeyId }));
    for (const issuer of issuers ?? [{}]) yield { ...origin, certificate: { subject: "", until, ...issuer } };
  }
}

/**
 * Returns the key IDs in the chains of the servers, the client and the controllers. Returns null if a chain cannot be
 * followed to its root or a server's certificate was not read, because any CA can then be in use.
 */
export function findKeysInUse(deployment: DeploymentState): ReadonlySet<string> | null {
  const hasUnseenServer = [...listProbedDatabases(deployment)].some(({ probe }) =>
    probe.servers.some(({ remote, certificates }) => remote.startsWith("ssl:") && certificates.length === 0),
  );
  const all = listCertificates(deployment);
  const leaves = all.filter(({ role }) => role !== "CA").map(({ certificate }) => certificate);
  if (hasUnseenServer || leaves.length === 0) return null;
  const byKey = groupByKeys(all, ({ certificate }) => [certificate.keyId]);
  // A controller publishes only its issuer.
  const pending = new Set(leaves.map(({ keyId, issuerKeyId }) => keyId ?? issuerKeyId));
  const used = new Set<string>();
  for (const key of pending) {
    const issuers = byKey.get(key)?.flatMap(({ certificate }) => certificate.issuerKeyId ?? []) ?? [];
    if (key === undefined || issuers.length === 0) return null;
    used.add(key);
    for (const issuer of issuers) pending.add(issuer);
  }
  return used;
}
