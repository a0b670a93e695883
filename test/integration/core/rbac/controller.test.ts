/** Controllers on IC databases with RBAC. Zone az1 is unrestricted, and zone az2 uses its TLS certificate. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listMisownedRows } from "#core/model/index";
import { reduceSchema, ZONE_ROLE } from "#core/model/rbac/index";
import type { Controller } from "#core/sync/controller/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { listAdvertisedRoutes, listLearnedRoutes, settle } from "#test/harness/zones/zones";
import { startRbacZones, waitFor } from "./rbac-zones.ts";

it("restricted and unrestricted controllers own their rows, until RBAC is lost", async () => {
  const { sandbox, az1, az2, settled, nbctl, errors, problems, denied, listOwners, transact } =
    await startRbacZones();
  const getOption = ({ view }: Controller) => view.options.get("ovn-ic-rbac-restricted");
  expect(await listOwners()).toEqual(Array(4).fill("az1,az2"));
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  expect([az1, az2].map(getOption)).toEqual(["false", "true"]);
  expect(az2.view.access).toEqual({ restricted: true, clientName: "az2" });
  expect([az1.view.leader, az2.view.leader]).toEqual([true, false]);
  expect(denied).toEqual([]);

  // A route that az3 owns is not learned as a route of az1. The controller of az1 would delete it.
  az1.pause();
  const route = {
    transit_switch: "ts1",
    ip_prefix: "10.9.0.0/24",
    nexthop: "169.254.100.1",
    origin: "static",
  };
  await transact({
    op: "insert",
    table: "Route",
    row: { ...route, availability_zone: ["uuid", az1.view.zone], rbac_owner: "az3" },
  });
  await settle(sandbox, az2);
  expect(listMisownedRows(az2.view)).toMatchObject([{ table: "Route", owner: "az3", zone: "az1" }]);
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.1"]);
  await transact({ op: "delete", table: "Route", where: [["rbac_owner", "==", "az3"]] });
  az1.resume();

  // Only az1 can restore its owners. Zone az2 cannot withdraw its route, but can still advertise another route.
  await transact({ op: "update", table: "Route", where: [], row: { rbac_owner: "" } });
  await settled();
  expect((await listOwners()).at(-1)).toBe(",az1");
  await nbctl("az2", "set", "Logical_Router_Port", "lr1-ls1", 'networks="10.0.22.1/24"');
  await waitFor(az2, () => az2.stuck);
  expect(await listAdvertisedRoutes(sandbox, "az2")).toHaveLength(2);
  expect(problems).toEqual([expect.stringMatching(/permission error.*ovn-icctl rbac enable/)]);
  await transact({
    op: "update",
    table: "Route",
    where: [["rbac_owner", "==", ""]],
    row: { rbac_owner: "az2" },
  });
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.22.1/24 169.254.100.2"]);
  expect(errors).toEqual([]);

  const file = join(createTempDirectory(), "stock.ovsschema");
  const schema = JSON.parse(await sandbox.run("ovsdb-client", ["get-schema", sandbox.icSb]));
  writeFileSync(file, JSON.stringify(reduceSchema(schema)));
  await sandbox.run("ovsdb-client", ["convert", sandbox.icSb, file]);
  await waitFor(az2, () => errors.length > 0);
  await nbctl("az2", "set", "Logical_Router_Port", "lr1-ls1", 'networks="10.0.23.1/24"');
  await settled();
  expect(errors).toEqual([
    expect.stringContaining("OVN_IC_Southbound: RBAC was enabled, but the RBAC tables are missing"),
  ]);
  expect(az2.lostRbac).toHaveLength(1);
  expect([az1, az2].map(getOption)).toEqual([undefined, undefined]);
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.23.1/24 169.254.100.2"]);

  // Converting back restores neither the role nor the listener's reference to the role.
  writeFileSync(file, JSON.stringify(schema));
  await sandbox.run("ovsdb-client", ["convert", sandbox.icSb, file]);
  await waitFor(az2, () => errors.length > 1);
  expect(az2.lostRbac).toEqual([expect.stringContaining("role ovn-ic-zone is missing")]);
  await transact({ op: "insert", table: "RBAC_Role", row: { name: ZONE_ROLE } });
  expect(await runOvnIc(sandbox, "doctor", "--check=IC0913", "--fail-on=warning")).toMatchObject({
    status: 2,
  });
  await transact({ op: "update", table: "Connection", where: [], row: { role: ZONE_ROLE } });
  await waitFor(az2, () => az2.lostRbac.length === 0);
});
