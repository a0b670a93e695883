/** Compares `trace` with real packets for behaviors of northd that OVN 25.03 has and 23.03 lacks. */
import { beforeAll, describe, expect, it } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { testIf } from "#test/harness/test-if";
import { createVm, linkCommands, uplinkCommands, vmCommands } from "../public-setups/setup.ts";
import { compareFlows, expectAgreement, listCauses, listFindings } from "./compare-packets.ts";

describe.each(selectReleases("25.03.0"))("OVN %s", (release) => {
  let oracle: PacketOracle;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  it.each([
    [
      "an outdated MAC on the switch port of the client's router",
      "az1 lsp-set-addresses ls1-1-lr1 02:00:00:00:99:99",
    ],
    ["SNAT on the transit port of the server's router", "az2 lr-nat-add lr2 snat 169.254.1.2 10.2.1.0/24"],
  ])("%s breaks a UDP flow only in 23.03", async (_, command) => {
    const flow = { from: "vm1-1", to: "10.2.1.10", protocol: "udp", port: 53 } as const;
    const verdict = isAtLeast(release, "25.03") ? "reachable" : "unreachable";
    await expectAgreement(oracle, twoZoneDeployment([command]), flow, verdict);
  });

  it("a packet that two routers redirect to a gateway and back is lost only in 23.03", async () => {
    const createLink = (router: string, ls: string, network: string, ...gateways: string[]) => ({
      zone: "az1",
      router,
      switch: ls,
      networks: [network],
      gateways,
    });
    const [inside, uplink] = [
      createLink("a", "net", "10.1.1.1/24"),
      createLink("b", "ext", "10.1.9.1/24", "az1-gw1"),
    ];
    const transits = ["a", "b"].map((router, i) =>
      createLink(router, "ts1", `169.254.1.${i + 1}/24`, "az1-gw2"),
    );
    const vm = createVm("vm", inside, 1, "10.1.1.10");
    const outside = { ...createVm("outside", uplink, 1, "10.1.9.10"), chassis: null };
    const commands = [
      ...[inside, ...transits].flatMap(linkCommands),
      ...uplinkCommands(uplink),
      ...vmCommands(vm),
      `az1 static-mac-binding-add az1-b-ext 10.1.9.10 ${outside.mac}`,
    ];
    const deployment = { zones: ["az1", "az2"], steps: [["ic ts-add ts1"], commands], hosts: [vm, outside] };
    const comparisons = await compareFlows(oracle, deployment, [
      { from: "vm", to: "10.1.9.10", protocol: "icmp" },
    ]);
    const isFixed = isAtLeast(release, "25.03");
    expect(
      comparisons.map(({ packets, trace }) => [
        packets.works,
        listCauses(trace, false).includes("unsupported"),
      ]),
    ).toEqual([[isFixed, !isFixed]]);
  });

  testIf(isAtLeast(release, "25.03"))(
    "stateful ACLs behind a spine switch drop replies only before 26.03",
    async () => {
      const hosts = [1, 2].map((n) => ({
        ...createHost(n, 1, 1),
        addresses: [`10.1.1.${n}0`],
        gatewayMac: "02:00:00:01:01:01",
      }));
      const commands = hosts.flatMap(({ zone, name, mac, addresses }) =>
        [
          "ls-add leaf",
          `lsp-add spine down-${zone}`,
          "lsp-add leaf up",
          `lsp-set-type down-${zone} switch peer=up`,
          `lsp-set-type up switch peer=down-${zone}`,
          `lsp-set-options down-${zone} requested-chassis=${zone}-gw1`,
          `lsp-add leaf ${name}`,
          `lsp-set-addresses ${name} '${mac} ${addresses[0]}'`,
        ].map((command) => `${zone} ${command}`),
      );
      const steps = [["ic ts-add spine"], [...commands, "az1 acl-add leaf from-lport 1 ip4 allow-related"]];
      const flows = (["icmp", "tcp"] as const).map((protocol) => ({
        from: "vm1-1",
        to: "10.1.1.20",
        protocol,
        port: 80,
      }));
      const comparisons = await compareFlows(oracle, { zones: ["az1", "az2"], steps, hosts }, flows);
      const isFixed = isAtLeast(release, "26.03");
      const expected = isFixed ? [true, "agreement"] : [false, "unknown"];
      expect(comparisons.map(({ packets, result }) => [packets.works, result])).toEqual([expected, expected]);
      expect(await listFindings(oracle, "IC0912")).toEqual(isFixed ? [] : ["IC0912 warning in az1"]);
    },
  );
});
