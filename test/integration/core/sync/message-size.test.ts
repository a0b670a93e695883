import { expect, onTestFinished, test } from "vitest";
import { startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";

test("reports and abandons a database larger than --max-message-size", async () => {
  const schemas = ["ovn-ic-nb", "ovn-ic-sb", "ovn-nb", "ovn-sb"].map(
    (name) => `/usr/share/ovn/${name}.ovsschema`,
  );
  const [schema = "", ...extraSchemas] = schemas;
  const server = await startStandalone({ schema, extraSchemas });
  onTestFinished(() => server.stop());
  // A command-line argument is limited to 128 KiB.
  for (let i = 0; i < 20; i++) {
    const row = { name: `ts${i}`, other_config: ["map", [["k", "x".repeat(100_000)]]] };
    await transact(server.remote, "OVN_IC_Northbound", { op: "insert", table: "Transit_Switch", row });
  }
  const remotes = ["ic-nb", "ic-sb", "ovnnb", "ovnsb"].map((name) => `--${name}-db=${server.remote}`);
  const sync = (...args: string[]) =>
    runProgram([...OVN_IC_COMMAND, "sync", "--dry-run", "--timeout=3", ...remotes, ...args]);
  // The report has no reason if the timeout expires while the client is loading the database again.
  await expectEventually(
    async () => {
      const { status, stderr } = await sync("--max-message-size=1");
      return { hasFailed: status !== 0, reason: /message exceeds the limit of \d+ bytes/.exec(stderr)?.[0] };
    },
    { hasFailed: true, reason: "message exceeds the limit of 1048576 bytes" },
  );
  expect((await sync("--max-message-size=3")).stderr).not.toContain("exceeds");
  expect((await sync()).stderr).not.toContain("exceeds");
});
