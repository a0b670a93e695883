import { describe, expect, it } from "vitest";
import { simulateNbctlCommand } from "#commands/doctor/simulate-command";
import { FleetState } from "#core/state/fleet-state";
import { FleetFixture } from "#test/unit/core/doctor/fleet-fixture";

const listSwitchNames = (fleet: FleetState, zone: string) =>
  [...(fleet.zones.get(zone)?.view?.nb.Logical_Switch ?? [])].map(({ name }) => name);

describe("simulating a command", () => {
  it("includes the controllers' reactions and does not modify the input state", async () => {
    const fleet = new FleetState(new FleetFixture().dumps);
    const then = await simulateNbctlCommand(fleet, "ts-add ts8 -- ts-add ts9");
    expect(["az1", "az2"].map((zone) => listSwitchNames(then, zone))).toEqual([
      ["ts1", "ts8", "ts9"],
      ["ts1", "ts8", "ts9"],
    ]);
    expect([...then.ic.icSb.Datapath_Binding].map(({ transit_switch: name }) => name)).toEqual([
      "ts1",
      "ts8",
      "ts9",
    ]);
    expect([listSwitchNames(fleet, "az1"), fleet.ic.icNb.Transit_Switch.size]).toEqual([["ts1"], 1]);
    const less = await simulateNbctlCommand(then, "ts-del ts1");
    expect(listSwitchNames(less, "az1")).toEqual(["ts8", "ts9"]);
    expect(less.zones.get("az2")?.view?.nb.Logical_Router_Static_Route.size).toBe(0);
  });

  it("reports no changes in a zone that was already out of sync", async () => {
    const rooms = new FleetFixture().set("az2.nb", "NB_Global", "az2", {
      options: { "ic-route-learn": "false" },
    });
    const then = await simulateNbctlCommand(new FleetState(rooms.dumps), "ts-add ts9");
    expect([listSwitchNames(then, "az1"), listSwitchNames(then, "az2")]).toEqual([["ts1", "ts9"], ["ts1"]]);
  });

  it("rejects an invalid command with the program's error", async () => {
    const fleet = new FleetState(new FleetFixture().dumps);
    await expect(simulateNbctlCommand(fleet, "ts-add ts1")).rejects.toThrow(
      "ts1: a transit switch with this name already exists",
    );
    await expect(simulateNbctlCommand(fleet, "ts-ad ts1")).rejects.toThrow("unknown command 'ts-ad'");
  });
});
