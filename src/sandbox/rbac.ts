// The certificates, listeners and database rows of a sandbox with RBAC.

import { createServer } from "node:net";
import { join } from "node:path";
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { buildRoleInsertion, ZONE_ROLE } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION, RBAC_LISTENER_KEY } from "#core/schema/keys/index";
import type { RestrictedPorts, SandboxCredentials, SandboxZone } from "./directory.ts";
import { getCredentials } from "./directory.ts";
import { SandboxError } from "./error.ts";

/** Ports are chosen below Linux's ephemeral range, where an outgoing connection cannot take them. */
const FIRST_PORT = 15_000;
const PORT_COUNT = 17_000;
const MAX_PORT_ATTEMPTS = 100;

/**
 * Chooses unused loopback ports for the restricted listeners. The servers do not choose the ports, because
 * the ports must stay the same when a server is restarted.
 *
 * @throws SandboxError if no port is available.
 */
export async function chooseRestrictedPorts(): Promise<RestrictedPorts> {
  for (let attempt = 0; attempt < MAX_PORT_ATTEMPTS; attempt++) {
    const icNb = FIRST_PORT + Math.floor(Math.random() * PORT_COUNT);
    const icSb = icNb + 1;
    if ((await canListen(icNb)) && (await canListen(icSb))) return { icNb, icSb };
  }
  throw new SandboxError("--rbac: cannot listen on any TCP port of 127.0.0.1");
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/**
 * Creates a CA, a certificate for the IC servers, and a certificate for each zone. The common name of a
 * zone's certificate is the zone's name.
 *
 * @param openssl runs openssl(1) with the given arguments
 */
export async function createCertificates(
  icDir: string,
  azs: readonly Pick<SandboxZone, "name" | "dir">[],
  openssl: (args: readonly string[]) => Promise<unknown>,
): Promise<void> {
  const create = (name: string, files: SandboxCredentials, extra: readonly string[]) =>
    openssl([
      ..."req -x509 -config /dev/null -days 365 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256".split(
        " ",
      ),
      ...["-subj", `/CN=${name}`, "-keyout", files.privateKey, "-out", files.certificate, ...extra],
    ]);
  const server = getCredentials(icDir, icDir);
  const { caCert } = server;
  const caKey = join(icDir, "ca-key.pem");
  await create("Sandbox CA", { privateKey: caKey, certificate: caCert, caCert }, [
    ...["-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign"],
  ]);
  const signed = ["-CA", caCert, "-CAkey", caKey, "-addext", "basicConstraints=CA:FALSE"];
  await Promise.all([
    create("IC databases", server, [...signed, "-addext", "subjectAltName=IP:127.0.0.1"]),
    ...azs.map(({ name, dir }) => create(name, getCredentials(dir, icDir), signed)),
  ]);
}

/** Returns the command-line options that pass credentials to an OVS or OVN program. */
export function formatTlsArgs({ privateKey, certificate, caCert }: SandboxCredentials): string[] {
  return [`--private-key=${privateKey}`, `--certificate=${certificate}`, `--ca-cert=${caCert}`];
}

/**
 * Returns the operations that install the zone role and a restricted listener in an IC database.
 *
 * @param globalTable IC_NB_Global or IC_SB_Global, which must already have its row
 */
export function buildRbacOperations(schema: OvsSchema, globalTable: string, port: number): JsonObject[] {
  return [
    ...buildRoleInsertion(schema),
    {
      op: "insert",
      table: "Connection",
      "uuid-name": "listener",
      row: {
        target: `pssl:${port}:127.0.0.1`,
        role: ZONE_ROLE,
        external_ids: ["map", [[RBAC_LISTENER_KEY.name, "true"]]],
      },
    },
    {
      op: "update",
      table: globalTable,
      where: [],
      row: {
        connections: ["named-uuid", "listener"],
        options: ["map", [[RBAC_ENABLED_OPTION.name, "true"]]],
      },
    },
  ];
}
