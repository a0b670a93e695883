/** The table headings for the two builds of this checkout. */
export const [NODE_VARIANT_NAME, NATIVE_VARIANT_NAME] = ["Node.js", "executable"];
/** The table heading for this checkout on a restricted listener. */
export const RBAC_VARIANT_NAME = "RBAC";

/** Checks whether a table heading belongs to this checkout. */
export function isOwnVariant(name: string): boolean {
  return name === NODE_VARIANT_NAME || name === NATIVE_VARIANT_NAME || name === RBAC_VARIANT_NAME;
}
