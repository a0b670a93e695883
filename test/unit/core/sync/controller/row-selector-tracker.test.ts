import { expect, it } from "vitest";
import { RowSelectorTracker } from "#core/sync/controller/row-selector-tracker";

const ports = (...names: string[]) => names.map((port) => ({ column: "name", value: port, port }));

it("completes a port when its first request is acknowledged, despite later requests", () => {
  const rows = new RowSelectorTracker();
  rows.update(ports("a"));
  rows.update(ports("a", "b"));
  rows.acknowledge(1);
  expect(rows).toMatchObject({ pendingPorts: ["b"], isIncomplete: false });
});

it("keeps a port pending if an intermediate request omitted it", () => {
  const rows = new RowSelectorTracker();
  for (const name of ["a", "b", "a"]) rows.update(ports(name));
  rows.acknowledge(2);
  expect(rows.pendingPorts).toEqual(["a"]);
});

it("sends no request when a clause is dropped and then required again", () => {
  const rows = new RowSelectorTracker();
  rows.update(ports("a", "b"));
  rows.acknowledge(1);
  expect([rows.update(ports("a")), rows.update(ports("a", "b")), rows.pendingPorts]).toEqual([
    null,
    null,
    [],
  ]);
});

it("marks the table incomplete for a pending row without a port", () => {
  const rows = new RowSelectorTracker();
  rows.update([{ column: "type", value: "remote", port: null }]);
  expect(rows.isIncomplete).toBe(true);
  rows.acknowledge(1);
  expect(rows.isIncomplete).toBe(false);
});
