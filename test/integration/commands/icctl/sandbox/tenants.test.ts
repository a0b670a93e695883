import { expect, test } from "vitest";
import { describeTenant } from "#sandbox/layouts/tenants";
import { shareTenants } from "#test/harness/icctl/tenants";
import { OVN_ICCTL_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";

const getTenants = shareTenants({ tenants: 4, vms: 2, azs: ["az1", "az2", "az3"] });

test("sandbox --example=tenants creates three healthy tenants", async () => {
  const script = "ovn-icctl status && ovn-icctl doctor";
  const sandbox = [...OVN_ICCTL_COMMAND, "sandbox", "--example=tenants"];
  const { stdout, status } = await runProgram([...sandbox, "--", "sh", "-c", script]);
  expect(stdout).toMatch(/^Both zones are healthy\.$/m);
  expect(stdout).toContain("\nNo errors or warnings.\n\nPaths between zones: 6 reachable.\n");
  expect(status).toBe(0);
});

test("a VM reaches a VM of its tenant in another zone", async () => {
  expect(await runOvnIc(await getTenants(), "trace", "t2-az1-vm1", "t2-az3-vm2")).toMatchObject({
    status: 0,
  });
});

test("attach plans no change for a tenant's router and ports", async () => {
  const { router, transitSwitch, routerPort, switchPort } = describeTenant(3, { name: "az2", n: 2 });
  const ports = [`--router-port=${routerPort}`, `--switch-port=${switchPort}`];
  const args = ["attach", `az2/${router}`, transitSwitch, ...ports, "--dry-run"];
  expect((await runOvnIc(await getTenants(), ...args)).stdout).toContain("No changes");
});
