/** Runs the CI scripts of docs/git.md, unchanged, through a series of commits. Real packets judge each of them. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import {
  bfdToleranceCommand,
  createHost,
  hostAddress,
  networkCommands,
} from "#test/harness/packets/topology";
import { BIN_DIRECTORY, ROOT } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";

const ZONES = [1, 2];
/** The number of each tenant's network. */
const NETWORKS = { red: 1, blue: 2 };
const BOTH = ["red to red", "blue to blue"];

const SCRIPTS = readFileSync(join(ROOT, "docs/git.md"), "utf8").matchAll(
  /^cat >(ci\/\w+\.sh) <<'END'\n(.*?)^END$/gms,
);

const formatManifest = (name: string) => `version: 1
name: ${name}
transit_switches:
  ts-${name}: {}
zones:
  az1: {routers: {${name}: {transit_switches: {ts-${name}: {}}}}}
  az2: {routers: {${name}: {transit_switches: {ts-${name}: {}}}}}
`;

async function deployTenants() {
  const oracle = await PacketOracle.start("25.03.0");
  onTestFinished(() => oracle.stop());
  const commands = ZONES.flatMap((n) => [
    bfdToleranceCommand(n),
    ...Object.entries(NETWORKS).flatMap(([name, k]) => [
      `az${n} lr-add ${name}`,
      ...networkCommands(n, k).map((command) => command.replace(` lr${n} `, ` ${name} `)),
    ]),
  ]);
  const hosts = ZONES.flatMap((n) => Object.values(NETWORKS).map((k) => createHost(n, k, 2)));
  await oracle.deploy({ zones: ZONES.map((n) => `az${n}`), steps: [commands], hosts });
  return oracle;
}

/** Lists the tenants of az1 whose requests arrive at a tenant of az2. */
async function listArrivals(oracle: PacketOracle) {
  await oracle.change([]);
  const arrivals: string[] = [];
  for (const [from, k] of Object.entries(NETWORKS))
    for (const [to, l] of Object.entries(NETWORKS)) {
      const flow = { from: `vm1-${k}`, to: hostAddress(4, 2, l, 10), protocol: "udp", port: 53 } as const;
      if ((await oracle.send(flow)).request !== null) arrivals.push(`${from} to ${to}`);
    }
  return arrivals;
}

test("the CI of the guide takes a deployment through a series of commits", { timeout: 600_000 }, async () => {
  const oracle = await deployTenants();
  const directory = createTempDirectory();
  const env = {
    ...process.env,
    ...oracle.lab.sandbox.env,
    HOME: directory,
    PATH: `${BIN_DIRECTORY}:${process.env["PATH"]}`,
  };
  const run = async (script: string, expected = 0) => {
    const { status, stdout } = await runProgram(["sh", "-c", `exec 2>&1; cd ${directory}; ${script}`], env);
    expect(status, `${script}\n${stdout}`).toBe(expected);
    return stdout;
  };
  const write = (name: string, text: string) => writeFileSync(join(directory, `tenants/${name}.yaml`), text);
  const read = (name: string) => readFileSync(join(directory, `tenants/${name}.yaml`), "utf8");
  const edit = (name: string, from: string, to: string) => write(name, read(name).replace(from, to));
  const merge = async (command: string, arrivals: string[]) => {
    await run(`git add --all && git ${command} && sh ci/check.sh && sh ci/apply.sh`);
    expect(await listArrivals(oracle), command).toEqual(arrivals);
  };
  const commit = (message: string, arrivals: string[]) => merge(`commit -m ${message}`, arrivals);
  const revert = (arrivals: string[]) => merge("revert --no-edit HEAD", arrivals);
  const exportAll = () => run("ovn-icctl export");
  const findGateway = async () => {
    const chassis = await oracle.lab.query("az1.sb get Port_Binding cr-lrp-red-ts-red chassis");
    return (await oracle.lab.query(`az1.sb get Chassis ${chassis.trim()} name`)).trim();
  };

  for (const name of ["ci", "tenants"]) mkdirSync(join(directory, name));
  for (const [, file = "", script = ""] of SCRIPTS) writeFileSync(join(directory, file), script);
  await run(`git init && git config user.name operator && git config user.email operator@example.com
    echo production.snap >.git/info/exclude && ovn-icctl snapshot save production.snap`);

  for (const name of Object.keys(NETWORKS)) write(name, formatManifest(name));
  await commit("onboard", BOTH);
  const onboarded = await exportAll();

  edit("red", "{ts-red: {}}", "{ts-red: {options: {ic-route-filter-learn: 192.0.2.0/24}}}");
  edit("red", "  ts-red: {}", "  ts-red: {assertions: [{from: az1/red, to: az2/red, expect: unreachable}]}");
  edit(
    "blue",
    "az2: {routers: {blue: {",
    "az2: {routers: {blue: {options: {ic-route-deny-adv: 10.0.0.0/8}, ",
  );
  const until = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  write(
    "blue",
    `${read("blue")}allow: [{identity: closed-paths=az2/blue, reason: a pause, until: "${until}"}]\n`,
  );
  await commit("filter", []);
  await revert(BOTH);

  // The tests of planning cover gateway moves, renames and offboarding, so only a long run repeats them here.
  if (RUNS_ALL_COMBINATIONS) {
    const active = await findGateway();
    const standby = active === "az1-gw1" ? "az1-gw2" : "az1-gw1";
    edit("red", "{ts-red: {}}", `{ts-red: {gateway_chassis: {${standby}: 20, ${active}: 10}}}`);
    await commit("move", BOTH);
    expect(await findGateway()).toBe(standby);
    await revert(BOTH);
    expect(await findGateway()).toBe(active);
  }

  edit("red", "az2: {routers: {", "az2: {routers: {blue: {transit_switches: {ts-red: {}}}, ");
  const [entry = ""] = (await run("sh ci/check.sh", 1)).match(/\{identity: .*\}/) ?? [];
  write("red", `${read("red")}allow: [${entry.replace(/reason: ".*?"/, "reason: a shared database")}]\n`);
  await commit("join", ["red to red", "red to blue", "blue to blue"]);
  const joinCommit = (await run("git rev-parse HEAD")).trim();
  const log = await run(`ovsdb-tool show-log ${oracle.lab.findZone("az2").dir}/ovnnb_db.db`);
  const record = log.split("\n").find((line) => line.includes(joinCommit) && line.includes(", plan "));
  expect(record).toContain("operator@example.com");
  expect(record).toContain("a shared database");
  await revert(BOTH);
  expect(await exportAll()).toBe(onboarded);

  if (RUNS_ALL_COMBINATIONS) {
    edit("red", "name: red", "name: crimson\nrenamed_from: red");
    await commit("rename", BOTH);
    await run("git revert --no-commit HEAD && sh ci/check.sh", 1);
    await run("git revert --abort && rm tenants/blue.yaml && sh ci/apply.sh", 6);
    expect(await listArrivals(oracle)).toEqual(BOTH);

    write("blue", "version: 1\nname: blue\n");
    await commit("offboard", ["red to red"]);
    await revert(BOTH);
    await revert(["red to red"]);
    await run("rm tenants/blue.yaml");
    await commit("clean", ["red to red"]);
    expect(await run("git rev-list --count HEAD")).toBe("12\n");
  }

  await run("sh ci/drift.sh");
  await oracle.change(["az1 set Logical_Router red options:ic-route-deny-learn=10.0.0.0/8"]);
  await run("sh ci/drift.sh", 2);
});
