/** Shows with real packets that the irrelevant settings that change logical flows do not change delivery. */
import { beforeAll, describe, expect, test } from "vitest";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import type { PacketFlow } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { waitUntil } from "#test/harness/wait";
import { SETTINGS_DEPLOYMENT } from "./layout.ts";
import { SampleWriter } from "./sample-writer.ts";
import { SAMPLES } from "./samples.ts";

const SETTINGS = Object.keys(SAMPLES).filter((name) => SAMPLES[name]?.evidence === "packets");

/** The flows from and to az1, with the addresses and the port that the server must see. */
const FLOWS: readonly (readonly [from: string, to: string, PacketFlow["protocol"], port: number, string])[] =
  [
    // The routers resolve these floating IPs by ARP and by neighbor discovery.
    ["vm2-1", "169.254.1.51", "udp", 80, "10.2.1.10 > 10.1.2.10 80"],
    ["vm2-1", "fd99:1::51", "udp", 80, "fd00:2:1::10 > fd00:1:2::10 80"],
    ["vm1-1", "169.254.1.52", "udp", 80, "10.1.1.10 > 10.2.2.10 80"],
    ["vm1-1", "fd99:1::52", "udp", 80, "fd00:1:1::10 > fd00:2:2::10 80"],
    ["vm2-1", "10.1.1.10", "tcp", 80, "10.2.1.10 > 10.1.1.10 80"],
    ["vm1-1", "fd00:2:1::10", "udp", 80, "fd00:1:1::10 > fd00:2:1::10 80"],
    // A switch with DNS records passes each query through ovn-controller.
    ["vm1-1", "10.2.1.10", "udp", 53, "10.1.1.10 > 10.2.1.10 53"],
    ["vm2-1", "10.1.8.1", "tcp", 80, "10.2.1.10 > 10.1.1.10 8080"],
    ["vm1-1", "10.1.8.2", "tcp", 80, "10.1.1.10 > 10.2.1.10 8080"],
    ["vm2-1", "10.1.8.5", "udp", 80, "10.2.1.10 > 10.1.3.10 80"],
    ["vm2-1", "10.1.7.1", "udp", 80, "10.2.1.10 > 10.1.4.10 80"],
    ["vm2-1", "10.1.7.2", "tcp", 80, "10.2.1.10 > 10.1.4.10 8080"],
  ];
/** An ACL drops the first flow, and the VIP of the second has no backends. */
const LOST_FLOWS: readonly PacketFlow[] = [
  { from: "vm2-1", to: "10.1.1.10", protocol: "udp", port: 23 },
  { from: "vm2-1", to: "10.1.8.4", protocol: "tcp", port: 80 },
];

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => {
  let oracle: PacketOracle;
  let databases: DatabaseClients;
  let writer: SampleWriter;
  let nextPort = 10_000;

  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    databases = new DatabaseClients(getSandboxRemotes(oracle.lab.sandbox));
    await oracle.deploy(SETTINGS_DEPLOYMENT);
    writer = await SampleWriter.open(databases, "az1");
    return async () => {
      await databases.close();
      await oracle.stop();
    };
  }, INSTALL_TIMEOUT_MS);

  async function checkFlows(): Promise<void> {
    for (const database of ["az1.sb", "az2.sb"] as const)
      await databases.transact(database, [{ op: "delete", table: "MAC_Binding", where: [] }]);
    await oracle.waitForFlows(SETTINGS_DEPLOYMENT.zones);
    for (const [from, to, protocol, port, expected] of FLOWS) {
      let seen = "";
      // The oracle does not wait for ovn-controller, so a later attempt carries its ARP frames and delayed packets.
      const flow = { from, to, protocol, port, ...(protocol === "udp" && { sourcePort: nextPort++ }) };
      await waitUntil(async () => {
        const { works, request } = await oracle.send(flow);
        seen = `${request?.source} > ${request?.destination} ${request?.destinationPort}`;
        return works;
      }, `${from} reaches ${to}`);
      expect(seen).toBe(expected);
    }
    for (const flow of LOST_FLOWS) expect((await oracle.send(flow)).request).toBeNull();
  }

  test("the flows have the expected outcome without any setting", checkFlows);

  test.each(SETTINGS)("%s does not change the outcome of a flow", async (name) => {
    if (!writer.supports(name)) return;
    expect(await writer.write(name), "the number of rows").toBeGreaterThan(0);
    await checkFlows();
  });
});
