/** Writes the SB rows that ovn-northd would create. */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { Schemas, ZoneView } from "#core/model/index";
import { getDatapathNbUuid } from "#core/model/index";
import type { SimulatedZone } from "./simulated-zone.ts";

interface BindingColumns {
  readonly type: string;
  readonly options?: Readonly<Record<string, string>>;
  readonly mac?: readonly string[];
  readonly chassis?: Uuid<"Chassis"> | null;
}

/** Writes SB port bindings in one transaction, and creates the datapaths that they need. */
export class BindingWriter {
  readonly #view: ZoneView;
  readonly #transaction: Transaction<Schemas["sb"]>;
  /** The datapaths, keyed by the NB UUID of their switch or router. */
  readonly #datapaths: Map<string, Uuid<"Datapath_Binding">>;
  readonly #datapathKeys: SequentialKeyAllocator;
  readonly #portKeys = new Map<Uuid, SequentialKeyAllocator>();
  readonly #inserted = new Map<string, Uuid<"Port_Binding">>();

  constructor({ view, databases }: SimulatedZone) {
    this.#view = view;
    this.#transaction = databases.sb.transaction();
    this.#datapaths = new Map(
      [...view.sb.Datapath_Binding].map((row) => [getDatapathNbUuid(row) ?? "", row._uuid]),
    );
    this.#datapathKeys = new SequentialKeyAllocator(view.sb.Datapath_Binding);
  }

  /** Creates or updates a binding. `parent` is the NB UUID of the port's switch or router. */
  write(name: string, parent: Uuid, kind: DatapathKind, columns: BindingColumns): Uuid<"Port_Binding"> {
    const existing = this.#view.sbIndexes.portByName.get(name)?._uuid ?? this.#inserted.get(name);
    if (existing !== undefined) {
      this.#transaction.update("Port_Binding", existing, columns);
      return existing;
    }
    const datapath = this.#ensureDatapath(parent, kind);
    const keys =
      this.#portKeys.get(datapath) ??
      new SequentialKeyAllocator(this.#view.sbIndexes.portByDatapath.find(datapath));
    this.#portKeys.set(datapath, keys);
    const row = { ...columns, logical_port: name, datapath, tunnel_key: keys.take() };
    const uuid = this.#transaction.insert("Port_Binding", row);
    this.#inserted.set(name, uuid);
    return uuid;
  }

  remove(...names: readonly string[]): void {
    for (const name of names)
      for (const { _uuid } of this.#view.sbIndexes.portByName.find(name))
        this.#transaction.delete("Port_Binding", _uuid);
  }

  /** Returns whether any row changed. */
  async commit(): Promise<boolean> {
    return (await this.#transaction.commit()).status === "committed";
  }

  #ensureDatapath(parent: Uuid, kind: DatapathKind): Uuid<"Datapath_Binding"> {
    const datapath =
      this.#datapaths.get(parent) ??
      this.#transaction.insert("Datapath_Binding", {
        tunnel_key: this.#datapathKeys.take(),
        ...(this.#view.has("sb", "Datapath_Binding", "nb_uuid")
          ? { nb_uuid: parent }
          : { external_ids: { [kind]: parent } }),
      });
    this.#datapaths.set(parent, datapath);
    return datapath;
  }
}

type DatapathKind = "logical-switch" | "logical-router";

/** Allocates the lowest tunnel keys that the given rows do not use. */
export class SequentialKeyAllocator {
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
