/** Tests conflicts with another writer that keeps reverting the controller's changes. */
import type { Replica } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { describe, expect, it, onTestFinished } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import type { PortBinding } from "#core/schema/ic-sb";
import { icSb } from "#core/schema/ic-sb";
import { joinCtlCommands } from "#test/harness/command-line";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTwoZones, writeDatabase } from "#test/harness/zones/zones";

const PORT = "ts1-az1";

type PortMutation = (transaction: ReturnType<Replica<typeof icSb>["transaction"]>, port: PortBinding) => void;

/** Corrupts a port in a different way each time the controller restores it. */
async function keepOverwritingPort(remotes: string, mutations: readonly PortMutation[]): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: icSb });
  onTestFinished(() => client.close());
  const replica = await client.replica({ Port_Binding: {} }).synced();
  const find = () => [...replica.table("Port_Binding")].find((row) => row.logical_port === PORT);
  const first = find();
  let turn = 0;
  const next = () => {
    const port = find();
    if (port === undefined || port.address !== first?.address || port.gateway !== first.gateway) return;
    const transaction = replica.transaction();
    mutations[turn++ % mutations.length]?.(transaction, port);
    void transaction.commit();
  };
  replica.subscribe(next);
  next();
}

const changeAddress: PortMutation = (transaction, port) =>
  transaction.update("Port_Binding", port._uuid, { address: "unknown" });
const changeGateway: PortMutation = (transaction, port) =>
  transaction.update("Port_Binding", port._uuid, { gateway: "nobody" });
const deleteBinding: PortMutation = (transaction, port) => transaction.delete("Port_Binding", port._uuid);

describe("a controller whose port another writer keeps changing", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it.each([
    ["in one column", [changeAddress], 3000],
    ["in two alternating columns", [changeAddress, changeGateway], 500],
    ["in its columns and by deletion", [changeAddress, changeGateway, deleteBinding], 500],
  ] as const)("%s backs off but still writes new changes", async (_name, mutations, longest) => {
    const times: number[] = [];
    const { sandbox, az1, sbctl } = await startTwoZones({
      onOutcome: ({ database }) => {
        if (database === "icSb") times.push(performance.now());
      },
    });
    times.length = 0;
    await keepOverwritingPort(sandbox.icSb, mutations);
    const pauses = () => times.filter((time, i) => time - (times[i - 1] ?? time) >= longest).length;
    await az1.waitUntil(() => pauses() >= 2, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect(times.length).toBeLessThan(150);

    await sbctl("az1", "chassis-add", "gw9", "geneve", "10.255.0.9");
    await sbctl("az1", "set", "Chassis", "gw9", "other_config:is-interconn=true");
    await az1.waitUntil(
      () => az1.view.icSbIndexes.gatewayByName.has("gw9"),
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
  });
});

describe("a setting that an operator toggles", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("is applied immediately each time without a conflict warning", async () => {
    const output: string[] = [];
    const options = { onProblem: ({ text }: { text: string }) => output.push(text) };
    const { sandbox, az2, sbctl } = await startTwoZones(options, { schemas: writeNewestSchemas() }, options);
    const signal = AbortSignal.timeout(2 * WAIT_TIMEOUT_MS);
    for (let turn = 0; turn < 12; turn++) {
      const ip = `10.255.0.${turn % 2 === 1 ? 1 : 11}`;
      const encap = `--id=@e create Encap type=geneve ip=${ip} chassis_name=gw1`;
      await sbctl("az1", ...joinCtlCommands(encap, "set Chassis gw1 encaps=@e"));
      await az2.waitUntil(() => [...az2.view.sb.Encap].some((row) => row.ip === ip), signal);
    }

    const onPort = (chassis: string) =>
      writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
        const [ts1] = [...replica.table("Transit_Switch")];
        const [port] = [...replica.table("Transit_Switch_Port")];
        if (port !== undefined) transaction.update("Transit_Switch_Port", port._uuid, { chassis });
        else if (ts1 !== undefined)
          transaction.update("Transit_Switch", ts1._uuid, {
            ports: [transaction.insert("Transit_Switch_Port", { name: "p1", chassis })],
          });
      });
    // Move the port back and forth between the gateways of the two zones.
    for (let turn = 0; turn < 12; turn++) {
      const gateway = `gw${2 - (turn % 2)}`;
      await onPort(gateway);
      await az2.waitUntil(() => az2.view.icSbIndexes.portByName.get("p1")?.gateway === gateway, signal);
    }
    expect(output).toEqual([]);
  });
});
