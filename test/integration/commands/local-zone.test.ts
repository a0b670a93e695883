// Runs commands as on a central node, which can read the IC databases and only its own zone.
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { startTwoZones } from "#test/harness/zones/zones";

function getNodeEnv({ env, azs }: Sandbox, zone: string): NodeJS.ProcessEnv {
  return {
    ...env,
    OVN_IC_CONFIG: undefined,
    HOME: "/nonexistent",
    OVN_NB_DB: azs.get(zone)?.nb,
    OVN_SB_DB: azs.get(zone)?.sb,
  };
}

function runIn(sandbox: Sandbox, zone: string, ...args: string[]) {
  return runProgram([...OVN_ICCTL_COMMAND, ...args], getNodeEnv(sandbox, zone));
}

const containing = (text: string) => expect.stringContaining(text);

test("--from and --az combine zones of one deployment, but not of different ones", async () => {
  const [{ sandbox, nbctl, settled }, { sandbox: foreign }] = await Promise.all([
    startTwoZones(),
    startTwoZones(),
  ]);
  const save = async (deployment: Sandbox, zone: string) => {
    const file = join(createTempDirectory(), "a.snap");
    expect(await runIn(deployment, zone, "snapshot", "save", file)).toMatchObject({ status: 0, stderr: "" });
    return `--from=${file}`;
  };
  const whole = await runOvnIc(sandbox, "export");
  const [az1, az2] = [await save(sandbox, "az1"), await save(sandbox, "az2")];
  expect(await runOvnIc(sandbox, "export", az1, az2, az1)).toEqual(whole);
  expect(await runOvnIc(sandbox, "export", az1, await save(foreign, "az2"))).toMatchObject({
    status: 1,
    stderr: containing("they have no IC database in common"),
  });

  const remotes = `nb=${sandbox.azs.get("az2")?.nb},sb=${sandbox.azs.get("az2")?.sb}`;
  expect(await runIn(sandbox, "az1", "export", `--az=az2,${remotes}`)).toEqual(whole);
  const onlyAz2 = await runIn(sandbox, "az2", "export");
  expect(await runIn(sandbox, "az2", "export", `--az=alias,${remotes}`)).toEqual(onlyAz2);
  const ic = [`--ic-nb-db=${sandbox.env["OVN_IC_NB_DB"]}`, `--ic-sb-db=${sandbox.env["OVN_IC_SB_DB"]}`];
  expect(await runIn(foreign, "az1", "export", `--az=az2,${remotes}`, ...ic)).toEqual(onlyAz2);

  await nbctl("az2", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9");
  await settled();
  const later = await save(sandbox, "az2");
  expect(await runOvnIc(sandbox, "status", later, az1)).toMatchObject({
    stdout: containing(`ovn-icctl doctor ${later} ${az1}`),
    stderr: containing("differ; using the later ones"),
  });
}, 60_000);

test("wait checks a peer only through IC-SB", async () => {
  const { sandbox } = await startTwoZones();
  const { status, stdout } = await runIn(sandbox, "az1", "wait", "--all", "--route=10.0.1.0/24@az2");
  expect(status).toBe(0);
  expect(stdout).toContain("peer az2 is registered; its NB and SB were not checked");
  expect(stdout).toContain("10.0.1.0/24 is advertised to peer az2; its routers were not checked");
  expect(
    await runIn(sandbox, "az1", "wait", "--any", "az9", "--route=10.9.0.0/24@az2/lr1", "--timeout=2"),
  ).toMatchObject({
    status: 4,
    stderr: containing("10.9.0.0/24 is not advertised to peer az2"),
  });
}, 60_000);
