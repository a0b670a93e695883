// Which changes need a waiver, or print a warning, because a zone runs from cron.
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { attachToSwitch, setGateway, startTwoZones } from "#test/harness/zones/zones";

type Zone = "az1" | "az2";

/** Starts two connected zones. `useCron` replaces the controllers of some zones by cron jobs that do not run. */
async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled, nbctl } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const useCron = async (...names: Zone[]) => {
    for (const name of names) await zones[name].close();
    for (const name of names) await nbctl(name, "set", "NB_Global", ".", "external_ids:interconn-mode=cron");
  };
  /** Returns the waivers that a dry run asks for. */
  const listWaivers = async (line: string) => {
    const { status, stderr } = await run(`${line} --dry-run`);
    const waivers = [...stderr.matchAll(/--allow (\S+)/g)].map(([, waiver]) => waiver);
    expect(status, stderr).toBe(waivers.length > 0 ? 1 : 2);
    return waivers;
  };
  return { ...zones, run, useCron, listWaivers };
}

function writeManifest(text: string): string {
  const file = join(createTempDirectory(), "manifest.yaml");
  writeFileSync(file, `version: 1\nname: tenant\n${text}\n`);
  return file;
}

const ATTACH = "attach az1/lr1 ts1";
const RENUMBER = `${ATTACH} --address 169.254.100.9/24`;
const NEW_MAC = `${ATTACH} --mac 0a:00:00:00:00:09`;

test.each<[Zone[]]>([[["az1"]], [["az2"]], [["az1", "az2"]]])(
  "another address of a working port needs a waiver for each of the cron zones %j",
  async (zones) => {
    const { useCron, listWaivers, run } = await startDeployment();
    await useCron(...zones);
    const waivers = zones.map((zone) => `cron-zone=${zone}`);
    expect(await listWaivers(RENUMBER)).toEqual(waivers);
    expect(await listWaivers(NEW_MAC)).toEqual(waivers);
    expect(await run(`${RENUMBER} --yes --allow ${waivers.join(" --allow ")}`)).toMatchObject({ status: 4 });
  },
);

test("an additional address, a removal and a change to a broken port need no waiver", async () => {
  const { useCron, listWaivers, sbctl } = await startDeployment();
  await useCron("az2");
  const harmless = [
    `${ATTACH} --address 169.254.100.1/24 --address fd00::1/64`,
    `${ATTACH} --learn 192.168.0.0/16 --allow closed-paths=az1/lr1`,
    "detach az1/lr1 ts1",
    "az drain az1",
  ];
  for (const line of harmless) expect(await listWaivers(line), line).toEqual([]);
  await sbctl("az1", "lsp-unbind", "cr-lr1-ts1");
  expect(await listWaivers(RENUMBER)).toEqual([]);
});

test("a new route tag needs a waiver if the other zone would reject the old tag first", async () => {
  const { useCron, listWaivers, nbctl, settled, run } = await startDeployment();
  const setOption = (zone: Zone, option: string) =>
    nbctl(zone, "set", "Logical_Router_Port", "lr1-ts1", `options:${option}`);
  await setOption("az1", "ic-route-tag=old");
  await settled();
  await useCron("az1");
  const retag = (rule: string) =>
    writeManifest(`zones:
  az1: {routers: {lr1: {transit_switches: {ts1: {options: {ic-route-tag: new}}}}}}
  az2: {routers: {lr1: {transit_switches: {ts1: {options: {ic-route-learn-tag-rules: "${rule}"}}}}}}`);
  expect(await listWaivers(`apply ${retag("block:old")}`)).toEqual(["cron-zone=az1"]);
  expect(await listWaivers(`apply ${retag("block:other")}`)).toEqual([]);
  const file = retag("block:old");
  const { stderr } = await run(`apply ${file} --dry-run`);
  appendFileSync(file, `allow: [${/\{identity: .*/.exec(stderr)?.[0]}]\n`);
  expect(await listWaivers(`apply ${file}`)).toEqual([]);
});

test("the removal of a redundant connection needs no waiver", async () => {
  const { sandbox, useCron, listWaivers, nbctl, sbctl, settled } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  for (const n of [1, 2]) {
    await attachToSwitch(sandbox, `az${n}`, n, "ts2");
    await nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts2", `gw${n}`);
    await sbctl(`az${n}`, "lsp-bind", "cr-lr1-ts2", `gw${n}`);
  }
  await settled();
  await useCron("az2");
  expect(await listWaivers("detach az1/lr1 ts2")).toEqual([]);
  expect(await listWaivers(NEW_MAC)).toEqual(["cron-zone=az2"]);
});

test("a tenant that a cron zone is not attached to is added and removed without a mention of the zone", async () => {
  const { useCron, run, nbctl } = await startDeployment();
  await useCron("az1");
  await nbctl("az2", "lr-add", "lr9");
  const tenant = writeManifest(`transit_switches: {ts9: {other_config: {subnet: 169.254.9.0/24}}}
zones: {az2: {routers: {lr9: {transit_switches: {ts9: {gateway_chassis: {gw2: 1}}}}}}}`);
  const quiet = { stdout: expect.not.stringContaining("az1"), stderr: expect.not.stringContaining("az1") };
  expect(await run(`apply ${tenant} --dry-run`)).toMatchObject({ ...quiet, status: 2 });
  const onlySwitch = writeManifest("transit_switches: {ts9: {}}");
  for (const line of [`apply ${onlySwitch}`, `apply ${onlySwitch}`, `apply ${writeManifest("")} --prune`])
    expect(await run(`${line} --yes`), line).toMatchObject({ ...quiet, status: 0 });
});

test("a new switch is not reported as verified if every zone runs from cron", async () => {
  const { useCron, run } = await startDeployment();
  await useCron("az1", "az2");
  const { stdout } = await run(`apply ${writeManifest("transit_switches: {ts9: {}}")} --yes --json`);
  expect(JSON.parse(stdout)).toMatchObject({ verification: { result: "scheduled" } });
});
