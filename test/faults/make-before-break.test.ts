/** Every committed state routes each address that is routed both before and after a change. */
import { expect, it } from "vitest";
import { runSyncCommand } from "../harness/programs/sync-command.ts";
import { runGapSequences } from "../harness/route-gaps/gap-sequences.ts";
import { GapTestbed } from "../harness/route-gaps/gap-testbed.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

it("leaves no gap in 5 random sequences of changes and faults", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  await runGapSequences(5);
});

it("keeps the specific routes while IC-SB rejects their aggregate, and sync reports the failure", async () => {
  const testbed = await GapTestbed.start();
  const [port] = testbed.ports;
  const aggregate = 10_000;
  const routes = new Set([2 * aggregate, 2 * aggregate + 1]);
  await testbed.configure(port, { routes, aggregates: [] });
  await testbed.settle();
  const accept = await testbed.rejectRoute(port, aggregate, "advertised");
  await testbed.configure(port, { routes, aggregates: [aggregate] });
  await testbed.expectNoGap();

  await testbed.killController("az1");
  const { status, stderr } = await runSyncCommand(testbed.sandbox);
  expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining(port.format(aggregate)) });
  const dryRun = await runSyncCommand(testbed.sandbox, "--dry-run");
  expect(dryRun.stderr).toContain(port.format(aggregate));
  for (const route of routes) expect(dryRun.stdout).not.toContain(port.format(route));
  testbed.startController("az1");
  await testbed.expectNoGap();
  expect(new Set(port.learned.rows.values())).toEqual(routes);

  await accept();
  await testbed.settle();
});
