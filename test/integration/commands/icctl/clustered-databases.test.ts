import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NO_ELECTIONS, startCluster } from "#client/test/fixtures/index";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

test("snapshot restore finds the leader when followers are listed first and after a failover", async () => {
  const [north, south] = await Promise.all([
    startCluster({
      schema: icNb,
      seed: (txn) => {
        // Add enough rows to exceed the size of a typical Raft message.
        for (let i = 0; i < 2000; i++)
          txn.insert("Transit_Switch", {
            name: `ts${i}`,
            external_ids: new Map([["note", "n".repeat(500)]]),
          });
      },
    }),
    startCluster({ schema: icSb, electionTimer: NO_ELECTIONS }),
  ]);
  onTestFinished(() => north.stop());
  onTestFinished(() => south.stop());
  const leader = await north.leader();
  const order = [...north.members.filter((member) => member !== leader), leader].map(({ remote }) => remote);
  const databases = ["--ic-nb-db", order.join(","), "--ic-sb-db", south.remotes];
  const file = join(createTempDirectory(), "a.snap");
  const snapshot = async (...args: string[]) => {
    const { status, stderr } = await runProgram([...OVN_IC_COMMAND, "snapshot", ...args, ...databases]);
    return { status, stderr };
  };
  expect(await snapshot("save", file)).toEqual({ status: 0, stderr: "" });
  const nbctl = (...words: string[]) => runProgram(["ovn-ic-nbctl", `--db=${order.join(",")}`, ...words]);
  const count = async () => (await nbctl("ts-list")).stdout.split("\n").length - 1;
  await nbctl(...Array.from({ length: 1000 }, (_, i) => ["--", "ts-del", `ts${i}`]).flat());
  expect(await count()).toBe(1000);

  await leader.kill("SIGKILL");
  await north.leader();
  expect(await snapshot("restore", file, "--yes")).toEqual({ status: 0, stderr: "" });
  expect(await count()).toBe(2000);
  // A second restore makes no changes, even though a row that holds the sequence number was created after the
  // first restore.
  expect(await snapshot("restore", file, "--dry-run")).toEqual({ status: 0, stderr: "" });
});
