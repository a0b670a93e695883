// Tests changes that connect two tenants. Only the last tests write such a change.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { readTransactionLog } from "#test/harness/databases/transaction-log";
import { expireWaits } from "#test/harness/expiring-waits";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";

const getSandbox = shareTenants({ tenants: 2 });
const run = async (command: string) => runOvnIc(await getSandbox(), ...command.split(" "));
const JOIN = "joins the routing domains of ts-t1 (az1, az2) and ts-t2 (az1, az2)";
const ATTACH = "attach az1/vpc-t1 ts-t2";

describe("a change between tenants", { timeout: 120_000 }, () => {
  test("attach --force reports the join first, and is refused", async () => {
    const { stdout, stderr, status } = await run(`${ATTACH} --force --yes`);
    expect(stdout).toContain(`Impact:\n  ${JOIN}\n`);
    expect(stderr).toContain(`refused because the change ${JOIN}\nNothing was written.`);
    expect(stderr).toContain("--allow join-domains");
    expect(status).toBe(1);
  });

  test("--allow join-domains does not override errors, and the JSON lists both domains", async () => {
    const { stdout, stderr } = await run(`${ATTACH} --allow join-domains --dry-run --json`);
    const domains = ["ts-t1", "ts-t2"].map((name) => ({ transitSwitches: [name], zones: ["az1", "az2"] }));
    expect(parseJsonOutput(stdout)).toMatchObject({
      status: "refused",
      domainJoins: [{ domains }],
    });
    expect(stderr).toMatch(/refused because of \d+ errors?/);
  });

  test("attaching a router of one zone is not a join, but moving it to another tenant needs a waiver", async () => {
    await (await getSandbox()).run("ovn-nbctl", ["lr-add", "extra"], "az1");
    const file = join(createTempDirectory(), "extra.json");
    const apply = (transitSwitch: string, allow: unknown[] = []) => {
      const port = { gateway_chassis: { "az1-gw1": 1 } };
      const routers = { extra: { transit_switches: { [transitSwitch]: port } } };
      writeFileSync(file, JSON.stringify({ version: 1, name: "extra", allow, zones: { az1: { routers } } }));
      return expireWaits(/^verification: .*not claimed/, () => run(`apply ${file} --prune --force --yes`));
    };
    const first = await apply("ts-t1");
    expect(first.stdout + first.stderr).toContain("Applied");
    const second = await apply("ts-t2");
    expect(second.stderr).toContain(`refused because the change ${JOIN}`);

    const entry = parse(/allow in manifest "extra": (\{identity: "join.*)/.exec(second.stderr)?.[1] ?? "");
    const waiver = `join-domains:ts-t1/ts-t2 (manifest extra, until ${entry.until}): one\\nteam`;
    const third = await apply("ts-t2", [{ ...entry, reason: "one\nteam" }]);
    expect(third.stdout).toContain(`Waivers:\n  ${waiver}\n`);
    const log = readTransactionLog(join((await getSandbox()).dir, "az1/ovnnb_db.db"));
    expect(log.map(({ comment }) => comment)).toContainEqual(
      expect.stringContaining(`; waiver ${waiver} (user `),
    );
  });

  test("attach --allow join-domains --force connects the tenants", async () => {
    const { stdout } = await expireWaits(/^verification:/, () =>
      run(`${ATTACH} --allow join-domains --force --yes --json`),
    );
    expect(parseJsonOutput(stdout)).toMatchObject({
      status: "applied",
      domainJoins: [{ text: JOIN }],
      waivers: [{ identity: "join-domains", manifest: null, reason: null, until: null }],
    });
  });
});
