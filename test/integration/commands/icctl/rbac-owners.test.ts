/** The subcommands that rename or restore a zone keep the RBAC owners of its rows correct. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listMisownedRows } from "#core/model/index";
import { RBAC_ENABLED_OPTION } from "#core/model/rbac/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";
import { listLearnedRoutes, selectRows } from "#test/harness/zones/zones";
import { OWNED_TABLES, startRbacZones, waitFor } from "#test/integration/core/rbac/rbac-zones";

it("renaming, unregistering and restoring a zone keep the owners correct", async () => {
  const { sandbox, az2, settled, nbctl, errors, denied, listOwners, transact } = await startRbacZones();
  const listRoutes = () =>
    Promise.all([
      selectRows(sandbox, "ic.sb", "Route", "_uuid"),
      selectRows(sandbox, "az1.nb", "Logical_Router_Static_Route", "_uuid"),
      selectRows(sandbox, "az2.nb", "Logical_Router_Static_Route", "_uuid"),
    ]);
  const routes = await listRoutes();
  await nbctl("az1", "set", "NB_Global", ".", "name=paris");
  await settled();
  expect(await listOwners()).toEqual(Array(4).fill("az2,paris"));

  const rename = async (name: string, next: string) => {
    const result = await runOvnIc(sandbox, "az", "rename", name, next, "--yes");
    expect(result, result.stdout + result.stderr).toMatchObject({ status: 0 });
    const config = sandbox.env.OVN_IC_CONFIG ?? "";
    // Replace the zone's label, but not the name of its directory.
    writeFileSync(config, readFileSync(config, "utf8").replace(new RegExp(`(?<!/)${name}(?!/)`), next));
  };
  await rename("az2", "rome");
  await waitFor(az2, () => az2.stuck);
  expect(await listOwners()).toEqual(Array(4).fill("paris,rome"));
  expect(errors).toEqual([expect.stringMatching(/named rome .* certificate is az2/)]);
  expect(await listRoutes()).toEqual(routes);

  await rename("rome", "az2");
  await settled();
  expect(await listRoutes()).toEqual(routes);

  // The snapshot lacks the owners of az2 and the RBAC marker, like a snapshot from before RBAC was enabled.
  const snapshot = join(createTempDirectory(), "snapshot.json");
  const setOwner = (from: string, to: string) =>
    transact(
      ...OWNED_TABLES.map((table) => ({
        op: "update",
        table,
        where: [["rbac_owner", "==", from]],
        row: { rbac_owner: to },
      })),
    );
  await setOwner("az2", "");
  await sandbox.run("ovn-ic-nbctl", ["remove", "IC_NB_Global", ".", "options", RBAC_ENABLED_OPTION]);
  expect(await runOvnIc(sandbox, "snapshot", "save", snapshot)).toMatchObject({ status: 0 });
  await setOwner("", "az2");
  await sandbox.run("ovn-ic-nbctl", ["set", "IC_NB_Global", ".", `options:${RBAC_ENABLED_OPTION}=true`]);

  await nbctl("az2", "set", "NB_Global", ".", 'name=""');
  await settled();
  expect(await listOwners()).toEqual(Array(4).fill("paris"));
  expect(denied).toEqual([]);

  await az2.close();
  await nbctl("az2", "set", "NB_Global", ".", "name=az2");
  const restored = await runOvnIc(sandbox, "snapshot", "restore", snapshot, "--yes");
  expect(await listOwners(), restored.stdout + restored.stderr).toEqual(Array(4).fill("az2,paris"));
  expect(await sandbox.run("ovn-ic-nbctl", ["get", "IC_NB_Global", ".", "options"])).toContain(
    RBAC_ENABLED_OPTION,
  );
});

it("az adopt repairs the owners after only the Availability_Zone row was renamed", async () => {
  const { sandbox, az1, az2, nbctl, listOwners } = await startRbacZones();
  await az1.close();
  await nbctl("az1", "set", "NB_Global", ".", "name=paris");
  await sandbox.run("ovn-ic-sbctl", ["set", "Availability_Zone", "az1", "name=paris"]);
  await waitFor(az2, () => listMisownedRows(az2.view).length > 0);
  const config = sandbox.env.OVN_IC_CONFIG ?? "";
  writeFileSync(config, readFileSync(config, "utf8").replace(/(?<!\/)az1(?!\/)/, "paris"));
  const result = await runOvnIc(sandbox, "az", "adopt", "az1", "paris", "--yes");
  expect(await listOwners(), result.stdout + result.stderr).toEqual(Array(4).fill("az2,paris"));
  await expectEventually(() => listLearnedRoutes(sandbox, "az2"), ["10.0.1.1/24 169.254.100.1"]);
});
