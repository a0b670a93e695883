import { expect, test } from "vitest";
import { listUnsupportedSettings } from "#core/schema/forwarding-settings";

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
