import { expect, test } from "vitest";
import { withdrawPort } from "./cases/ports.ts";
import { listRawFindings } from "./check-tables.ts";

test("IC0427 suggests deleting or enabling a withdrawn port that has no router", () => {
  const findings = listRawFindings("IC0427", (fixture) =>
    withdrawPort(fixture).set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
      options: { "router-port": "deleted" },
    }),
  );
  expect(findings.flatMap(({ fix }) => fix.map(({ argv }) => argv.join(" ")))).toEqual([
    "ovn-nbctl lsp-del ts1-az1",
    "ovn-nbctl remove Logical_Switch_Port ts1-az1 external_ids interconn-withdrawn -- lsp-set-enabled ts1-az1 enabled",
  ]);
});
