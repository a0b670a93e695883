/** Functions of the C library, where the runtime is Bun: it calls them by itself. */

/** What a function takes or gives, in Bun's words (https://bun.sh/docs/api/ffi). */
type CType = "i32" | "i64" | "u32" | "u64" | "ptr";

/** Of these functions each gives a number; -1 for one that isn't there. */
export type LibcCall = (name: string, ...values: readonly unknown[]) => number;

/** As far as it is used here. */
interface Ffi {
  readonly dlopen: (
    library: string,
    functions: Readonly<Record<string, { readonly args: readonly CType[]; readonly returns: CType }>>,
  ) => { readonly symbols: Readonly<Record<string, (...values: readonly unknown[]) => unknown>> };
  readonly ptr: (bytes: NodeJS.TypedArray) => number;
}

/**
 * @param functions by their names: what they give, and then what they take
 * @throws where the runtime has no such thing, or the library lies elsewhere
 * @example const { call } = await loadLibc({ close: ["i32", "i32"] }); call("close", 7);
 */
export async function loadLibc(
  functions: Readonly<Record<string, readonly [returns: CType, ...args: CType[]]>>,
): Promise<{ readonly call: LibcCall; readonly pointerTo: Ffi["ptr"] }> {
  // Only Bun has it: no bundler is to look for it.
  const name = "bun:ffi";
  const { dlopen, ptr }: Ffi = await import(name);
  const signatures = Object.entries(functions).map(([name, [returns, ...args]]) => [name, { returns, args }]);
  const { symbols } = dlopen("libc.so.6", Object.fromEntries(signatures));
  return { call: (name, ...values) => Number(symbols[name]?.(...values) ?? -1), pointerTo: ptr };
}
