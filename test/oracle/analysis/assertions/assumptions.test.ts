/** Compares assertions with real packets where the result depends on more than the path between two networks. */
import { beforeAll, expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/index";
import type { Assertion } from "#core/model/transit/assertions";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import { selectDomains } from "#deployment/scope/select-domains";
import { readLabState } from "#test/harness/deployment/lab-state";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, networkCommands, twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";

let oracle: PacketOracle;

beforeAll(async () => {
  oracle = await PacketOracle.start("sid");
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

/** Stores an assertion, and returns its state. The state must be the same in the scope of the transit switch. */
async function decide(assertion: Assertion): Promise<string | undefined> {
  const value = JSON.stringify(JSON.stringify([assertion]));
  await oracle.change([`ic set Transit_Switch ts1 'external_ids:${ASSERTIONS_KEY_PREFIX}test=${value}'`]);
  const deployment = await readLabState(oracle.lab);
  const [whole, scoped] = [deployment, selectDomains(deployment, { switches: ["ts1"] })].map(
    (state) => evaluateAssertions(state)[0]?.state,
  );
  expect(scoped).toBe(whole);
  return whole;
}

test("reachable is satisfied for one address only if a port or a VIP has it", async () => {
  await oracle.deploy(twoZoneDeployment(["az2 lb-add web 10.2.1.80 10.2.1.10", "az2 lr-lb-add lr2 web"]));
  const send = async (to: string) => [
    (await oracle.send({ from: "vm1-1", to, protocol: "udp", port: 80 })).works,
    await decide({
      from: "az1/lr1",
      to: "az2/lr2",
      to_prefix: to,
      protocol: "udp",
      port: 80,
      expect: "reachable",
    }),
  ];
  expect(await send("10.2.1.10")).toEqual([true, "satisfied"]);
  expect(await send("10.2.1.80")).toEqual([true, "satisfied"]);
  expect(await send("10.2.1.99")).toEqual([false, "unknown"]);
  await oracle.change(["az2 lsp-set-port-security vm2-1 '02:00:00:02:01:10 10.2.1.10 fd00:2:1::10'"]);
  expect(await send("10.2.1.99")).toEqual([false, "violated"]);
  expect(await send("fd00:2:1::99")).toEqual([false, "violated"]);
});

test("unreachable is unknown if a mirror copies the source's packets to a VM of another tenant", async () => {
  const tenant = [
    "az1 lr-add blue",
    ...networkCommands(1, 2).map((command) => command.replace("lrp-add lr1", "lrp-add blue")),
  ];
  // A copy keeps its destination MAC, and the oracle's hosts accept only frames for their own.
  const sink = { ...createHost(1, 2, 2), mac: createHost(1, 1, 2).gatewayMac };
  await oracle.deploy(twoZoneDeployment(tenant, [sink]));
  const send = async () => {
    const header = { source: "10.1.1.10", destination: "10.2.1.10", sourcePort: 20_000, destinationPort: 80 };
    const segment = { protocol: "udp", isReply: false, payload: "mirrored" } as const;
    const [arrivals = []] = await oracle.sendBatch([{ sender: createHost(1, 1, 2), header, segment }]);
    return [
      arrivals.some(({ host }) => host.name === sink.name),
      await decide({ from: "az1/lr1", to: "az1/blue", expect: "unreachable" }),
    ];
  };
  expect(await send()).toEqual([false, "obsolete"]);
  await oracle.change([
    `az1 mirror-add tap lport from-lport ${sink.name}`,
    "az1 lsp-attach-mirror vm1-1 tap",
  ]);
  expect(await send()).toEqual([true, "unknown"]);
  expect(await decide({ from: "az1/blue", to: "az1/lr1", expect: "unreachable" })).toBe("obsolete");
});
