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

test.each([
  ["true", []],
  ["false", ["other_config:broadcast-arps-to-all-routers=false"]],
])(
  "broadcast-arps-to-all-routers=%s, which is enabled by default, has the unsupported settings %j",
  (value, texts) => {
    const row = { other_config: new Map([["broadcast-arps-to-all-routers", value]]) };
    expect(listUnsupportedSettings("Logical_Switch", row).map(({ text }) => text)).toEqual(texts);
  },
);
