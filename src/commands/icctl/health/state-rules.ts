/** The validation rules that several state files share. */
import type { PathNetwork } from "#analysis/paths/paths";
import { is } from "#core/util/arguments";

/** The rule for a time in ISO 8601 format. */
export const TIME = is.matching<string>(
  "a time",
  (value) => typeof value === "string" && !Number.isNaN(Date.parse(value)),
);

/** The rule for the sources or the destinations of some paths. */
export const NETWORKS = is.required(
  is.array(
    is.object<PathNetwork>({
      zone: is.required(is.string),
      router: is.required(is.nullable(is.string)),
      switch: is.string,
      prefix: is.name,
    }),
  ),
);
