import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";

const getTenants = shareTenants({ tenants: 2, vms: 1 });
const run = async (...args: string[]) => runOvnIc(await getTenants(), ...args);

test("a rename has the same plan on a snapshot, is verified, and is reverted only with renamed_from", async () => {
  const [directory, snapshot] = [createTempDirectory(), join(createTempDirectory(), "production.snap")];
  const tenant = JSON.parse((await run("export", "--json", "--switch=ts-t1")).stdout);
  tenant.transit_switches["ts-t1"].assertions = [
    { from: "az1/vpc-t1", to: "az2/vpc-t1", expect: "reachable" },
  ];
  const apply = (names: object, ...args: string[]) => {
    writeFileSync(join(directory, "tenant.json"), JSON.stringify({ ...tenant, ...names }));
    return run("apply", directory, "--prune", ...args);
  };
  const renamed = { name: "shop", renamed_from: "t1" };
  expect(await apply({ name: "t1" }, "--adopt", "--yes")).toMatchObject({ status: 0 });
  expect(await run("snapshot", "save", snapshot)).toMatchObject({ status: 0 });
  const getDigest = async (...args: string[]) =>
    JSON.parse((await apply(renamed, "--dry-run", "--json", ...args)).stdout).digest;
  expect(await getDigest("--from", snapshot)).toBe(await getDigest());

  const applied = await apply(renamed, "--yes");
  expect(applied).toMatchObject({ status: 0, stderr: expect.stringContaining('"t1" is renamed to "shop"') });
  expect(applied.stdout).toContain("transit switch ts-t1: owner t1 → shop");
  expect(applied.stdout).toContain("Impact: no routes, gateways or NAT rules change.\nApplied and verified.");
  expect(await apply({ name: "t1" }, "--yes", "--force")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('set "renamed_from: shop"'),
  });
  expect(await apply(renamed, "--dry-run")).toEqual({ status: 0, stdout: "No changes.\n", stderr: "" });
});
