import { describe, expect, it } from "vitest";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTwoSyncedZones } from "#test/harness/zones/zones";

describe("sync --dry-run", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("names the rule, row and option of each filter that removes a route", async () => {
    const sandbox = await startTwoSyncedZones();
    const nbctl = (line: string) => sandbox.run("ovn-nbctl", line.split(" "), "az1");
    await nbctl("set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.0.0/8");
    await nbctl("set Logical_Router lr1 options:ic-route-filter-adv=172.16.0.0/12");

    const { status, stdout } = await runSyncCommand(sandbox, "--dry-run");
    expect(status).toBe(2);
    expect(stdout).toContain(
      "IC-SB Route 10.0.2.1/24 via 169.254.100.2 on ts1 for router lr1 is rejected: " +
        "deny-list (Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.0.0/8)",
    );
    expect(stdout).toContain(
      "of router lr1 on ts1 is rejected: allow-list (Logical_Router lr1 options:ic-route-filter-adv=172.16.0.0/12)",
    );
    expect(stdout).not.toContain("no IC-SB Route");
    expect(stdout).toContain(
      "Impact:\n  az1 withdraws 1 route from ts1: 10.0.1.0/24\n  az1 loses 1 route via ts1: 10.0.2.0/24\n",
    );
  });
});
