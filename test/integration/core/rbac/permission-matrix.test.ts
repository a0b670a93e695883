/** Tests the writes that real servers accept on a restricted listener, for every supported schema. */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OvsSchema, TlsOptions } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { startCluster } from "ovsdb-client-ts/testing";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { extendSchema } from "#core/model/rbac/index";
import { getCredentials } from "#sandbox/directory";
import { getRestrictedAccess } from "#sandbox/index";
import { buildRbacOperations, chooseRestrictedPorts, formatTlsArgs } from "#sandbox/rbac";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { GLOBAL_TABLES, SCHEMA_FILES } from "#test/harness/databases/names";
import { transact } from "#test/harness/databases/transact";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { shareSandbox } from "#test/harness/zones/shared-sandbox";
import { startTestSandbox } from "#test/harness/zones/zones";
import { createTestDirectory } from "#test/integration/sandbox-helpers";
import { expectPermissionMatrix, listUnclassified, TESTED_ZONE } from "./permission-matrix.ts";

const SCHEMA_DIRECTORY = join(import.meta.dirname, "../../../harness/schemas");
const RELEASES = readdirSync(SCHEMA_DIRECTORY)
  // OVN main has the IC schemas of 26.09.0.
  .filter((file) => file.endsWith(".json") && file !== "26.09.90.json")
  .map((file) => file.replace(/\.json$/, ""))
  .sort();
const IC_DATABASES = ["icNb", "icSb"] as const;
const SANDBOX_OPTIONS = { azs: [TESTED_ZONE], northd: false, rbac: true };

function readSchemas(release: string): Record<(typeof IC_DATABASES)[number], OvsSchema> {
  return JSON.parse(readFileSync(join(SCHEMA_DIRECTORY, `${release}.json`), "utf8"));
}

async function connect(remotes: string, database: string, tls?: TlsOptions): Promise<OvsdbClient> {
  const client = new OvsdbClient({
    remotes,
    database,
    tls,
    leaderOnly: false,
    backoff: { min: 20, max: 100 },
  });
  onTestFinished(() => client.close());
  client.start();
  await client.ready();
  return client;
}

let sidRoot: string;
beforeAll(async () => {
  sidRoot = ensureOvnRoot("sid");
}, INSTALL_TIMEOUT_MS);

describe.each(RELEASES)("the IC schemas of OVN %s", (release) => {
  const schemas = readSchemas(release);

  it("have no table or column without an expected access", () => {
    expect(IC_DATABASES.flatMap((name) => listUnclassified(extendSchema(schemas[name])))).toEqual([]);
  });

  // The newest schemas run on both servers, and the older schemas on alternating servers.
  const runsOnBoth = RUNS_ALL_COMBINATIONS || release === RELEASES.at(-1);
  const versions = ["3.1", "4.0"].filter((_, i) => runsOnBoth || i === RELEASES.indexOf(release) % 2);
  it.each(versions)("let a zone make only the expected writes on ovsdb-server %s", async (version) => {
    const directory = createTestDirectory();
    for (const file of ["ovn-nb.ovsschema", "ovn-sb.ovsschema"])
      copyFileSync(join(OVN_DATA_DIR, file), join(directory, file));
    for (const name of IC_DATABASES)
      writeFileSync(join(directory, `${SCHEMA_FILES[name]}.ovsschema`), JSON.stringify(schemas[name]));
    const ovnRoot = version === "3.1" ? ensureOvnRoot("23.03.1") : sidRoot;
    const sandbox = await startTestSandbox({ ...SANDBOX_OPTIONS, schemas: directory, ovnRoot });
    const restricted = getRestrictedAccess(sandbox.layout, TESTED_ZONE);
    for (const name of IC_DATABASES) {
      const schema = extendSchema(schemas[name]);
      const admin = await connect(sandbox[name], schema.name);
      await expectPermissionMatrix(
        admin,
        await connect(restricted[name], schema.name, restricted.tls),
        schema,
      );
    }
  });
});

/** A sandbox that provides only the certificates. */
const getCertificateSandbox = shareSandbox(SANDBOX_OPTIONS);

it.each([
  ["icSb", "leader"],
  ["icSb", "follower"],
  ["icNb", "follower"],
] as const)("a clustered %s lets a zone make only the expected writes on the %s", async (name, role) => {
  const { layout } = await getCertificateSandbox();
  const schema = extendSchema(readSchemas(RELEASES.at(-1) ?? "")[name]);
  const extraArgs = formatTlsArgs(getCredentials(layout.icDir, layout.icDir));
  const cluster = await startCluster({ schema, extraArgs, electionTimer: 300_000 });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const member = cluster.members.find((candidate) => (candidate === leader) === (role === "leader"));
  if (member === undefined) throw new Error(`the cluster has no ${role}`);
  const admin = await connect(member.remote, schema.name);
  const table = GLOBAL_TABLES[name];
  const port = (await chooseRestrictedPorts())[name];
  await transact(admin, [{ op: "insert", table, row: {} }, ...buildRbacOperations(schema, table, port)]);
  // The members share one address, so only one member can open the listener.
  await member.appctl("ovsdb-server/add-remote", `db:${schema.name},${table},connections`);
  const zone = await connect(
    `ssl:127.0.0.1:${port}`,
    schema.name,
    getRestrictedAccess(layout, TESTED_ZONE).tls,
  );
  await expectPermissionMatrix(admin, zone, schema);
});
