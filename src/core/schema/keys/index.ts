/**
 * The keys of `options`, `other_config` and `external_ids`. These modules are written by hand. They import the
 * generated schemas only as types, so they add little to the startup time.
 */

export * from "./cross-database.ts";
export * from "./define-column.ts";
export * from "./define-options.ts";
export * from "./ic-nb.ts";
export * from "./ic-options.ts";
export * from "./ic-sb.ts";
export * from "./nb.ts";
export * from "./sb.ts";
