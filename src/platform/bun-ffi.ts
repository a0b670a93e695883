/** Calls libc through Bun's built-in FFI. */

/** A parameter or return type (https://bun.sh/docs/api/ffi). */
type CType = "i32" | "i64" | "u32" | "u64" | "ptr";

/** Calls a loaded function. Returns the function's result, or -1 if no loaded function has the given name. */
export type LibcCall = (name: string, ...values: readonly unknown[]) => number;

/** The subset of `bun:ffi` that is used here. */
interface Ffi {
  readonly dlopen: (
    library: string,
    functions: Readonly<Record<string, { readonly args: readonly CType[]; readonly returns: CType }>>,
  ) => { readonly symbols: Readonly<Record<string, (...values: readonly unknown[]) => unknown>> };
  readonly ptr: (bytes: NodeJS.TypedArray) => number;
}

/**
 * Loads libc functions.
 *
 * @param functions signatures by name: the return type, then the parameter types.
 * @throws Error if the runtime is not Bun or libc.so.6 cannot be loaded.
 * @example const { call } = await loadLibc({ close: ["i32", "i32"] }); call("close", 7);
 */
export async function loadLibc(
  functions: Readonly<Record<string, readonly [returns: CType, ...args: CType[]]>>,
): Promise<{ readonly call: LibcCall; readonly pointerTo: Ffi["ptr"] }> {
  // The module name is in a variable so that bundlers do not try to resolve this Bun-only module.
  const name = "bun:ffi";
  const { dlopen, ptr }: Ffi = await import(name);
  const signatures = Object.entries(functions).map(([name, [returns, ...args]]) => [name, { returns, args }]);
  const { symbols } = dlopen("libc.so.6", Object.fromEntries(signatures));
  return { call: (name, ...values) => Number(symbols[name]?.(...values) ?? -1), pointerTo: ptr };
}
