/** Applies one manifest per tenant. The tests share a deployment, and each test uses tenants of its own. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Manifest, ZoneManifest } from "#operations/manifest/index";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";

const getTenants = shareTenants({ tenants: 9, vms: 1 });

type PartialManifest = Omit<Manifest, "version">;

async function openDeployment() {
  const sandbox = await getTenants();
  for (const zone of ["az1", "az2"]) await followGatewayPriorities(sandbox, zone);
  const apply = (manifests: PartialManifest | PartialManifest[], ...args: string[]) => {
    const directory = createTempDirectory();
    const files = [manifests].flat().map((manifest, i) => {
      const file = join(directory, `${i}.json`);
      writeFileSync(file, JSON.stringify({ version: 1, ...manifest }));
      return file;
    });
    return runOvnIc(sandbox, "apply", ...files, ...args);
  };
  const nbctl = (zone: string, command: string) => sandbox.run("ovn-nbctl", command.split(" "), zone);
  const icNbctl = (command: string) => sandbox.run("ovn-ic-nbctl", command.split(" "));
  const exportAll = async (): Promise<Manifest> =>
    JSON.parse((await runOvnIc(sandbox, "export", "--json")).stdout);
  return { sandbox, apply, nbctl, icNbctl, exportAll };
}

/** Returns a zone section that attaches one router to one transit switch. */
function attach(router: string, transitSwitch: string, port: object = {}): ZoneManifest {
  return { routers: { [router]: { transit_switches: { [transitSwitch]: port } } } };
}

/** Returns the manifest of an existing tenant. */
function describeTenant(n: number, az1: ZoneManifest = attach(`vpc-t${n}`, `ts-t${n}`)): PartialManifest {
  const zones = { az1, az2: attach(`vpc-t${n}`, `ts-t${n}`) };
  return { name: `t${n}`, transit_switches: { [`ts-t${n}`]: null }, zones };
}

test("pruning removes a tenant and its filter only after --adopt, and changes nothing else", async () => {
  const { apply, nbctl, exportAll } = await openDeployment();
  await nbctl("az1", "set Logical_Router vpc-t1 options:ic-route-filter-adv=10.1.0.0/16");
  const options = { "ic-route-filter-adv": "10.1.0.0/16" };
  const tenant = describeTenant(1, {
    options: { "ic-route-adv": true },
    routers: { "vpc-t1": { options, transit_switches: { "ts-t1": null } } },
  });
  const before = await exportAll();
  expect(await apply(tenant, "--dry-run")).toEqual({
    status: 0,
    stdout: "No changes.\n",
    stderr:
      "warning: transit switch ts-t1 and 2 ports are not owned by any manifest, so pruning will never delete them\n" +
      "    hint: use --adopt to take ownership of them\n",
  });
  expect(await apply(tenant, "--adopt", "--yes")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("owner (none) → t1"),
    stderr: "",
  });
  expect(await exportAll()).toEqual(before);
  expect(await apply(tenant, "--adopt", "--dry-run")).toEqual({
    status: 0,
    stdout: "No changes.\n",
    stderr: "",
  });
  expect((await apply([{ name: "t1" }, { name: "typo" }], "--prune", "--dry-run")).stderr).toBe(
    'warning: manifest "typo" owns no transit switches or ports to prune\n' +
      "    hint: if it was offboarded, delete its file; otherwise, check its name: the owner of an object is in external_ids:ovn-ic-apply\n",
  );
  expect(await apply({ name: "t1" }, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  const isOfTenant = (key: string) => key === "ts-t1" || key === "vpc-t1";
  expect(await exportAll()).toEqual(
    JSON.parse(JSON.stringify(before, (key, value) => (isOfTenant(key) ? undefined : value))),
  );
});

test("export --switch and --router write a tenant's manifest that can be adopted and pruned", async () => {
  const { sandbox, apply, icNbctl } = await openDeployment();
  const exportTenant = async (...args: string[]): Promise<Manifest> =>
    JSON.parse((await runOvnIc(sandbox, "export", "--json", ...args)).stdout);
  const tenant = await exportTenant("--switch=ts-t8");
  const zone = attach("vpc-t8", "ts-t8", expect.objectContaining({ router_port: "lrp-vpc-t8-ts-t8" }));
  expect(tenant).toEqual({
    version: 1,
    name: "ts-t8",
    transit_switches: { "ts-t8": { other_config: { subnet: "169.254.100.0/24" } } },
    zones: { az1: zone, az2: zone },
  });
  expect(await apply({ ...tenant, name: "eight" }, "--adopt", "--yes")).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect(await exportTenant("--router=az2/vpc-t8")).toEqual({ ...tenant, name: "eight" });

  // Under the name of either owner, the export would replace that manifest and list the other tenant.
  const other = { name: "ts-a", transit_switches: { "ts-a": {} } };
  expect(await apply(other, "--yes")).toMatchObject({ status: 0 });
  expect((await exportTenant("--switch=ts-a,ts-t8")).name).toMatch(/^ts-a-[0-9a-f]{8}$/);

  // Under the name of a manifest with two tenants, the export of one tenant would prune the other.
  const both = await exportTenant("--switch=ts-t8,ts-t9");
  expect(await apply(both, "--adopt", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect((await exportTenant("--switch=ts-t8")).name).toBe("ts-t8");
  expect((await exportTenant("--switch=ts-a,ts-t8")).name).toMatch(/^ts-a-[0-9a-f]{8}$/);
  expect(await apply({ ...tenant, name: "eight" }, "--prune", "--yes")).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect(await icNbctl("ts-list")).not.toContain("ts-t9");
  expect(await exportTenant("--switch=ts-t8")).toEqual({ ...tenant, name: "eight" });
  expect(await runOvnIc(sandbox, "export", "--switch=ts-t9")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('unknown transit switch or transit router "ts-t9"'),
  });
});

test("omitted addresses are allocated around declared and reserved ones, and released by --prune", async () => {
  const { sandbox, apply, nbctl, icNbctl, exportAll } = await openDeployment();
  await nbctl("az1", "lr-add blue -- lr-add green");
  await nbctl("az2", "lr-add blue");
  const blue = {
    name: "blue",
    transit_switches: { shared: { shared: true, other_config: { subnet: "169.254.7.0/24,fd00:7::/64" } } },
    zones: {
      az1: attach("blue", "shared"),
      az2: attach("blue", "shared", { networks: ["169.254.7.1/24", "fd00:7::1/64"] }),
    },
  };
  const green = { name: "green", zones: { az1: attach("green", "shared") } };
  expect(await apply([blue, green], "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect((await exportAll()).zones).toMatchObject({
    az1: {
      routers: {
        ...attach("blue", "shared", { networks: ["169.254.7.2/24", "fd00:7::2/64"] }).routers,
        ...attach("green", "shared", { networks: ["169.254.7.3/24", "fd00:7::3/64"] }).routers,
      },
    },
  });
  expect(await apply([green, blue], "--dry-run")).toEqual({ status: 0, stdout: "No changes.\n", stderr: "" });
  expect((await runOvnIc(sandbox, "ipam", "next", "shared")).stdout).toContain("169.254.7.4/24");
  expect(await apply({ name: "green" }, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  const reservations = await icNbctl("get Transit_Switch shared external_ids");
  expect(reservations).toContain("az1/blue");
  expect(reservations).not.toContain("az1/green");
});

test("new switches without a subnet get one network each", async () => {
  const { apply, nbctl } = await openDeployment();
  for (const zone of ["az1", "az2"]) await nbctl(zone, "lr-add red");
  const transit_switches = { red1: null, red2: null };
  const zone = { routers: { red: { transit_switches } } };
  const { status, stdout } = await apply(
    { name: "red", transit_switches, zones: { az1: zone, az2: zone } },
    "--dry-run",
  );
  expect(status).toBe(2);
  for (const address of ["101.1", "101.2", "102.1", "102.2"])
    expect(stdout).toContain(`169.254.${address}/24`);
});

test("a port cannot be claimed by two manifests, together or one after the other, even with --force", async () => {
  const { apply } = await openDeployment();
  const tenant = describeTenant(2);
  const copy = { ...tenant, name: "copy" };
  const refusal = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });
  expect(await apply([tenant, copy], "--yes", "--force")).toMatchObject(
    refusal('manifests "t2" and "copy" both claim the port of az1/vpc-t2 on ts-t2'),
  );
  expect(await apply([tenant, tenant], "--yes")).toMatchObject(refusal('2 manifests are named "t2"'));
  expect(await apply(tenant, "--adopt", "--yes")).toMatchObject({ status: 0 });
  const owned = refusal('claims port lsp-ts-t2-az1-vpc-t2 in zone az1, which belongs to manifest "t2"');
  expect(await apply(copy, "--adopt", "--yes", "--force")).toMatchObject(owned);
  const sameName = attach("vpc-t3", "ts-t3", { switch_port: "lsp-ts-t2-az1-vpc-t2" });
  expect(await apply({ name: "copy", zones: { az2: sameName } }, "--yes")).toMatchObject(owned);
  expect(await apply({ name: "copy", transit_switches: { "ts-t2": null } }, "--adopt", "--yes")).toEqual({
    status: 0,
    stdout: "No changes.\n",
    stderr: 'warning: transit switch ts-t2 is not adopted: managed by manifest "t2"\n',
  });
});

test("--adopt leaves a platform's transit switch and its ports alone", async () => {
  const { apply, icNbctl } = await openDeployment();
  await icNbctl("set Transit_Switch ts-t3 external_ids:incus-managed=true");
  expect(await apply(describeTenant(3), "--adopt", "--dry-run")).toEqual({
    status: 0,
    stdout: "No changes.\n",
    stderr: "warning: transit switch ts-t3 and 2 ports are not adopted: managed by Incus\n",
  });
});

test("an HA chassis group is adopted or changed only if no other tenant uses it", async () => {
  const { sandbox, apply, nbctl } = await openDeployment();
  await nbctl("az1", "ha-chassis-group-add edge -- ha-chassis-group-add-chassis edge az1-gw1 5");
  const withGroup = (n: number, priority = 5) =>
    describeTenant(n, {
      ha_chassis_groups: { edge: { "az1-gw1": priority } },
      ...attach(`vpc-t${n}`, `ts-t${n}`, { gateway_chassis: {}, ha_chassis_group: "edge" }),
    });
  expect(await apply([withGroup(4), withGroup(5)], "--yes")).toMatchObject({ status: 0 });
  const exportTenant = async (n: number) => (await runOvnIc(sandbox, "export", `--switch=ts-t${n}`)).stdout;
  expect(await exportTenant(4)).not.toContain("ha_chassis_groups");
  expect((await apply(withGroup(4), "--adopt", "--yes")).stderr).toBe(
    "warning: HA chassis group edge is not adopted: used by other ports\n",
  );
  expect(await apply(withGroup(4, 6), "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("would change HA chassis group edge, which other ports also use"),
  });
  expect(await apply({ name: "t4" }, "--prune", "--yes")).toMatchObject({ status: 0 });
  expect(await exportTenant(5)).toContain("ha_chassis_groups");
  expect(await apply(withGroup(5), "--adopt", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await apply(withGroup(6, 6), "--yes", "--force")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(
      'cannot change HA chassis group edge in zone az1: it belongs to manifest "t5"',
    ),
  });
  expect(await apply({ name: "t5" }, "--prune", "--yes")).toMatchObject({ status: 0 });
  expect(await nbctl("az1", "ha-chassis-group-list")).toBe("");
});

test("--dry-run of a tenant ignores the zone's options, and the filters and drains of other tenants", async () => {
  const { apply, nbctl } = await openDeployment();
  await nbctl("az1", "set Logical_Router vpc-t6 options:ic-route-filter-adv=10.1.0.0/16");
  // Tenant 7 has no port on the drained gateway, but the priorities of the other tenants do not reflect the drain.
  await nbctl("az1", "lrp-del-gateway-chassis lrp-vpc-t7-ts-t7 az1-gw2");
  await nbctl("az1", "set NB_Global . options:ovn-ic-drained-gateway-az1-gw2=true");
  const withOption = describeTenant(7, { options: { "ic-route-adv": true }, ...attach("vpc-t7", "ts-t7") });
  for (const tenant of [describeTenant(7), withOption])
    expect(await apply(tenant, "--dry-run")).toEqual({
      status: 0,
      stdout: "No changes.\n",
      stderr: expect.stringMatching(/^warning: .* not owned by any manifest.*\n +hint: .*\n$/),
    });
  await nbctl("az1", "remove NB_Global . options ovn-ic-drained-gateway-az1-gw2");
});
