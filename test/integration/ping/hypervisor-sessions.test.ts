/** The sessions of gw1 in a zone with a second active gateway, gw2, and a hypervisor. ovn-northd writes `ref_chassis`. */
import { it, onTestFinished } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { Hypervisors } from "#ping/hypervisor-sessions";
import { replicateTransitPorts } from "#ping/targets";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { expectEventually, WAIT_TIMEOUT_MS } from "#test/harness/wait";

const TUNNELS = [
  { chassis: "gw2", bfd: "up" },
  { chassis: "hv", bfd: "down" },
] as const;

it("counts another active gateway only while it hosts a VM, and follows only one of its VM ports", async () => {
  const sandbox = await startSandbox({ azs: ["az1"] });
  onTestFinished(() => sandbox.stop());
  const sbctl = (...commands: string[]) => sandbox.run("ovn-sbctl", joinCtlCommands(...commands), "az1");
  const nbctl = (...commands: string[]) =>
    sandbox.run("ovn-nbctl", ["--wait=sb", "--", ...joinCtlCommands(...commands)], "az1");
  await sbctl(...["gw1", "gw2", "hv"].map((name, i) => `chassis-add ${name} geneve 192.0.2.${i + 1}`));
  await nbctl(
    "ls-add ls",
    ...[1, 2].flatMap((n) => [
      `lr-add lr${n}`,
      `lrp-add lr${n} lrp${n} aa:aa:aa:aa:00:0${n} 10.0.0.${n}/24`,
      `lsp-add ls lsp${n}`,
      `set Logical_Switch_Port lsp${n} type=router options:router-port=lrp${n}`,
      `lrp-set-gateway-chassis lrp${n} gw${n} 2`,
      `lrp-set-gateway-chassis lrp${n} gw${3 - n} 1`,
    ]),
    ...[1, 2, 3].map((n) => `lsp-add ls vm${n}`),
  );
  await sbctl("lsp-bind cr-lrp1 gw1", "lsp-bind cr-lrp2 gw2", "lsp-bind vm1 hv");

  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS });
  onTestFinished(() => pool.close());
  const client = pool.open("sb", { remotes: sandbox.azs.get("az1")?.sb ?? "", tls: {} });
  const sb = replicateTransitPorts(client);
  const hypervisors = new Hypervisors(client, sb);
  const expectState = (sessions: number, up: number, replicatedVms: number) =>
    expectEventually(
      async () => ({
        ...hypervisors.countSessions(TUNNELS),
        replicatedVms: [...hypervisors.gatewayPorts.table("Port_Binding")].filter(({ type }) => type === "")
          .length,
      }),
      { sessions, up, replicatedVms },
    );
  await expectState(1, 0, 0);

  await sbctl("lsp-bind vm2 gw2", "lsp-bind vm3 gw2");
  await expectState(2, 1, 1);
  const followed = [...hypervisors.gatewayPorts.table("Port_Binding")].find(({ type }) => type === "");
  await sbctl(`clear Port_Binding ${followed?._uuid} chassis`);
  await hypervisors.gatewayPorts.when((ports) => !ports.table("Port_Binding").get(followed?._uuid ?? ""));
  await expectState(2, 1, 1);

  await sbctl("lsp-unbind vm2", "lsp-unbind vm3");
  await expectState(1, 0, 0);
  await sbctl("lsp-unbind cr-lrp1", "lsp-unbind cr-lrp2");
  await expectEventually(async () => [...hypervisors.gatewayPorts.table("Port_Binding")], []);
});
