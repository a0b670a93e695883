/** Checks the published deployments that need the schemas, the ovn-northd or the controller of OVN 26.09. */
import { vi } from "vitest";
import { PORTS_IN_EVERY_ZONE } from "./setups/ports-in-every-zone.ts";
import { REMOTE_FIREWALL } from "./setups/remote-firewall.ts";
import { TAGGED_TENANTS } from "./setups/tagged-tenants.ts";
import { testPublicSetups } from "./suite.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("#test/oracle/operations/change/captured-output")).captureOutput,
}));

testPublicSetups("experimental", [
  REMOTE_FIREWALL,
  PORTS_IN_EVERY_ZONE,
  { ...TAGGED_TENANTS, controller: "upstream" },
]);
