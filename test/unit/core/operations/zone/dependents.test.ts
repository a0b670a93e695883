import { expect, test } from "vitest";
import { listBackendRenameCommands } from "#core/operations/zone/dependents";
import { toFleetState } from "#test/harness/memory/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";

test("lists load balancers that reference a renamed zone, each with a command to update it", () => {
  const monitor = { ip: "10.0.2.5", port: 80, logical_port: "vm2", src_ip: "10.0.2.9", remote: true };
  const fleet = new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1" }],
      Load_Balancer: [
        { name: "other", vips: { "10.9.0.1:80": "10.0.2.6:80" } },
        {
          _uuid: "00000000-0000-4000-8000-000000000001",
          name: "web",
          vips: { "10.9.0.2:80": "10.0.1.5:80,10.0.2.5:80" },
        },
      ],
    },
    sb: {
      Service_Monitor: [
        { ...monitor, options: { "az-name": "az2" } },
        { ...monitor, logical_port: "vm3", ip: "10.0.3.5", options: { "az-name": "az3" } },
      ],
    },
    icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
  });
  const set = ["ovn-nbctl", "set", "Load_Balancer", "00000000-0000-4000-8000-000000000001"];
  expect(listBackendRenameCommands(toFleetState(fleet), "az2", "rome")).toEqual([
    ["az1", [...set, 'ip_port_mappings:10.0.2.5="vm2:10.0.2.9:rome"']],
  ]);
  expect(listBackendRenameCommands(toFleetState(fleet), "az4", "rome")).toEqual([]);
});
