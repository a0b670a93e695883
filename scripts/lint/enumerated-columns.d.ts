/**
 * Makes the enumerated columns opaque while `npm run check` checks the source, so that only `decide` can interpret them.
 * The tests and the published declarations keep the plain types.
 */
import type { ColumnValue } from "ovsdb-client-ts";
import type { nb } from "#core/schema/nb";
import type { Enumerated } from "#core/util/enumeration";

type Nb = typeof nb.tables;

/** The opaque form of a column with an `enum` constraint. */
type Opaque<Column extends { readonly type: unknown }> =
  Enumerated<Extract<ColumnValue<Column["type"]>, string>> | Extract<ColumnValue<Column["type"]>, null>;

declare module "ovsdb-client-ts" {
  interface ColumnOverrides {
    "OVN_Northbound.Logical_Router_Policy.action": Opaque<Nb["Logical_Router_Policy"]["columns"]["action"]>;
  }
}
