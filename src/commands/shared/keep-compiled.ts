/**
 * Has the next run of a command take up what V8 compiles in this one. To be called by who does the work of
 * the command: of what `--help` needs nobody has much.
 *
 * The loader of the programs does it (scripts/build/loader.cjs); there is none natively, and in tests.
 */
export function keepCompiled(): void {
  const keep: unknown = Reflect.get(globalThis, Symbol.for("ovn-ic-tools: keep what is compiled"));
  if (typeof keep === "function") keep();
}
