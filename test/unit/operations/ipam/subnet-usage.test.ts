import { expect, test } from "vitest";
import { formatSubnetUsage } from "#commands/icctl/subcommands/ipam/list-format";
import { formatReservationKey } from "#core/model/index";
import { listSubnetUsage } from "#operations/ipam/subnet-usage";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";

/** Returns the usage of ts1, whose ports have the addresses 169.254.100.1 and 169.254.100.2. */
function listUsage(subnet: string | null, ...reserved: string[]) {
  const external_ids = Object.fromEntries(reserved.map((address) => [formatReservationKey(address), "vpc"]));
  const other_config = subnet === null ? {} : { subnet };
  const { rows } = buildDeployment((fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { other_config, external_ids }),
  );
  return listSubnetUsage(rows);
}

test.each<[string | null, string[], object, number]>([
  [null, [], { network: "169.254.100.0/24", declared: false, used: 2, free: 252n }, 0],
  [
    "169.254.100.0/24",
    ["169.254.100.1/24", "169.254.100.7/24"],
    { declared: true, used: 3, reserved: 1, free: 251n },
    0,
  ],
  ["169.254.100.0/30", ["169.254.100.0/30", "169.254.100.3/30"], { used: 4, free: 0n }, 0],
  ["169.254.100.0/31", [], { used: 1, free: 1n }, 1],
  ["169.254.100.1/32", [], { used: 1, free: 0n }, 1],
  ["fd00::/64", ["fd00:0::1/64", "fd00::1/64"], { used: 1, reserved: 1, free: 2n ** 64n - 2n }, 2],
])("counts the subnet %s with the reservations %j", (subnet, reserved, expected, outside) => {
  expect(listUsage(subnet, ...reserved)).toMatchObject([
    { transitSwitch: "ts1", subnets: [expected], outside },
  ]);
});

test("the table has a row for each subnet, for the other addresses, and for a switch without a subnet", () => {
  const empty = { transitSwitch: "ts2", subnets: [], outside: 0 };
  const rows = formatSubnetUsage([...listUsage("10.0.0.0/24,fd00::/64"), empty])
    .trimEnd()
    .split("\n");
  expect(rows.slice(3).map((row) => row.split(/ +/).slice(0, 5).join(" "))).toEqual([
    "ts1 10.0.0.0/24 0 0 254",
    "ts1 fd00::/64 0 0 ~2^64",
    "ts1 - 2 - -",
    "ts2 - 0 0 -",
  ]);
});
