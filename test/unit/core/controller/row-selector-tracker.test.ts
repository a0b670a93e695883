import { expect, it } from "vitest";
import { RowSelectorTracker } from "#core/controller/row-selector-tracker";

const ports = (...names: string[]) => names.map((port) => ({ column: "name", value: port, port }));

it("a port's rows are there with the first request that had it, whatever was asked for since", () => {
  const rows = new RowSelectorTracker();
  rows.update(ports("a"));
  rows.update(ports("a", "b"));
  rows.acknowledge(1);
  expect(rows).toMatchObject({ pendingPorts: ["b"], isIncomplete: false });
});

it("but not if a request in between has left it out", () => {
  const rows = new RowSelectorTracker();
  for (const name of ["a", "b", "a"]) rows.update(ports(name));
  rows.acknowledge(2);
  expect(rows.pendingPorts).toEqual(["a"]);
});

it("to need less, and then the same again, takes no request", () => {
  const rows = new RowSelectorTracker();
  rows.update(ports("a", "b"));
  rows.acknowledge(1);
  expect([rows.update(ports("a")), rows.update(ports("a", "b")), rows.pendingPorts]).toEqual([
    null,
    null,
    [],
  ]);
});

it("a row that is no single port's holds up all", () => {
  const rows = new RowSelectorTracker();
  rows.update([{ column: "type", value: "remote", port: null }]);
  expect(rows.isIncomplete).toBe(true);
  rows.acknowledge(1);
  expect(rows.isIncomplete).toBe(false);
});
