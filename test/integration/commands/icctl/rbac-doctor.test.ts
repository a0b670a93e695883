/** Tests doctor and the write commands against servers that enforce RBAC. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { reduceSchema } from "#core/model/rbac/index";
import { getRestrictedAccess } from "#sandbox/index";
import { formatTlsArgs } from "#sandbox/rbac";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { listLearnedRoutes, settle, startTwoZones } from "#test/harness/zones/zones";

const CHECK_RBAC = ["doctor", "--check=IC0217,IC0218,IC0219,IC0913"];

test("the commands that IC0901 suggests convert the IC databases and keep RBAC", async () => {
  const { sandbox } = await startTwoZones({}, { rbac: true, schemas: OVN_DATA_DIR });
  const run = (...args: string[]) => runOvnIc(sandbox, ...args);
  const { stdout } = await run("doctor", "--check=IC0901", "--verbose");
  const conversions = [
    ...stdout.matchAll(
      /rbac schema \/usr\/share\/ovn\/(\S+):\n *ovsdb-client convert (\S+) <RBAC_SCHEMA_FILE>\n/g,
    ),
  ];
  expect(conversions.map(([, , remote]) => remote).sort()).toEqual([sandbox.icNb, sandbox.icSb]);
  expect(stdout).not.toMatch(/convert \S+ \S+ovn-ic-[ns]b.ovsschema/);
  expect(stdout).toContain("ovn-icctl rbac enable");

  const directory = writeNewestSchemas();
  for (const [, name = "", remote = ""] of conversions) {
    const file = join(directory, name);
    writeFileSync(file, (await run("rbac", "schema", file)).stdout);
    await sandbox.run("ovsdb-client", ["convert", remote, file]);
  }
  expect((await run("doctor", "--check=IC0901", "--verbose")).stdout).not.toContain("RBAC_SCHEMA_FILE");
  expect(await run("doctor", "--check=IC0913", "--fail-on=warning")).toMatchObject({ status: 0 });
});

test("reports a misowned route, a refused change and a conversion that removes RBAC", async () => {
  const { sandbox, az1, az2 } = await startTwoZones({}, { rbac: true });
  const run = (...args: string[]) => runOvnIc(sandbox, ...args);
  const directory = createTempDirectory();
  expect(await run(...CHECK_RBAC, "--fail-on=warning")).toMatchObject({ status: 0 });

  // The administrative controller would delete the route.
  az1.pause();
  const zone = await sandbox.run("ovn-ic-sbctl", ["get", "Availability_Zone", "az2", "_uuid"]);
  const row = {
    transit_switch: "ts1",
    availability_zone: ["uuid", zone.trim()],
    ip_prefix: "10.0.9.0/24",
    nexthop: "169.254.100.2",
    origin: "static",
    rbac_owner: "az3",
  };
  const insert = JSON.stringify(["OVN_IC_Southbound", { op: "insert", table: "Route", row }]);
  const reply = await sandbox.run("ovsdb-client", ["transact", sandbox.icSb, insert]);
  const route: string = JSON.parse(reply)[0].uuid[1];
  await settle(sandbox, az2);
  expect((await run(...CHECK_RBAC)).stdout).toContain(`destroy Route ${route}`);
  expect((await run("route", "list")).stdout).not.toContain("10.0.9.0/24");
  expect((await run("route", "explain", "10.0.9.0/24")).stdout).not.toContain("169.254.100.2");
  az1.resume();
  await settle(sandbox, az1, az2);
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  expect(await run(...CHECK_RBAC, "--fail-on=warning")).toMatchObject({ status: 0 });

  const { icNb, icSb, tls } = getRestrictedAccess(sandbox.layout, "az2");
  const manifest = join(directory, "manifest.json");
  writeFileSync(manifest, JSON.stringify({ version: 1, transit_switches: { ts2: {} } }));
  const restricted = [`--ic-nb-db=${icNb}`, `--ic-sb-db=${icSb}`, ...formatTlsArgs(tls)];
  expect((await run("apply", "--yes", ...restricted, manifest)).stderr).toMatch(
    /permission denied: .*"az2".*"Transit_Switch".*\n.*\nhint: .*unrestricted listeners/,
  );

  const [extended, stock] = [join(directory, "extended.ovsschema"), join(directory, "stock.ovsschema")];
  writeFileSync(extended, await sandbox.run("ovsdb-client", ["get-schema", sandbox.icNb]));
  writeFileSync(stock, JSON.stringify(reduceSchema(JSON.parse(readFileSync(extended, "utf8")))));
  const snapshot = join(directory, "snapshot");
  for (const [schema, problem] of [
    [stock, "the RBAC tables are missing"],
    [extended, "role ovn-ic-zone is missing"],
  ] as const) {
    await sandbox.run("ovsdb-client", ["convert", sandbox.icNb, schema]);
    const expected = {
      status: 2,
      stdout: expect.stringContaining(`OVN_IC_Northbound: RBAC was enabled, but ${problem}`),
    };
    expect(await run(...CHECK_RBAC, "--fail-on=warning")).toMatchObject(expected);
    await run("snapshot", "save", "--overwrite", snapshot);
    expect(await run(...CHECK_RBAC, "--fail-on=warning", "--from", snapshot)).toMatchObject(expected);
  }
});
