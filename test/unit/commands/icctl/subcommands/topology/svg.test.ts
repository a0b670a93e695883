import { expect, it } from "vitest";
import { renderSvg } from "#commands/icctl/subcommands/topology/svg";

it("draws a large graph with one node per zone, and with its switches in order", async () => {
  const names = Array.from({ length: 160 }, (_, i) => `ts${i}`);
  const zones = ["east", "west"].map((label, z) => ({
    id: `z${z}`,
    label,
    routers: names.map((name, i) => ({ id: `r${z * names.length + i}`, label: `router${name}` })),
  }));
  const svg = await renderSvg({
    zones,
    transits: names.map((label, i) => ({ id: `t${i}`, label, kind: "switch", color: "#1f5fa8" })),
    edges: zones.flatMap(({ routers }) =>
      routers.map(({ id }, i) => ({ from: id, to: `t${i}`, lines: [], bound: id !== "r7" })),
    ),
  });

  const labels = [...svg.matchAll(/<text [^>]*? y="([^"]*)"[^>]*>([^<]*)</g)];
  expect(labels.map(([, , text]) => text).sort()).toEqual(["east", "west", ...names].sort());
  const rows = names.map((name) => Number(labels.find(([, , text]) => text === name)?.[1]));
  const nodeHeight = 0.4 * 72;
  expect(rows.filter((y, i) => y - (rows[i - 1] ?? Number.NEGATIVE_INFINITY) < nodeHeight)).toEqual([]);
  expect(svg.match(/class="edge"/g)).toHaveLength(zones.length * names.length);
  expect(svg.match(/stroke-dasharray/g)).toHaveLength(1);
});
