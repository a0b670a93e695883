import { expect, test } from "vitest";
import type { ViewLocation } from "#web/model/view-location";
import { formatLocationHash, parseLocationHash } from "#web/model/view-location";

const NETWORK = { view: "network", prefix: "10.0.1.0/24", tenant: "ts1", zone: "az1", owner: "lr1" } as const;

test.each<ViewLocation>([
  { view: "overview" },
  { view: "paths" },
  { view: "zone", zone: "az1" },
  { view: "switch", name: "ts 1" },
  { view: "transit-router", name: "tr1" },
  { view: "router", zone: "az1", router: "lr/1" },
  { view: "route", prefix: "10.0.1.0/24" },
  { view: "route", prefix: "10.0.1.0/24", tenant: "ts1" },
  NETWORK,
  { ...NETWORK, host: "10.0.1.9" },
  { view: "findings", code: null },
  { view: "findings", code: "IC0412" },
])("the fragment of %j leads to the same location", (location) => {
  expect(parseLocationHash(formatLocationHash(location))).toStrictEqual(location);
});
