/** Checks the packet oracle itself, on deployments whose behaviour is known. */
import { beforeAll, describe, expect, it } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import {
  createHost,
  hostAddress,
  localnetCommands,
  networkCommands,
  twoZoneDeployment,
  UPLINK_NETWORK,
} from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";

describe.each(selectReleases("23.03.1", "25.03.0", "sid"))("the packet oracle on OVN %s", (release) => {
  let oracle: PacketOracle;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    const commands = [
      ...networkCommands(1, UPLINK_NETWORK),
      ...localnetCommands(1),
      "az1 lsp-del vm1-9",
      "az1 static-mac-binding-add lr1-ls1-9 10.1.9.10 02:00:00:01:09:10",
      "az1 lrp-set-gateway-chassis lr1-ls1-9 az1-gw1",
      "az1 lr-nat-add lr1 snat 10.1.9.1 10.1.1.0/24",
      "az1 lr-nat-add lr1 dnat 10.1.9.20 10.1.1.10",
      "az2 acl-add ls2-1 to-lport 100 'tcp.dst == 81' drop",
      "az2 acl-add ls2-1 from-lport 100 'udp.src == 81' drop",
    ];
    await oracle.deploy(twoZoneDeployment(commands, [createHost(1, UPLINK_NETWORK, null)]));
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  for (const family of [4, 6] as const) {
    it.each(["tcp", "udp", "icmp"] as const)(
      `carries %s over IPv${family} between zones`,
      async (protocol) => {
        const outcome = await oracle.send({
          from: "vm1-1",
          to: hostAddress(family, 2, 1, 10),
          protocol,
          port: 80,
        });
        expect(outcome).toMatchObject({ works: true, request: { ...outcome.sent, host: "vm2-1" } });
      },
    );
  }

  it("reports the packet that an ACL drops", async () => {
    const flow = { from: "vm1-1", to: "10.2.1.10", port: 81 };
    expect(await oracle.send({ ...flow, protocol: "tcp" })).toMatchObject({ failedAt: "SYN", request: null });
    expect(await oracle.send({ ...flow, protocol: "udp" })).toMatchObject({ failedAt: "reply", reply: null });
  });

  it("reports a router's echo reply", async () => {
    const outcome = await oracle.send({ from: "vm1-1", to: "10.2.1.1", protocol: "icmp" });
    expect(outcome).toMatchObject({ works: true, request: null, reply: { source: "10.2.1.1" } });
  });

  it("reports the translated addresses of flows to and from an uplink host", async () => {
    const outbound = await oracle.send({ from: "vm1-1", to: "10.1.9.10", protocol: "tcp", port: 80 });
    expect(outbound).toMatchObject({ works: true, request: { source: "10.1.9.1" } });
    const inbound = await oracle.send({ from: "vm1-9", to: "10.1.9.20", protocol: "udp", port: 80 });
    expect(inbound.request).toMatchObject({ host: "vm1-1", destination: "10.1.1.10" });
  });

  it("loses a flow after its route is filtered", async () => {
    await oracle.change(["az1 set NB_Global . options:ic-route-learn=false"]);
    const outcome = await oracle.send({ from: "vm1-1", to: "10.2.1.10", protocol: "icmp" });
    expect(outcome).toMatchObject({ works: false, failedAt: "request" });
  });
});
