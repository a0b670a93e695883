import { expect, it } from "vitest";
import { SingleRows } from "../../../../../src/core/sync/run/single-rows.ts";

const ports = (...names: string[]) => names.map((port) => ({ column: "name", value: port, port }));

it("a port's rows are there with the first request that had it, whatever was asked for since", () => {
  const rows = new SingleRows();
  rows.want(ports("a"));
  rows.want(ports("a", "b"));
  rows.acknowledge(1);
  expect(rows).toMatchObject({ awaited: ["b"], isIncomplete: false });
});

it("but not if a request in between has left it out", () => {
  const rows = new SingleRows();
  for (const name of ["a", "b", "a"]) rows.want(ports(name));
  rows.acknowledge(2);
  expect(rows.awaited).toEqual(["a"]);
});

it("to need less, and then the same again, takes no request", () => {
  const rows = new SingleRows();
  rows.want(ports("a", "b"));
  rows.acknowledge(1);
  expect([rows.want(ports("a")), rows.want(ports("a", "b")), rows.awaited]).toEqual([null, null, []]);
});

it("a row that is no single port's holds up all", () => {
  const rows = new SingleRows();
  rows.want([{ column: "type", value: "remote", port: null }]);
  expect(rows.isIncomplete).toBe(true);
  rows.acknowledge(1);
  expect(rows.isIncomplete).toBe(false);
});
