/** A routing protocol can return a zone's own aggregate to it as an SB Learned_Route. */
import { expect, it } from "vitest";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { listAdvertisedRoutes, startTwoZones } from "#test/harness/zones/zones";

it("a dynamic route equal to an aggregate changes neither the aggregate nor its discard route", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const { sandbox, settled, nbctl, sbctl } = await startTwoZones({}, { ovnRoot: ensureOvnRoot("sid") });
  const options = ["options:ic-route-aggregate=10.0.0.0/23", "options:dynamic-routing=true"];
  await nbctl("az1", "set", "Logical_Router", "lr1", ...options);
  await settled();
  const findUuid = async (table: string, condition: string) =>
    (await sbctl("az1", "--bare", "--columns=_uuid", "find", table, condition)).trim();
  const datapath = `datapath=${await findUuid("Datapath_Binding", "external_ids:name=lr1")}`;
  const port = `logical_port=${await findUuid("Port_Binding", "logical_port=lr1-ls1")}`;
  const readIcSb = followTransactionLog(sandbox.icSb);
  for (const prefix of ["10.0.0.0/23", "10.7.0.0/16"])
    await sbctl("az1", "create", "Learned_Route", datapath, port, `ip_prefix=${prefix}`, "nexthop=10.0.1.77");
  await nbctl("az1", "--wait=sb", "sync");
  await settled();

  expect(await listAdvertisedRoutes(sandbox, "az1")).toEqual([
    "10.0.0.0/23 169.254.100.1 static",
    `10.7.0.0/16 169.254.100.1 ${isAtLeast("sid", "26.09") ? "connected-dynamic" : "connected"}`,
  ]);
  expect(readIcSb().filter((tables) => "Route" in tables)).toHaveLength(1);
  const trace = (address: string) => {
    const flow = `inport=="lr1-ts1" && eth.dst==aa:aa:aa:aa:aa:01 && ip.ttl==64 && ip4.src==10.0.2.9 && ip4.dst==${address}`;
    return sandbox.run("ovn-trace", ["lr1", flow], "az1");
  };
  expect(await trace("10.7.0.9")).toContain('outport = "lr1-ls1"');
  expect(await trace("10.0.0.9")).toMatch(/lr_in_ip_routing .*10\.0\.0\.0\/23.*\n\s+drop;/);
});
