/** Checks the published deployments that need the schemas, the ovn-northd or the controller of OVN 26.09. */
import { PORTS_IN_EVERY_ZONE } from "./setups/ports-in-every-zone.ts";
import { REMOTE_FIREWALL } from "./setups/remote-firewall.ts";
import { TAGGED_TENANTS } from "./setups/tagged-tenants.ts";
import { testPublicSetups } from "./suite.ts";

testPublicSetups("experimental", [
  REMOTE_FIREWALL,
  PORTS_IN_EVERY_ZONE,
  { ...TAGGED_TENANTS, controller: "upstream" },
]);
