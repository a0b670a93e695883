import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listUnsupportedSettings, OPTION_CLASSES, splitNames } from "#core/schema/forwarding-settings";

test.each([
  ["Logical_Router", "mcast_relay", "true", false],
  ["Logical_Router", "lb_force_snat_ip", "router_ip", true],
  ["Logical_Router", "future-option", "false", true],
  ["Logical_Router_Port", "reside-on-redirect-chassis", "false", false],
  ["NAT", "add_route", "true", true],
  ["NB_Global", "future-option", "true", false],
  ["NB_Global", "use_common_zone", "true", true],
])("%s options:%s=%s is unsupported: %s", (table, key, value, isUnsupported) => {
  const found = listUnsupportedSettings(table, { options: new Map([[key, value]]) });
  expect(found.map(({ text }) => text)).toEqual(isUnsupported ? [`options:${key}=${value}`] : []);
});

test("the manual of trace names every unsupported option", () => {
  const manual = new URL("../../../../src/commands/icctl/trace/manual.mdoc", import.meta.url);
  const words = new Set(readFileSync(manual, "utf8").split(/[\s=]/));
  const options = Object.values(OPTION_CLASSES).flatMap(({ unsupported }) => splitNames(unsupported));
  expect(options.filter((name) => !words.has(name))).toEqual([]);
});
