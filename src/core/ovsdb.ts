/**
 * The entry point `ovn-ic-tools/ovsdb`: the copy of `ovsdb-client-ts` that this package includes. npm installs
 * that copy where other packages cannot import it, and a second copy would have different error classes.
 */
export * from "ovsdb-client-ts";
