/** Compares `trace` with real packets for behaviors of northd that OVN 25.03 has and 23.03 lacks. */
import { beforeAll, describe, it } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { expectAgreement } from "./compare-packets.ts";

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
});
