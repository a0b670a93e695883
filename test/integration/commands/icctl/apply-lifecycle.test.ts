/** Renumbers, takes over and removes tenants with the commands, on running zones. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Manifest } from "#operations/manifest/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled, nbctl } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  for (const zone of ["az1", "az2"]) await followGatewayPriorities(sandbox, zone);
  await settled();
  const directory = createTempDirectory();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const succeed = async (line: string) => {
    const result = await run(line);
    expect(result.status, `${line}\n${result.stdout}${result.stderr}`).toBe(0);
    return result;
  };
  const write = (manifest: Omit<Manifest, "version">) => {
    const file = join(directory, `${manifest.name}.json`);
    writeFileSync(file, JSON.stringify({ version: 1, ...manifest }));
    return file;
  };
  const addRouter = (zone: "az1" | "az2", name: string, n: number) =>
    nbctl(
      zone,
      ...`lr-add ${name} -- lrp-add ${name} ${name}-net 0a:00:00:00:99:01 10.${n}.0.1/24`.split(" "),
    );
  return { ...zones, directory, run, succeed, write, addRouter };
}

const attach = (router: string, transit: string, port: object = {}) => ({
  routers: { [router]: { transit_switches: { [transit]: port } } },
});

const RENUMBERED = {
  name: "ts1",
  transit_switches: { ts1: { other_config: { subnet: "100.64.100.0/24" } } },
  zones: { az1: attach("lr1", "ts1"), az2: attach("lr1", "ts1") },
};

test("a saved plan renumbers a switch, which then accepts another router", async () => {
  const { run, succeed, write, nbctl, addRouter } = await startDeployment();
  const [file, plan] = [write(RENUMBERED), join(createTempDirectory(), "plan.json")];
  expect(await run(`apply ${file} --adopt --zone az1 --yes`)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("169.254.100.2"),
  });
  expect(await run(`apply ${file} --adopt --dry-run --out ${plan}`)).toMatchObject({ status: 2 });
  const { stdout } = await succeed(`apply ${file} --adopt --plan ${plan} --json`);
  expect(JSON.parse(stdout)).toMatchObject({ verification: { result: "verified" } });
  expect(await nbctl("az1", "lr-route-list", "lr1")).toContain("100.64.100.2");
  await succeed(`apply ${file} --prune --dry-run`);
  await addRouter("az1", "next", 77);
  expect((await succeed("attach az1/next ts1 --yes")).stdout).toContain("100.64.100.3/24");
});

test("renumbering needs the waiver of a zone that runs from cron", async () => {
  const { az2, run, write, nbctl } = await startDeployment();
  await az2.close();
  await nbctl("az2", "set", "NB_Global", ".", "external_ids:interconn-mode=cron");
  const line = `apply ${write(RENUMBERED)} --dry-run`;
  expect(await run(line)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("--allow cron-zone=az2"),
  });
  expect(await run(`${line} --allow cron-zone=az2`)).toMatchObject({ status: 2 });
});

test("the tenants of a hub are exported, adopted and deleted one at a time, and their assertion becomes obsolete", async () => {
  const { directory, run, succeed, write, addRouter } = await startDeployment();
  await addRouter("az1", "red", 11);
  await addRouter("az2", "blue", 22);
  await addRouter("az2", "services", 99);
  const hub = { shared: true, other_config: { subnet: "169.254.200.0/24" } };
  const services = { name: "hub", zones: { az2: attach("services", "hub") } };
  await succeed(`apply ${write({ ...services, transit_switches: { hub } })} --yes`);
  const exportAll = async () => JSON.parse((await succeed("export --json")).stdout);
  const before = await exportAll();
  for (const router of ["az1/red", "az2/blue"])
    await succeed(`attach ${router} hub --learn 10.99.0.0/24 --yes`);
  const assertions = [{ from: "az1/red", to: "az2/blue", expect: "unreachable" }] as const;
  const hubFile = write({ ...services, transit_switches: { hub: { ...hub, assertions } } });
  await succeed(`apply ${hubFile} --yes`);

  const files: string[] = [];
  for (const [zone, name] of [
    ["az1", "red"],
    ["az2", "blue"],
  ] as const) {
    const tenant: Manifest = JSON.parse((await succeed(`export --router ${zone}/${name} --json`)).stdout);
    expect(tenant).toEqual({ version: 1, name, zones: { [zone]: attach(name, "hub", expect.anything()) } });
    files.push(write(tenant));
    expect((await succeed(`apply ${files.at(-1)} --adopt --prune --yes`)).stderr).toBe("");
  }
  await succeed(`apply ${directory} --prune --dry-run`);

  const [red, blue] = files;
  for (const args of [directory, `${red} ${directory}`, `${red} --adopt`])
    expect(await run(`apply --delete ${args} --yes`), args).toMatchObject({ status: 1, stdout: "" });
  expect(await run(`apply --delete ${red} --dry-run`)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("IC0661"),
  });
  for (const file of [red, red, blue]) await succeed(`apply --delete ${file} --yes`);
  expect(JSON.parse((await run("doctor --switch hub --json")).stdout)).toMatchObject({
    assertions: { obsolete: 1, satisfied: 0, unknown: 0 },
    findings: expect.arrayContaining([expect.objectContaining({ code: "IC0661" })]),
  });
  await succeed(`apply ${write({ ...services, transit_switches: { hub } })} --yes`);
  expect(await exportAll()).toEqual(before);
});
