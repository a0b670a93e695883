import { expect, onTestFinished, test } from "vitest";
import { DatabaseClients } from "../harness/databases/database-clients.ts";
import { getSandboxRemotes } from "../harness/databases/names.ts";
import { startLab } from "../harness/lab/releases.ts";

test.each(["23.03.1", "sid"] as const)(
  "a ctl command of OVN %s finds the rows of a large transaction that another client has just committed",
  async (release) => {
    const lab = await startLab(release, ["az1"]);
    const databases = new DatabaseClients(getSandboxRemotes(lab.sandbox));
    onTestFinished(async () => {
      await databases.close();
      await lab.stop();
    });
    await lab.query("az1 list Meter");
    const inserts = Array.from({ length: 200 }, (_, i) => ({
      op: "insert",
      table: "DHCP_Options",
      row: { cidr: `10.0.${i}.0/24`, external_ids: ["map", [["padding", "x".repeat(20_000)]]] },
    }));
    await databases.transact("az1.nb", inserts);
    expect(await lab.query("az1 --bare --columns=cidr find DHCP_Options cidr=10.0.199.0/24")).toBe(
      "10.0.199.0/24\n",
    );
  },
);

test("a ctl command that exits with an error fails with the program's message", async () => {
  const lab = await startLab("sid", ["az1"]);
  onTestFinished(() => lab.stop());
  await lab.run(["az1 ls-add first"]);
  await expect(lab.run(["az1 ls-add first"])).rejects.toThrow(/already exists.*\(status 1\)/);
});
