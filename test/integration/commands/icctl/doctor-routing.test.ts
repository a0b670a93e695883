// Compares doctor's routing checks with ovn-trace on the layouts of kube-ovn and Incus.
import { expect, test } from "vitest";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

const OVN_IC = programShellCommand("ovn-ic");
const NBCTL = "in_az1 ovn-nbctl --wait=sb";

/**
 * Runs each step of a platform's example, and returns two results per step. The first result indicates
 * whether a packet from the VM to the other zone enters the transit switch. The second result lists the codes
 * of doctor's routing warnings and errors.
 */
async function observeSteps(platform: "kube-ovn" | "incus", steps: readonly string[]) {
  const layout = PLATFORM_LAYOUTS[platform];
  const [{ vm }, peer] = [layout.describeZone("az1", 1), layout.describeZone("az2", 2)];
  const flow = `inport=="${vm.name}" && eth.src==${vm.mac} && eth.dst==${vm.routerMac} && ip4.src==${vm.addresses[0]} && ip4.dst==${peer.vm.addresses[0]} && ip.ttl==64`;
  const observe = `in_az1 ovn-trace --summary '${flow}'; ${OVN_IC} doctor; echo END-OF-STEP`;
  const script = steps.map((step) => `${step} || exit 1; ${observe}`).join("\n");
  const sandbox = [...OVN_IC_COMMAND, "sandbox", `--example=${platform}`];
  const { stdout, stderr, status } = await runProgram([...sandbox, "--", "bash", "-c", script]);
  expect(status, stdout + stderr).toBe(0);
  return stdout
    .split("END-OF-STEP")
    .slice(0, -1)
    .map((text) => [
      text.includes(`ingress(dp="${layout.transitSwitch}"`),
      ...(text.match(/^(?:error|warning) IC06\d\d/gm) ?? []),
    ]);
}

test("attach succeeds on kube-ovn, and doctor reports pod traffic that bypasses the transit switch", async () => {
  const results = await observeSteps("kube-ovn", [
    "true",
    `${NBCTL} lr-policy-del ovn-cluster 29500 && ${OVN_IC} detach az1/ovn-cluster ts --yes &&
      ${OVN_IC} attach az1/ovn-cluster ts --yes`,
    // The sandbox's ovn-northd lacks kube-ovn's patch for src-ip routes, which the vendor key implies.
    `${NBCTL} remove Logical_Router ovn-cluster external_ids vendor &&
      ${NBCTL} lr-policy-del ovn-cluster -- --policy=src-ip lr-route-add ovn-cluster 10.16.0.11 100.64.0.2`,
  ]);
  expect(results).toEqual([[true], [false, "error IC0616"], [false, "warning IC0616"]]);
});

test("doctor reports Incus's protection against spoofing only if it drops a local network", async () => {
  const results = await observeSteps("incus", [
    "true",
    `${NBCTL} clear Address_Set incus_net2_routes_ip4 addresses`,
  ]);
  expect(results).toEqual([[true], [false, "warning IC0616"]]);
});
