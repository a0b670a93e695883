// A Vite plugin that makes imports cheaper in tests. Vitest turns each export into a getter on an object in
// dictionary mode, and each use of an import calls that getter. Once a module has been evaluated, this plugin
// replaces the getters with values, which V8 can treat as constants.
import type { Plugin } from "vitest/config";

/** Runs at the end of each module, and therefore cannot refer to anything outside itself. */
function replaceGetters(exports: Record<string, unknown>): void {
  for (const name of Object.keys(exports)) {
    const value = exports[name];
    // In an import cycle, a re-exported binding may not be initialized yet.
    if (value !== undefined) Object.defineProperty(exports, name, { value });
  }
  // V8 gives an object fast properties when the object is used as a prototype.
  for (const _ in Object.create(exports)) break;
}

/** The plugin. It applies to TypeScript modules. */
export const plainExports: Plugin = {
  name: "plain-exports",
  enforce: "post",
  transform(code, id) {
    // A variable that is exported with `let` needs its getter.
    if (!id.endsWith(".ts") || /^export let /m.test(code)) return null;
    return { code: `${code}\n;(${replaceGetters})(__vite_ssr_exports__);\n`, map: null };
  },
};
