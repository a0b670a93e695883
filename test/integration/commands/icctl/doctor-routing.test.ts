// Compares doctor's routing checks with ovn-trace on the layouts of kube-ovn and Incus.
import { expect, test } from "vitest";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { startExampleSandbox } from "#test/harness/icctl/example-sandbox";
import { OVN_ICCTL_COMMAND, runProgram, runSuccessfully } from "#test/harness/programs/ic-daemon";

const NBCTL = "in_az1 ovn-nbctl --wait=sb";

/**
 * Runs each step, followed by the shell command `trace` and by doctor. Returns the output of each step. A step
 * consists of shell commands that are joined by `&&`. The arguments of `ovn-icctl` must not be quoted.
 */
async function runSteps(env: NodeJS.ProcessEnv, steps: readonly string[], trace: string): Promise<string[]> {
  const outputs: string[] = [];
  for (const step of steps) {
    let output = "";
    for (const line of [...step.split(/\s+&&\s+/), trace]) {
      const [program, ...args] = line.split(" ");
      const command = program === "ovn-icctl" ? [...OVN_ICCTL_COMMAND, ...args] : ["sh", "-c", line];
      output += await runSuccessfully(command, env);
    }
    const doctor = await runProgram([...OVN_ICCTL_COMMAND, "doctor"], env);
    outputs.push(output + doctor.stdout);
  }
  return outputs;
}

/**
 * Runs each step of a platform's example, and returns two results per step. The first result indicates
 * whether a packet from the VM to the other zone enters the transit switch. The second result lists the codes
 * of doctor's routing warnings and errors.
 */
async function observeSteps(platform: "kube-ovn" | "incus", steps: readonly string[]) {
  const layout = PLATFORM_LAYOUTS[platform];
  const [{ vm }, peer] = [layout.describeZone("az1", 1), layout.describeZone("az2", 2)];
  const flow = `inport=="${vm.name}" && eth.src==${vm.mac} && eth.dst==${vm.routerMac} && ip4.src==${vm.addresses[0]} && ip4.dst==${peer.vm.addresses[0]} && ip.ttl==64`;
  const trace = `in_az1 ovn-trace --summary '${flow}'`;
  const outputs = await runSteps(await startExampleSandbox(platform), steps, trace);
  return outputs.map((text) => [
    text.includes(`ingress(dp="${layout.transitSwitch}"`),
    ...(text.match(/^(?:error|warning) IC06\d\d/gm) ?? []),
  ]);
}

test("attach succeeds on kube-ovn, and doctor reports pod traffic that bypasses the transit switch", async () => {
  const results = await observeSteps("kube-ovn", [
    "true",
    `${NBCTL} lr-policy-del ovn-cluster 29500 && ovn-icctl detach az1/ovn-cluster ts --yes &&
      ovn-icctl attach az1/ovn-cluster ts --yes`,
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

test("doctor reports the address conflicts that attach refuses, as errors only if they stop packets", async () => {
  const flow = `inport=="vm1" && eth.src==0a:00:00:00:01:02 && eth.dst==0a:00:00:00:01:01 && ip4.src==10.0.1.2 && ip4.dst==10.0.2.2 && ip.ttl==64`;
  const reply = `inport=="vm2" && eth.src==0a:00:00:00:02:02 && eth.dst==0a:00:00:00:02:01 && ip4.src==10.0.2.2 && ip4.dst==10.0.1.2 && ip.ttl==64`;
  // Both ports contain the next hop, and ovn-northd 23.03 chooses the port with the lower UUID.
  const addLanPort = (uuid: string) =>
    `${NBCTL} -- --id=${uuid} create Logical_Router_Port name=lr1-lan 'mac="02:00:00:00:09:01"' networks=169.254.0.1/16 \
      -- add Logical_Router lr1 ports ${uuid}`;
  const steps = [
    `${NBCTL} ls-add lan -- lsp-add lan lan-lr1 \
      -- set Logical_Switch_Port lan-lr1 type=router addresses=router options:router-port=lr1-lan &&
      ${addLanPort("ffffffff-ffff-4fff-8fff-ffffffffffff")}`,
    `${NBCTL} lrp-del lr1-lan && ${addLanPort("00000000-0000-4000-8000-000000000000")}`,
    `${NBCTL} lrp-del lr1-lan -- ls-del lan &&
      ovn-ic-nbctl set Transit_Switch ts1 'external_ids:"ovn-ic-address:169.254.100.1/24"=other'`,
    `${NBCTL} add Logical_Router_Port lrp-lr1-ts1 networks 10.0.1.7/28 &&
      in_az2 ovn-nbctl --wait=sb add Logical_Router_Port lrp-lr2-ts1 networks 10.0.1.8/28`,
    `${NBCTL} remove Logical_Router_Port lrp-lr1-ts1 networks 10.0.1.7/28 &&
      in_az2 ovn-nbctl --wait=sb remove Logical_Router_Port lrp-lr2-ts1 networks 10.0.1.8/28 &&
      ${NBCTL} set Logical_Router_Port lrp-lr1-ts1 'mac="01:00:5e:00:00:01"'`,
  ];
  const trace = `in_az1 ovn-trace --minimal '${flow}'; in_az2 ovn-trace --minimal '${reply}'`;
  const outputs = await runSteps(await startExampleSandbox(), steps, trace);
  const results = outputs.map((text) => [
    [1, 2].every((n) => new RegExp(`^output\\("lsp-ts1-lr${n}"\\)`, "m").test(text)),
    ...(text.match(/^\w+ IC0\d+|breaks \d+ paths?/gm) ?? []),
  ]);
  expect(results, outputs.join("")).toEqual([
    [true, "note IC0423"],
    [false, "error IC0423", "breaks 2 paths"],
    [true, "note IC0308"],
    [false, "error IC0423", "breaks 2 paths", "note IC0308"],
    [false, "error IC0424", "breaks 2 paths", "note IC0308"],
  ]);
});
