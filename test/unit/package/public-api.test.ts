// Checks the declarations that are published as `ovn-ic-tools/core` and `ovn-ic-tools/deployment`. The compiler
// prints the declarations in a fixed layout, so they can be split with regular expressions.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";

interface Declaration {
  readonly file: string;
  readonly name: string;
  readonly kind: string;
  readonly docstring: string;
  /** The declaration and the docstrings of its members. */
  readonly text: string;
}

const COMPILE_TIMEOUT_MS = 60_000;
const COMMENT = String.raw`/\*\*(?:(?!\*/)[^])*\*/`;
const IMPORT_OR_EXPORT = /^(?:import|export) (?:type )?\{([^}]*)\} from ["']([^"']+)["']/gm;
const repository = join(import.meta.dirname, "../../..");
const output = mkdtempSync(join(tmpdir(), "public-api-"));
let exported: Declaration[] = [];

function resolveModule(from: string, specifier: string): string | undefined {
  if (specifier.startsWith("#")) return join(output, `${specifier.slice(1)}.d.ts`);
  return specifier.startsWith(".") ? join(dirname(from), specifier.replace(/\.[jt]s$/, ".d.ts")) : undefined;
}

/** Lists the names that a file imports or re-exports. */
function listImports(file: string): { name: string; original: string; source: string | undefined }[] {
  return [...readFileSync(file, "utf8").matchAll(IMPORT_OR_EXPORT)].flatMap(([, names = "", from = ""]) =>
    [...names.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)].map(([, original = "", name = original]) => ({
      name,
      original,
      source: resolveModule(file, from),
    })),
  );
}

/**
 * Resolves an identifier that is used in a file. Returns undefined if the identifier is not declared in this
 * package.
 */
function findDeclaration(file: string | undefined, name: string): Declaration | undefined {
  if (file === undefined) return undefined;
  const head = String.raw`(?:export )?(?:declare )?(class|const|function|interface|type) ${name}\b`;
  const pattern = new RegExp(String.raw`^(?:(${COMMENT})\n)?(${head}.*(?:\n[ }].*)*)`, "m");
  const [, docstring = "", text, kind = ""] = pattern.exec(readFileSync(file, "utf8")) ?? [];
  if (text !== undefined) return { file, name, kind, docstring, text };
  const imported = listImports(file).find((entry) => entry.name === name);
  return imported && findDeclaration(imported.source, imported.original);
}

/** Lists the types that are referenced in a declaration. Only types from this package are included. */
function listReferencedTypes({ file, text }: Declaration): Declaration[] {
  const code = text.replace(new RegExp(`${COMMENT}|(?<!import\\()"[\\w -]*"`, "g"), "");
  return [...code.matchAll(/(?:import\("([^"]+)"\)\.)?\b([A-Z]\w*)/g)]
    .flatMap(([, from, name = ""]) => findDeclaration(from ? resolveModule(file, from) : file, name) ?? [])
    .filter(({ kind }) => kind !== "const");
}

/** Lists the exports and all types that they refer to, directly or indirectly. */
function listReachable(): Declaration[] {
  const reachable = new Map(exported.map((type) => [`${type.file} ${type.name}`, type]));
  for (const declaration of reachable.values())
    for (const type of listReferencedTypes(declaration)) reachable.set(`${type.file} ${type.name}`, type);
  return [...reachable.values()];
}

beforeAll(async () => {
  const options = ["--noCheck", "--emitDeclarationOnly", "--customConditions", "source", "--outDir", output];
  await promisify(execFile)("node_modules/.bin/tsc", ["-p", "tsconfig.lib.json", ...options], {
    cwd: repository,
  });
  const entryPoints = ["core/index.d.ts", "operations/index.d.ts"].map((file) => join(output, file));
  exported = entryPoints.flatMap(listImports).map(({ source, original }) => {
    const declaration = findDeclaration(source, original);
    if (declaration === undefined) throw new Error(`no declaration found for the export ${original}`);
    return declaration;
  });
  expect(exported.map(({ name }) => name)).toEqual(expect.arrayContaining(["Controller", "ChangeSession"]));
}, COMPILE_TIMEOUT_MS);
afterAll(() => rmSync(output, { recursive: true, force: true }));

test("every export and each of its nested types has a docstring", () => {
  const undocumented = listReachable().filter(({ docstring }) => docstring === "");
  expect(undocumented.map(({ file, name }) => `${file.slice(output.length)} ${name}`)).toEqual([]);
});

test("every exported function, class and constant has an example", () => {
  const values = exported.filter(({ kind }) => kind !== "interface" && kind !== "type");
  expect(values.filter(({ docstring }) => !docstring.includes("@example")).map(({ name }) => name)).toEqual(
    [],
  );
});

test("every public member of an exported class or options type has a docstring", () => {
  const undocumented = listReachable()
    .filter(({ kind, name }) => kind === "class" || name.endsWith("Options"))
    .flatMap(({ name, text }) =>
      [...text.matchAll(/(?<!\*\/)\n {4}(\w.*)/g)].map(([, member]) => `${name}: ${member}`),
    );
  expect(undocumented).toEqual([]);
});

const locate = ({ file, name }: Declaration) => `${file.slice(output.length)} ${name}`;

test("every type that an export refers to, directly or through its members, is exported", () => {
  const known = new Set(exported.map(locate));
  expect(
    listReachable()
      .map(locate)
      .filter((type) => !known.has(type)),
  ).toEqual([]);
});

/** Lists the names of the types that are exported because another export refers to them. */
function listSignatureTypes(): string[] {
  return exported.flatMap((declaration) =>
    listReferencedTypes(declaration).flatMap(({ name }) => (name === declaration.name ? [] : name)),
  );
}

test("every other export is named in the guide", () => {
  const guide = readFileSync(join(repository, "docs/library.md"), "utf8");
  const needed = new Set(listSignatureTypes());
  const others = exported.map(({ name }) => name).filter((name) => !needed.has(name));
  expect(others.filter((name) => !guide.includes(`\`${name}\``))).toEqual([]);
});

test("no scheduler, connection or reconciler type is reachable from an export", () => {
  const internal = listReachable().filter(
    ({ file, name }) =>
      file.startsWith(join(output, "core/sync/scheduler")) ||
      /^(DatabaseConnections?|Reconciler|ZoneView)$/.test(name),
  );
  expect(internal.map(({ name }) => name)).toEqual([]);
});
