/** Checks whether ovn-controller is running on a chassis. The SB rows of a crashed chassis look healthy. */
import type { OvsSchema, TlsOptions } from "ovsdb-client-ts";
import { OvsdbClient, TimeoutError } from "ovsdb-client-ts";
import { SCHEMAS } from "#core/model/index";

const NB_SCHEMA = {
  name: SCHEMAS.nb.name,
  version: SCHEMAS.nb.version,
  tables: { NB_Global: { columns: { nb_cfg: { type: "integer" } } } },
} as const satisfies OvsSchema;

const SB_SCHEMA = {
  name: SCHEMAS.sb.name,
  version: SCHEMAS.sb.version,
  tables: { Chassis_Private: { columns: { name: { type: "string" }, nb_cfg: { type: "integer" } } } },
} as const satisfies OvsSchema;

interface Endpoint {
  readonly remotes: string;
  readonly tls: TlsOptions;
}

/**
 * Increments `nb_cfg` in a zone's NB, like `ovn-nbctl --wait=hv sync`, and returns the chassis that do not
 * acknowledge the new value in time. A chassis without a Chassis_Private row is not checked, because no
 * ovn-controller has registered that chassis.
 *
 * @param timeout the time limit for each database request and for the acknowledgements, in milliseconds
 * @throws OvsdbError if a database cannot be read or NB cannot be written
 */
export async function findUnresponsiveChassis(
  endpoints: Readonly<Record<"nb" | "sb", Endpoint>>,
  names: readonly string[],
  timeout: number,
): Promise<string[]> {
  const options = { retry: false, connectTimeout: timeout };
  const sb = await OvsdbClient.connect({ ...endpoints.sb, ...options, schema: SB_SCHEMA });
  try {
    const replica = await sb.replica({ Chassis_Private: {} }).synced({ timeout });
    const listRows = () => [...replica.table("Chassis_Private")].filter(({ name }) => names.includes(name));
    if (listRows().length === 0) return [];
    const expected = await incrementNbCfg(endpoints.nb, timeout);
    const listLagging = () => listRows().flatMap(({ name, nb_cfg }) => (nb_cfg < expected ? name : []));
    await replica
      .when(() => listLagging().length === 0, { timeout })
      .catch((error: unknown) => {
        if (!(error instanceof TimeoutError)) throw error;
      });
    return listLagging().sort();
  } finally {
    await sb.close();
  }
}

async function incrementNbCfg(endpoint: Endpoint, timeout: number): Promise<number | bigint> {
  const nb = await OvsdbClient.connect({
    ...endpoint,
    retry: false,
    connectTimeout: timeout,
    schema: NB_SCHEMA,
  });
  try {
    const replica = await nb.replica({ NB_Global: {} }).synced({ timeout });
    const txn = replica.transaction();
    for (const { _uuid } of replica.table("NB_Global")) txn.increment("NB_Global", _uuid, "nb_cfg");
    const result = await txn.commit({ timeout });
    if (result.status === "error") throw result.error;
    const value = result.status === "committed" ? result.newValue : undefined;
    if (value === undefined) throw new TimeoutError("cannot increment nb_cfg");
    return value;
  } finally {
    await nb.close();
  }
}
