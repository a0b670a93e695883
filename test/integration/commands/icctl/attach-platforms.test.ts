// Tests `attach` on routers that already carry traffic. The routers use the Incus, Neutron and kube-ovn
// layouts.
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import {
  addRouter,
  createTestController,
  selectRows,
  settle,
  startTestSandbox,
} from "#test/harness/zones/zones";

/** Starts a zone with router lr1, gateway gw1 and an empty transit switch ts1. */
async function startZone(release: OvnRelease = "23.03.1") {
  const sandbox = await startTestSandbox({
    azs: ["az1"],
    ovnRoot: ensureOvnRoot(release),
  });
  const controller = createTestController(sandbox, "az1");
  controller.start();
  await Promise.all([addRouter(sandbox, "az1", 1), sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"])]);
  await settle(sandbox, controller);
  const nbctl = (...commands: string[]) =>
    sandbox.run("ovn-nbctl", ["--wait=sb", "--", ...joinCtlCommands(...commands)], "az1");
  return { sandbox, nbctl };
}

/**
 * An external port without a gateway chassis. The SNAT address is routed to the port but lies outside the
 * port's network.
 */
const UPLINK = [
  "lrp-add lr1 lr1-ext aa:aa:aa:aa:0e:01 198.51.100.2/24",
  "ls-add ext",
  "lsp-add ext ext-lr1",
  "set Logical_Switch_Port ext-lr1 type=router addresses=router options:router-port=lr1-ext",
  "lsp-add ext upstream",
  "lsp-set-addresses upstream unknown",
  "lsp-add ls1 vm1",
  "lr-route-add lr1 0.0.0.0/0 198.51.100.1",
  "lr-nat-add lr1 snat 203.0.113.5 10.0.1.0/24",
];

/** Traces a packet from vm1 to the external network. */
function traceToUplink(sandbox: Sandbox): Promise<string> {
  const flow =
    'inport=="vm1" && eth.src==aa:aa:aa:aa:01:02 && eth.dst==aa:aa:aa:aa:01:01 && ip4.src==10.0.1.2 && ip4.dst==192.0.2.9 && ip.ttl==64';
  return sandbox.run("ovn-trace", ["--summary", "ls1", flow], "az1");
}

/** Plans an attachment to ts1. Returns the exit status, and the errors and warnings as text. */
async function planAttach(sandbox: Sandbox, router: string, ...options: string[]) {
  const { status, stderr } = await runOvnIc(sandbox, "attach", router, "ts1", "--dry-run", ...options);
  return { status, problems: stderr.replace(/\s+/g, " ") };
}

const refusal = (text: string) => ({ status: 1, problems: expect.stringContaining(text) });

test.each(["23.03.1", "25.03.0", "sid"] as const)(
  "attach keeps SNAT to a routed address working on OVN %s",
  async (release) => {
    const { sandbox, nbctl } = await startZone(release);
    await nbctl(
      ...UPLINK,
      "lrp-set-gateway-chassis lr1-ext gw1",
      "lr-nat-add lr1 snat 198.51.100.2 10.0.9.0/24",
    );
    const [[datapath] = []] = (
      await selectRows(sandbox, "az1.sb", "Port_Binding", "datapath,logical_port")
    ).filter(([, name]) => name === "lr1-ext");
    const neighbor = `create MAC_Binding logical_port=lr1-ext ip=198.51.100.1 mac="aa:aa:aa:aa:0e:02" datapath=${datapath}`;
    await sandbox.run("ovn-sbctl", joinCtlCommands(neighbor), "az1");
    expect(await traceToUplink(sandbox)).toContain("(203.0.113.5)");

    await nbctl("lb-add web 198.51.100.80:80 10.0.1.2:80", "lr-lb-add lr1 web");
    expect(await planAttach(sandbox, "lr1")).toEqual(
      release === "23.03.1" ? refusal("serves load balancers on only one") : { status: 2, problems: "" },
    );
    await nbctl("lb-del web");

    expect(await runOvnIc(sandbox, "attach", "lr1", "ts1", "--yes")).toMatchObject({ status: 0 });
    await nbctl("sync");
    expect(await traceToUplink(sandbox)).toContain("(203.0.113.5)");
    const rules = await selectRows(sandbox, "az1.nb", "NAT", "external_ip,_uuid,gateway_port");
    expect(rules.map(([address, , port]) => [address, typeof port === "string"])).toEqual([
      ["198.51.100.2", false],
      ["203.0.113.5", true],
    ]);

    // If the rule has no gateway_port, ovn-northd ignores the rule and doctor reports the problem.
    await nbctl(`clear NAT ${rules[1]?.[1]} gateway_port`);
    expect(await traceToUplink(sandbox)).not.toContain("203.0.113.5");
    expect((await runOvnIc(sandbox, "doctor", "--check=IC0623")).stdout).toContain(
      "ignores snat 203.0.113.5",
    );
  },
);

test("attach refuses a pinned router, and NAT that would apply between zones", async () => {
  const { sandbox, nbctl } = await startZone();
  await nbctl(...UPLINK);
  expect(await planAttach(sandbox, "lr1")).toEqual(refusal("to traffic between zones on ts1"));
  await nbctl("set Logical_Router lr1 options:chassis=gw1");
  expect(await planAttach(sandbox, "lr1")).toEqual(refusal("gateway router (options:chassis)"));
});

test("attach refuses to move the routing of a VLAN network to an unmapped gateway or into a tunnel", async () => {
  const { sandbox, nbctl } = await startZone();
  const setMappings = (value: string) =>
    sandbox.run("ovn-sbctl", ["set", "Chassis", "gw1", `other_config:ovn-bridge-mappings="${value}"`], "az1");
  await nbctl(
    "lsp-add ls1 trunk",
    "set Logical_Switch_Port trunk type=localnet addresses=unknown options:network_name=tenants",
    "set Logical_Router_Port lr1-ls1 options:reside-on-redirect-chassis=true",
  );
  await setMappings("public:br-ex");
  expect(await planAttach(sandbox, "lr1")).toEqual(refusal("IC0660"));
  await setMappings("public:br-ex,tenants:br-vlan");
  expect(await planAttach(sandbox, "lr1")).toEqual({ status: 2, problems: "" });
  await nbctl("lrp-add lr1 lr1-ext aa:aa:aa:aa:0e:01 198.51.100.2/24", "lrp-set-gateway-chassis lr1-ext gw1");
  expect(await planAttach(sandbox, "lr1")).toEqual(refusal("IC0660"));
  expect(await planAttach(sandbox, "lr1", "--allow=IC0660")).toMatchObject({ status: 2 });
});

test("attach avoids the addresses that Incus has allocated or will allocate next", async () => {
  const { sandbox } = await startZone();
  const ids = [
    "incus-managed=true",
    "incus-subnet-ipv4=169.254.7.16/28",
    'incus-subnet-ipv6="fd42:7::/64"',
    'incus-allocation-az3="169.254.7.17,fd42:7::1"',
  ];
  await sandbox.run("ovn-ic-nbctl", [
    "set",
    "Transit_Switch",
    "ts1",
    ...ids.map((id) => `external_ids:${id}`),
  ]);
  expect(parseJsonOutput((await runOvnIc(sandbox, "ipam", "list", "ts1", "--json")).stdout)).toMatchObject({
    networks: ["169.254.7.16/28", "fd42:7::/64"],
    allocations: ["169.254.7.17", "fd42:7::1"].map((address) => ({
      address,
      owner: "ts1-az3",
      managedBy: "incus",
    })),
  });
  expect((await runOvnIc(sandbox, "ipam", "free", "ts1", "169.254.7.17")).stderr).toContain(
    "belongs to Incus",
  );
  expect(await planAttach(sandbox, "lr1", "--address=169.254.7.17/28")).toEqual(
    refusal("is already allocated to ts1-az3 (IC0308"),
  );
  expect(await runOvnIc(sandbox, "attach", "lr1", "ts1", "--yes")).toMatchObject({ status: 0 });
  expect(await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "name,networks")).toContainEqual([
    "lrp-lr1-ts1",
    ["169.254.7.30/28", "fd42:7::ffff:ffff:ffff:fffe/64"],
  ]);
});

test("attach accepts a unique Neutron name, avoids the prefix lrp- and warns about db-sync", async () => {
  const { sandbox, nbctl } = await startZone();
  const name = 'external_ids:"neutron:router_name"=web';
  await nbctl(`set Logical_Router lr1 name=neutron-1 ${name}`);
  const { status, stdout, stderr } = await runOvnIc(sandbox, "attach", "web", "ts1", "--dry-run");
  expect(status).toBe(2);
  expect(stdout).toContain("ic-neutron-1-ts1");
  expect(stdout).toContain(" of neutron-1 (web) on ts1: ");
  expect(stderr).toMatch(/^warning: az1: router neutron-1 \(web\) is managed by Neutron/);
  await nbctl(`create Logical_Router name=neutron-2 ${name}`);
  expect(await planAttach(sandbox, "web")).toEqual(refusal("use one of neutron-1, neutron-2"));
});

test("attach keeps a port's peer, and an unattached port's addresses and HA chassis group", async () => {
  const { sandbox, nbctl } = await startZone();
  await nbctl(
    "lrp-add lr1 peered aa:aa:aa:aa:0f:01 172.16.0.1/30 peer=other",
    "lrp-add lr1 spare aa:aa:aa:aa:0f:02 169.254.100.7/24",
    "--id=@chassis create HA_Chassis chassis_name=gw1",
    "--id=@group create HA_Chassis_Group name=group1 ha_chassis=@chassis",
    "set Logical_Router_Port spare ha_chassis_group=@group",
  );
  expect(await planAttach(sandbox, "lr1", "--router-port=peered")).toEqual(
    refusal("connected to its peer other"),
  );
  expect(await planAttach(sandbox, "lr1", "--router-port=spare", "--gateway=gw1")).toEqual(
    refusal("setting gateways would remove HA chassis group group1"),
  );
  const readPort = () => nbctl("list Logical_Router_Port spare");
  const before = await readPort();
  expect(await runOvnIc(sandbox, "attach", "lr1", "ts1", "--router-port=spare", "--yes")).toMatchObject({
    status: 0,
  });
  expect(await readPort()).toBe(before);
});

test("attach applies its first plan in a zone with six gateways", async () => {
  const { sandbox } = await startZone();
  const gateways = [2, 3, 4, 5, 6].flatMap((n) => [
    `chassis-add gw${n} geneve 10.255.0.${n}`,
    `set Chassis gw${n} other_config:is-interconn=true`,
  ]);
  await sandbox.run("ovn-sbctl", joinCtlCommands(...gateways), "az1");
  const { status, stderr } = await runOvnIc(sandbox, "attach", "lr1", "ts1", "--yes");
  expect(status).toBe(0);
  expect(stderr).not.toContain("replanning");
  expect(await selectRows(sandbox, "az1.nb", "Gateway_Chassis", "chassis_name")).toHaveLength(6);
});
