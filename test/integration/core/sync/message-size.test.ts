import { expect, onTestFinished, test } from "vitest";
import { startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { expireWaits } from "#test/harness/expiring-waits";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

test("reports and abandons a database larger than --max-message-size", async () => {
  const schemas = ["ovn-ic-nb", "ovn-ic-sb", "ovn-nb", "ovn-sb"].map(
    (name) => `${OVN_DATA_DIR}/${name}.ovsschema`,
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
    expireWaits(/^sync: .*exceeds the limit/, () =>
      runProgram([...OVN_IC_COMMAND, "sync", "--dry-run", ...remotes, ...args]),
    );
  expect(await sync("--max-message-size=1")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("message exceeds the limit of 1048576 bytes"),
  });
  expect((await sync("--max-message-size=3")).stderr).not.toContain("exceeds");
  expect((await sync()).stderr).not.toContain("exceeds");
});
