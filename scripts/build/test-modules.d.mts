import type { Plugin } from "vitest/config";

/** A Vite plugin that resolves each import of a source file to the compiled module. */
export const useCompiledModules: Plugin;
