/** The columns that the liveness probe reads. The other schemas omit those that change with every probe. */
import type { OvsdbClient, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "../model/index.ts";
import { SCHEMAS } from "../model/index.ts";

const INTEGER = { type: "integer" } as const;
const STRING = { type: "string" } as const;
const MAP = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;

const NB_PROBE_SCHEMA = {
  name: SCHEMAS.nb.name,
  version: SCHEMAS.nb.version,
  tables: {
    NB_Global: {
      columns: {
        name: STRING,
        nb_cfg: INTEGER,
        sb_cfg: INTEGER,
        sb_cfg_timestamp: INTEGER,
        options: MAP,
        external_ids: MAP,
      },
    },
  },
} as const satisfies OvsSchema;

const SB_PROBE_SCHEMA = {
  name: SCHEMAS.sb.name,
  version: SCHEMAS.sb.version,
  tables: {
    SB_Global: { columns: { nb_cfg: INTEGER } },
    Chassis: { columns: { name: STRING, other_config: MAP } },
    Chassis_Private: { columns: { name: STRING, nb_cfg: INTEGER } },
  },
} as const satisfies OvsSchema;

const IC_NB_PROBE_SCHEMA = {
  name: SCHEMAS.icNb.name,
  version: SCHEMAS.icNb.version,
  tables: { IC_NB_Global: { columns: { nb_ic_cfg: INTEGER, external_ids: MAP } } },
} as const satisfies OvsSchema;

const IC_SB_PROBE_SCHEMA = {
  name: SCHEMAS.icSb.name,
  version: SCHEMAS.icSb.version,
  tables: {
    IC_SB_Global: { columns: { nb_ic_cfg: INTEGER } },
    Availability_Zone: { columns: { name: STRING, nb_ic_cfg: INTEGER } },
    Gateway: { columns: { availability_zone: { type: "uuid" }, external_ids: MAP } },
  },
} as const satisfies OvsSchema;

export const PROBE_SCHEMAS = {
  nb: NB_PROBE_SCHEMA,
  sb: SB_PROBE_SCHEMA,
  icNb: IC_NB_PROBE_SCHEMA,
  icSb: IC_SB_PROBE_SCHEMA,
};

/** The client of a control connection. */
export type ControlClient<D extends DatabaseName> = OvsdbClient<(typeof PROBE_SCHEMAS)[D]>;
