/**
 * Simulates the only northd action that reconcilers wait for: creating the SB Port_Binding of a remote port.
 * Planned changes that depend on such a binding list its creation as a precondition. The simulated tunnel
 * keys are arbitrary.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowOf, ZoneView } from "../model/index.ts";
import type { SimulatedZone } from "./simulated-zone.ts";

/** Creates the missing SB bindings of remote ports. Returns whether it created any. */
export async function bindRemotePorts(zone: SimulatedZone): Promise<boolean> {
  const { view } = zone;
  const unbound = view.nbIndexes.switchPortByType
    .find("remote")
    .filter(
      ({ _uuid: uuid, name }) =>
        view.nbIndexes.switchByPort.has(uuid) && !view.sbIndexes.portByName.has(name),
    );
  if (unbound.length === 0) return false;
  const transaction = zone.databases.sb.transaction();
  const datapaths = indexDatapathsBySwitch(view);
  const keys = new SequentialKeyAllocator(view.sb.Datapath_Binding);
  const portKeys = new Map<Uuid, SequentialKeyAllocator>();
  for (const port of unbound) {
    const switchUuid = view.nbIndexes.switchByPort.get(port._uuid)?._uuid ?? "";
    const datapath =
      datapaths.get(switchUuid) ??
      transaction.insert("Datapath_Binding", {
        tunnel_key: keys.take(),
        ...(view.has("sb", "Datapath_Binding", "nb_uuid")
          ? { nb_uuid: switchUuid }
          : { external_ids: { "logical-switch": switchUuid } }),
      });
    datapaths.set(switchUuid, datapath);
    const taken =
      portKeys.get(datapath) ?? new SequentialKeyAllocator(view.sbIndexes.portByDatapath.find(datapath));
    portKeys.set(datapath, taken);
    const uuid = transaction.insert("Port_Binding", {
      logical_port: port.name,
      type: "remote",
      datapath,
      tunnel_key: taken.take(),
    });
    zone.preconditions.set(uuid, "northd has bound the port");
  }
  return (await transaction.commit()).status === "committed";
}

function indexDatapathsBySwitch(view: ZoneView): Map<string, Uuid<"Datapath_Binding">> {
  const getSwitchUuid = (row: RowOf<"sb", "Datapath_Binding">) =>
    row.nb_uuid ?? row.external_ids.get("logical-switch");
  return new Map([...view.sb.Datapath_Binding].map((row) => [getSwitchUuid(row) ?? "", row._uuid]));
}

class SequentialKeyAllocator {
  readonly #taken: ReadonlySet<number>;
  #next = 1;

  constructor(rows: Iterable<{ readonly tunnel_key: number | bigint }>) {
    this.#taken = new Set([...rows].map((row) => Number(row.tunnel_key)));
  }

  take(): number {
    while (this.#taken.has(this.#next)) this.#next++;
    return this.#next++;
  }
}
