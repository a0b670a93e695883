import type { DatabaseName } from "#core/util/default-remotes";
import type { OptionSpec } from "./getopt.ts";

/** The options with which ovn-ic(8) takes its four databases, in the order in which `--options` prints them. */
export const REMOTE_OPTIONS = [
  { name: "ovnsb-db", short: "d", value: "required", database: "sb" },
  { name: "ovnnb-db", short: "D", value: "required", database: "nb" },
  { name: "ic-sb-db", short: "i", value: "required", database: "icSb" },
  { name: "ic-nb-db", short: "I", value: "required", database: "icNb" },
] as const satisfies readonly (OptionSpec & { readonly database: DatabaseName })[];
