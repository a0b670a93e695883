// Route aggregates in the write commands.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PathImpact } from "#operations/pipeline/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { listLearnedRoutes, setGateway, startTwoZones } from "#test/harness/zones/zones";

const SPECIFICS = [0, 1, 2, 3].map((n) => `10.1.${n}.0/24`);
const LISTED = "10.1.0.0/24, 10.1.1.0/24, 10.1.2.0/24, ...";

/** Starts two connected zones. az1 advertises four static routes that fill 10.1.0.0/22. */
async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, nbctl, settled } = zones;
  const change = async (zone: string, line: string) => {
    await nbctl(zone, ...line.split(" "));
    await settled();
  };
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await change("az1", SPECIFICS.map((prefix) => `lr-route-add lr1 ${prefix} 10.0.1.9`).join(" -- "));
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  return { ...zones, change, run };
}

test("attach --aggregate lists the paths that another route of the learning router would take over", async () => {
  const { run, change } = await startDeployment();
  await change("az2", "lr-route-add lr1 10.1.2.0/23 10.0.2.9");
  expect((await run("attach az1/lr1 ts1 --aggregate=10.1.0.0/22 --dry-run")).stdout).toContain(
    "    az2/lr1 10.0.2.0/24 to az1/lr1 10.1.2.0/24, 10.1.3.0/24\n",
  );
});

test("attach --aggregate lists the paths that another route table would lose", async () => {
  const { run, change } = await startDeployment();
  // A learned connected route applies to every route table, but an aggregate applies only to its own table.
  await change("az2", "set Logical_Router_Port lr1-ls1 options:route_table=blue");
  expect((await run("attach az1/lr1 ts1 --aggregate=10.0.0.0/23 --dry-run")).stdout).toContain(
    "    az2/lr1 10.0.2.0/24 to az1/lr1 10.0.1.0/24\n",
  );
});

test("attach refuses an aggregate that a filter or a discard route of another zone would stop", async () => {
  const { run, change } = await startDeployment();
  const attach = "attach az1/lr1 ts1 --aggregate=10.0.0.0/15 --dry-run";
  const refused = { status: 1, stderr: expect.stringMatching(/^error: az2: .*\(IC0636:\S+\)$/m) };
  await change("az2", "set Logical_Router_Port lr1-ts1 options:ic-route-filter-learn=10.1.0.0/16");
  expect(await run(attach)).toMatchObject(refused);
  await change("az2", "clear Logical_Router_Port lr1-ts1 options -- lr-route-add lr1 10.1.0.0/16 discard");
  expect(await run(attach)).toMatchObject(refused);
});

test("write commands show that an aggregate loses no path, unless it is rejected", async () => {
  const { sandbox, run, change, nbctl, settled } = await startDeployment();
  const expectImpact = async (line: string, ...impact: string[]) => {
    const { stdout, stderr, status } = await run(line);
    const lines = stdout.split("Impact:\n")[1]?.trimEnd().split("\n");
    const expected = [...impact, "no reachable path between zones is lost"].map((text) => `  ${text}`);
    expect(lines, stdout + stderr).toEqual([...expected, "Applied and verified."]);
    expect(status, stderr).toBe(0);
  };
  /** Returns the networks that az2 would no longer reach. */
  const listLostNetworks = async (line: string) => {
    const { paths }: { paths: PathImpact[] } = JSON.parse((await run(`${line} --dry-run --json`)).stdout);
    return paths
      .flatMap(({ effect, sets }) => (effect === "lost" ? sets : []))
      .flatMap(({ destinations }) =>
        destinations.flatMap(({ zone, prefix }) => (zone === "az1" ? prefix : [])),
      )
      .sort();
  };
  const attach = "attach az1/lr1 ts1 --aggregate";
  const aggregated = [
    `az1 withdraws 4 routes from ts1: ${LISTED}`,
    "az1 advertises 1 route on ts1: 10.1.0.0/16",
    `az2 loses 4 routes via ts1: ${LISTED}`,
    "az2 learns 1 route via ts1: 10.1.0.0/16",
  ];
  expect((await run(`${attach}=10.1.1.0/16`)).stderr).toContain(
    "host bits are set; did you mean 10.1.0.0/16?",
  );

  await change("az2", "set Logical_Router lr1 options:ic-route-learn-min-plen=24");
  expect(await run(`${attach}=10.1.0.0/16 --yes`)).toMatchObject({
    stdout: expect.stringContaining(`  az2 loses 4 routes via ts1: ${LISTED}\n  4 paths lost (closed): `),
    stderr: expect.stringContaining("it rejects the aggregate (prefix-too-short"),
    status: 1,
  });
  await change("az2", "clear Logical_Router lr1 options");
  await change("az1", "lr-route-add lr1 0.0.0.0/0 10.0.1.9");
  expect((await run(`${attach}=10.1.0.0/16 --dry-run`)).stderr).toMatch(/warning.*by its default route/);
  await change("az1", "lr-route-del lr1 0.0.0.0/0");
  await expectImpact(`${attach}=10.1.0.0/16 --yes`, ...aggregated);

  await change("az2", "set Logical_Router lr1 options:ic-route-deny-learn=10.1.3.0/24");
  expect(await listLostNetworks(`${attach}=none`)).toEqual(["10.1.3.0/24"]);
  await change("az2", "clear Logical_Router lr1 options");
  expect(await listLostNetworks("az drain az1")).toEqual(["10.0.1.0/24", ...SPECIFICS]);
  const exported = (await run("export")).stdout;
  expect(exported).toContain("ic-route-aggregate: 10.1.0.0/16");
  expect(exported).not.toContain("discard");
  const restored = [
    "az1 withdraws 1 route from ts1: 10.1.0.0/16",
    `az1 advertises 4 routes on ts1: ${LISTED}`,
    "az2 loses 1 route via ts1: 10.1.0.0/16",
    `az2 learns 4 routes via ts1: ${LISTED}`,
  ];
  await expectImpact(`${attach}=none --yes`, ...restored);

  // The manifest owns the option, so removing the option from the manifest disables the aggregate.
  const file = join(createTempDirectory(), "manifest.json");
  const writeManifest = (options: object) =>
    writeFileSync(file, JSON.stringify({ version: 1, zones: { az1: { routers: { lr1: { options } } } } }));
  writeManifest({ "ic-route-aggregate": ["10.1.1.0/16"] });
  expect(await run(`apply ${file} --yes`)).toMatchObject({
    stderr: expect.stringContaining("host bits"),
    status: 1,
  });
  writeManifest({ "ic-route-aggregate": ["10.1.0.0/16"] });
  await expectImpact(`apply ${file} --yes`, ...aggregated);
  writeManifest({});
  await expectImpact(`apply ${file} --yes`, ...restored);

  // A route to the same network serves as the aggregate.
  await change("az1", "lr-route-add lr1 10.1.0.0/16 10.0.1.9");
  await expectImpact(`${attach}=10.1.0.0/16 --yes`, ...aggregated.filter((text) => text.endsWith(LISTED)));
  await change("az1", "lr-route-del lr1 10.1.0.0/16");
  expect(await nbctl("az1", "lr-route-list", "lr1")).toContain("discard");
  expect(await run("detach az1/lr1 ts1 --yes")).toMatchObject({ status: 0 });
  await settled();
  expect(await nbctl("az1", "lr-route-list", "lr1")).not.toContain("discard");
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
});
