// A config file that was found by default, and a variable that names an IC database.
import { copyFileSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connect, simulateZone, syncZone } from "#core/index";
import { openSession } from "#operations/index";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

/** Starts a deployment that the default config file lists, and a second one for the variables. */
async function startDeployments() {
  const [main, other] = await Promise.all([startTwoSyncedZones(), startTestSandbox({ azs: ["test"] })]);
  await other.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const home = createTempDirectory();
  const config = join(home, "ovn-ic/config.toml");
  mkdirSync(join(home, "ovn-ic"));
  copyFileSync(main.env.OVN_IC_CONFIG ?? "", config);
  const toEnvironment = (variables: Record<string, string>) => ({
    ...process.env,
    XDG_CONFIG_HOME: home,
    ...variables,
  });
  const run = (variables: Record<string, string>, ...args: string[]) =>
    runProgram([...programCommand("ovn-icctl"), ...args], toEnvironment(variables));
  const listSwitches = () =>
    Promise.all([main, other].map((sandbox) => sandbox.run("ovn-ic-nbctl", ["ts-list"])));
  return { main, other, home, config, toEnvironment, run, listSwitches };
}

test("a write is refused and names both databases, and a read warns", async () => {
  const { main, other, run, listSwitches, toEnvironment } = await startDeployments();
  const before = await listSwitches();
  const variables = { OVN_IC_NB_DB: other.icNb, OVN_IC_SB_DB: other.icSb };
  const writes = [
    "nbctl ts-del ts1",
    "detach az1/lr1 ts1 --yes",
    "sync --zone az1",
    "sync --zone az1 --watch",
    "rbac disable --yes",
  ];
  const reads = [
    "nbctl ts-list",
    "nbctl --dry-run ts-del ts1",
    "topology",
    "ipam list ts1",
    "sync --zone az1 --dry-run",
  ];
  for (const line of [...writes, ...reads]) {
    const { status, stderr } = await run(variables, ...line.split(" "));
    expect(status === 1, `${line}: ${stderr}`).toBe(writes.includes(line));
    for (const remote of [main.icNb, other.icNb]) expect(stderr.split(remote), line).toHaveLength(2);
  }
  expect(await run({ OVN_IC_SB_DB: other.icSb }, "sbctl", "init")).toMatchObject({ status: 1 });

  const environment = toEnvironment(variables);
  const refusal = { code: "invalid-config" };
  await using client = await connect({ environment });
  await expect(client.deleteTransitSwitch("ts1")).rejects.toMatchObject(refusal);
  await expect(openSession({ environment })).rejects.toMatchObject(refusal);
  await expect(syncZone({ environment, zone: "az1" })).rejects.toMatchObject(refusal);
  await expect(simulateZone({ environment, zone: "az1" })).resolves.toMatchObject({ zone: "az1" });
  expect(await listSwitches()).toEqual(before);
});

test("a write is accepted only if the database is certain", async () => {
  const { main, other, home, config, run, listSwitches } = await startDeployments();
  const alias = join(home, "alias.sock");
  symlinkSync(main.icNb.replace("unix:", ""), alias);
  const addSwitch = async (name: string, variables: Record<string, string>, ...options: string[]) => {
    const { status, stderr } = await run(variables, "nbctl", ...options, "ts-add", name);
    expect(status, `${name}: ${stderr}`).toBe(stderr === "" ? 0 : 1);
  };
  await addSwitch("shared", { OVN_IC_NB_DB: `unix:${home}/missing,${main.icNb}` });
  await addSwitch("alias", { OVN_IC_NB_DB: `unix:${alias}` });
  await addSwitch("empty", { OVN_IC_NB_DB: "" });
  await addSwitch("option", { OVN_IC_NB_DB: other.icNb }, `--config=${config}`);
  await addSwitch("variable", { OVN_IC_NB_DB: other.icNb, OVN_IC_CONFIG: config });
  await addSwitch("remote", { OVN_IC_NB_DB: other.icNb }, `--db=${other.icNb}`);
  await addSwitch("ignored", { OVN_IC_NB_DB: other.icNb, OVN_IC_CONFIG: "/dev/null" });
  await addSwitch("unreachable", { OVN_IC_NB_DB: `unix:${home}/missing` });
  await addSwitch("invalid", { OVN_IC_NB_DB: "nonsense" });
  const names = (await listSwitches()).map((text) => text.match(/(?<=\()\w+/g)?.sort());
  expect(names).toEqual([
    ["alias", "empty", "option", "shared", "ts1", "variable"],
    ["ignored", "remote", "ts1"],
  ]);
});
