/** Observes with real packets when a renumbering interrupts the traffic, as docs/multi-tenant.md describes it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { hostAddress, twoZoneDeployment } from "#test/harness/packets/topology";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { selectReleases } from "#test/harness/select-releases";

const CASES = selectReleases("25.03.0").flatMap((release) =>
  (["ovn-ic-tools", "upstream"] as const).map((controller) => [release, controller] as const),
);

test.each(CASES)(
  "on OVN %s with the %s controller, a family loses all packets while only one zone has moved, and a second run restores it",
  { timeout: 300_000 },
  async (release, controller) => {
    const oracle = await PacketOracle.start(release);
    onTestFinished(() => oracle.stop());
    await oracle.deploy({ ...twoZoneDeployment(), controller });
    const file = join(createTempDirectory(), "ts1.yaml");
    const apply = async (subnet: string, ...args: string[]) => {
      writeFileSync(
        file,
        `version: 1
transit_switches: {ts1: {other_config: {subnet: "${subnet}"}}}
zones:
  az1: {routers: {lr1: {transit_switches: {ts1: {}}}}}
  az2: {routers: {lr2: {transit_switches: {ts1: {}}}}}`,
      );
      const result = await runOvnIc(oracle.lab.sandbox, "apply", file, "--yes", ...args);
      await oracle.change([]);
      return result;
    };
    /** Returns the IP families and the zones whose requests arrive. */
    const listArrivals = async () => {
      const arrivals: string[] = [];
      for (const family of [4, 6] as const)
        for (const n of [1, 2]) {
          const to = hostAddress(family, 3 - n, 1, 10);
          const { request } = await oracle.send({ from: `vm${n}-1`, to, protocol: "udp", port: 53 });
          if (request !== null) arrivals.push(`IPv${family} az${n}`);
        }
      return arrivals;
    };
    const all = ["IPv4 az1", "IPv4 az2", "IPv6 az1", "IPv6 az2"];
    expect(await listArrivals()).toEqual(all);

    // The forced change of one zone leaves the state between the two zones' transactions.
    await apply("100.64.1.0/24,fd99:1::/64", "--zone=az1", "--force");
    expect(await listArrivals()).toEqual(["IPv6 az1", "IPv6 az2"]);
    expect(await apply("100.64.1.0/24,fd99:1::/64")).toMatchObject({ status: 0 });
    expect(await listArrivals()).toEqual(all);

    expect(await apply("100.64.2.0/24,fd99:2::/64")).toMatchObject({ status: 0 });
    expect(await listArrivals()).toEqual(all);
  },
);
