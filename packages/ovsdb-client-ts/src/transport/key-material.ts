/** PEM text, or the Base64 encoding of PEM ("LS0tLS1") or DER ("M"), as a secret store returns it. */
const KEY_MATERIAL_PATTERN = /-----(BEGIN|END)|^\s*(LS0tLS1|M[A-Z])[A-Za-z0-9+/=\s]{60,}$/;

/**
 * Rejects a key or certificate that is given in place of its file name, before an error about the file repeats it.
 *
 * @returns a message without the value, or undefined if the value can be a file name
 * @example findKeyMaterialError("/etc/ovn/key.pem", "--private-key"); // undefined
 */
export function findKeyMaterialError(value: string, name: string): string | undefined {
  if (!KEY_MATERIAL_PATTERN.test(value)) return undefined;
  return `invalid ${name}: expected a file name, not the contents of a key or certificate`;
}
