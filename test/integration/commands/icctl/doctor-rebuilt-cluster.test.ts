// Tests the advice for OVN's controller, which rejects a cluster whose log is shorter than the one it has seen.
import { renameSync } from "node:fs";
import { expect, test } from "vitest";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { expireWaits } from "#test/harness/expiring-waits";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox } from "#test/harness/zones/zones";

test("IC0206 suggests a conditional restart of OVN's controller after IC-SB is rebuilt", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], controllers: new Map([["az1", "c"]]) });
  const getProcess = (name: string) => sandbox.processes.get(name) ?? expect.unreachable(name);
  const file = getDatabaseFile(sandbox.icSb);
  const rebuild = async (isClustered: boolean) => {
    await getProcess("ic-sb").stop();
    const source = `${file}.${isClustered ? "second" : "first"}`;
    if (isClustered) await sandbox.run("ovsdb-tool", ["cluster-to-standalone", source, file]);
    renameSync(file, isClustered ? `${file}.old` : source);
    await sandbox.run("ovsdb-tool", ["create-cluster", file, source, `unix:${file}.raft`]);
    await getProcess("ic-sb").start();
  };
  const addGateway = (n: number) =>
    sandbox.run("ovn-sbctl", [
      `--db=${sandbox.azs.get("az1")?.sb}`,
      ...["chassis-add", `gw${n}`, "geneve", `192.0.2.${n}`],
      ...["--", "set", "Chassis", `gw${n}`, "other_config:is-interconn=true"],
    ]);
  const waitForGateway = (n: number) =>
    waitUntil(async () => (await sandbox.run("ovn-ic-sbctl", ["show"])).includes(`gw${n}`), `gw${n} exists`);

  await rebuild(false);
  for (let i = 0; i < 20; i++)
    await sandbox.run("ovn-ic-sbctl", ["set", "IC_SB_Global", ".", `external_ids:n=${i}`]);
  await addGateway(1);
  await waitForGateway(1);
  await rebuild(true);
  await addGateway(2);
  const { stdout } = await expireWaits(/^changes:/, () => runOvnIc(sandbox, "doctor", "--check=IC0206"));
  expect(stdout).toMatch(/# if .*"stale data".*relays.*IC-NB is not empty .*\n.*ovn-ctl restart_ic/);

  await getProcess("az1/ovn-ic").stop();
  await getProcess("az1/ovn-ic").start();
  await waitForGateway(2);
});
