// Many commands that wait for the writer lock at once.
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

test("20 concurrent attach commands are all verified without replanning", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) {
    await claimGatewayPorts(sandbox, `az${n}`, `gw${n}`);
    await nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
  }
  const routers = Array.from({ length: 20 }, (_, i) => `r${i}`);
  await nbctl("az1", ...joinCtlCommands(...routers.map((router) => `lr-add ${router}`)));
  await settled();
  // The last command waits for all others, so it needs more time than a single command.
  const attach = (router: string) =>
    runProgram(
      [...OVN_ICCTL_COMMAND, "attach", `az1/${router}`, "ts1", "--yes"],
      { ...process.env, ...sandbox.env },
      5 * WAIT_TIMEOUT_MS,
    );
  const results = await Promise.all(routers.map(attach));
  for (const { status, stdout, stderr } of results) {
    expect(stderr).toMatch(/^(ovn-icctl attach: waiting for another command .*\n)?$/);
    expect(stdout).toContain("Applied and verified");
    expect(status).toBe(0);
  }
  expect(await selectRows(sandbox, "ic.sb", "Port_Binding", "address")).toHaveLength(22);
});
