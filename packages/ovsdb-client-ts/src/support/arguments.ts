/**
 * Checks the arguments of public functions at run time. The compiler does not see a JavaScript caller, and accepts
 * unknown properties in a variable. An ignored option, such as a misspelled `dryRun`, would cause a write.
 */

import { UsageError } from "./errors.ts";
import { findClosestMatch } from "./nearest.ts";

/** Returns the error message for a value other than undefined, or undefined if the value is a valid `T`. */
export interface Rule<T> {
  (value: unknown, path: string): string | undefined;
  /** Exists only for the compiler, which rejects a rule for another type. */
  readonly type?: (value: T) => void;
  readonly isRequired?: true;
  readonly rejectsUndefined?: true;
}

export type RequiredRule<T> = Rule<T> & { readonly isRequired: true };
export type Rules = Readonly<Record<string, Rule<never>>>;

/** A rule for each property of `T`. The compiler rejects a missing property, an extra one and a wrong rule. */
export type Shape<T> = {
  readonly [K in keyof Required<T>]: undefined extends T[K]
    ? Rule<Exclude<T[K], undefined>>
    : RequiredRule<T[K]>;
};

/** Returns `Object` for object literals and the instances of a program's classes, or else e.g. `Promise` or `Null`. */
function getKind(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

function matching<T>(expected: string, test: (value: unknown) => boolean): Rule<T> {
  return (value, path) => {
    if (test(value)) return undefined;
    const advice = value instanceof Promise ? "; await it first" : "";
    return `invalid ${path}: expected ${expected}, got ${getKind(value).toLowerCase()}${advice}`;
  };
}

function required<T>(rule: Rule<T>): RequiredRule<T> {
  return Object.assign((value: unknown, path: string) => rule(value, path), { isRequired: true as const });
}

function defined<T>(rule: Rule<T>): Rule<T> {
  return Object.assign((value: unknown, path: string) => rule(value, path), {
    rejectsUndefined: true as const,
  });
}

/** Returns the error for the first property that is present and undefined, although its rule forbids that. */
function findUndefinedKey(rules: Rules, value: Record<string, unknown>, path: string): string | undefined {
  const key = Object.keys(rules).find(
    (name) => rules[name]?.rejectsUndefined && name in value && value[name] === undefined,
  );
  return key === undefined
    ? undefined
    : `invalid ${path}.${key}: the value is undefined; check for an unset variable or a misspelled property`;
}

/** Returns the first error. Each entry has a rule, a value and the path of that value. */
function findError(entries: readonly (readonly [Rule<never>, unknown, string])[]): string | undefined {
  for (const [rule, value, path] of entries) {
    const error = value === undefined ? rule.isRequired && `missing ${path}` : rule(value, path);
    if (error !== undefined) return error;
  }
  return undefined;
}

const string = matching<string>("a string", (value) => typeof value === "string");
const data = matching<object>("an object", (value) => getKind(value) === "Object");
const list = matching<readonly unknown[]>("an array", Array.isArray);
const internal: Rule<unknown> = () => undefined;

function array<T>(element: Rule<T>): Rule<readonly T[]> {
  const rule = required(element);
  return (value, path) =>
    list(value, path) ?? findError((value as unknown[]).map((item, i) => [rule, item, `${path}[${i}]`]));
}

function record<T>(rule: Rule<T>): Rule<Readonly<Record<string, T | undefined>>> {
  return (value, path) =>
    data(value, path) ??
    findError(Object.entries(value as object).map(([key, item]) => [rule, item, `${path}.${key}`]));
}

const json: Rule<unknown> = (value, path) => {
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) return array(json)(value, path);
  const shape = Object.fromEntries(Object.keys(value).map((key) => [key, defined(json)]));
  return object<Record<string, unknown>>(shape)(value, path);
};

function findUnknownKey(rules: Rules, value: Record<string, unknown>, path: string): string | undefined {
  const known = Object.keys(rules).filter((key) => rules[key] !== internal);
  // Accept unknown properties on a class instance that implements callbacks as methods, because the class may
  // keep its own state in them.
  const isInstance = (value.constructor ?? Object) !== Object;
  if (isInstance && known.some((key) => typeof value[key] === "function")) return undefined;
  const unknown = Object.keys(value).find((key) => !Object.hasOwn(rules, key) && value[key] !== undefined);
  if (unknown === undefined) return undefined;
  const closest = findClosestMatch(unknown, known);
  const advice = closest === undefined ? `expected ${known.join(", ")}` : `did you mean "${closest}"?`;
  return `invalid ${path}: unknown property ${JSON.stringify(unknown)}; ${advice}`;
}

/** The result has the property `shape`, which the rule for an extended type can spread. */
function object<T>(shape: NoInfer<Shape<T>>): Rule<T> & { readonly shape: Shape<T> } {
  const rules = shape as Rules;
  const rule = (value: unknown, path: string) => {
    const properties = value as Record<string, unknown>;
    return (
      data(value, path) ??
      findUnknownKey(rules, properties, path) ??
      findUndefinedKey(rules, properties, path) ??
      findError(Object.entries(rules).map(([key, own]) => [own, properties[key], `${path}.${key}`]))
    );
  };
  return Object.assign(rule, { shape });
}

/** The rules. An undefined value is absent, unless the rule is `required` or `defined`. */
export const is = {
  string,
  strings: array(string),
  /** A required string. */
  name: required(string),
  number: matching<number>("a number", (value) => typeof value === "number"),
  boolean: matching<boolean>("a boolean", (value) => typeof value === "boolean"),
  function: matching<(...values: never[]) => unknown>("a function", (value) => typeof value === "function"),
  signal: matching<AbortSignal>("an AbortSignal", (value) => value instanceof AbortSignal),
  oneOf: <T extends string>(...values: T[]) =>
    matching<T>(`one of ${values.join(", ")}`, (value) => values.includes(value as T)),
  nullable:
    <T>(rule: Rule<T>): Rule<T | null> =>
    (value, path) =>
      value === null ? undefined : rule(value, path),
  /** An object whose contents are not checked, because they are not options. */
  data,
  /** A required object that another function has created. It must have at least one of `keys`. */
  having: (expected: string, ...keys: string[]) =>
    required(matching<object>(expected, (value) => keys.some((key) => key in Object(value)))),
  /** An array whose elements are not checked. */
  list,
  /** A value without a nested promise, map or undefined, which a JSON schema would take as empty or absent. */
  json,
  /** An undocumented property, which is neither checked nor suggested. */
  internal,
  array,
  record,
  object,
  matching,
  required,
  /**
   * A property that may be omitted, but not undefined. Use it if an unset variable would select another target or
   * turn off a safeguard.
   */
  defined,
  /** An optional string that selects a target, and so must be neither undefined nor empty. */
  selector: defined<string>((value, path) =>
    value === "" ? `invalid ${path}: the value is empty` : string(value, path),
  ),
};

/** Returns the message for the first invalid or surplus argument. `parameters` lists the rules in order, by name. */
export function findArgumentError(values: ArrayLike<unknown>, parameters: Rules): string | undefined {
  const names = Object.keys(parameters);
  if (Array.from(values).some((value, i) => i >= names.length && value !== undefined))
    return `too many arguments: expected (${names.join(", ")})`;
  return findError(Object.entries(parameters).map(([name, rule], i) => [rule, values[i], name]));
}

/** @throws UsageError with the code `invalid-argument` */
export function requireArguments(values: ArrayLike<unknown>, parameters: Rules): void {
  const error = findArgumentError(values, parameters);
  if (error !== undefined) throw new UsageError(error, "invalid-argument");
}
