// Translates between the names that OpenStack shows and the UUID-based names that Neutron uses in NB.

import { findRoutersByName, getNeutronPortName, getNeutronRouterName } from "#core/model/index";
import type { LogicalRouter } from "#core/schema/nb";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "../state/deployment-state.ts";

/**
 * Translates a Neutron router name to its NB name. If the argument is not a Neutron router name, it is
 * returned unchanged.
 *
 * @throws ProblemError if the name is ambiguous
 */
export function resolveRouterName(routers: Iterable<LogicalRouter>, name: string): string {
  const names = [...new Set(findRoutersByName(routers, name).map((router) => router.name))].sort();
  if (names.length > 1)
    throw new ProblemError(`several Neutron routers are named ${name}`, {
      code: "invalid-argument",
      hints: [`use one of ${names.join(", ")}`],
    });
  return names[0] || name;
}

/** Adds the Neutron name, in parentheses, after each router or port name in a text that lacks it. */
export type NameAnnotator = (text: string) => string;

/**
 * Creates a `NameAnnotator` for all readable zones. Quoted names, as in match expressions, stay unchanged.
 *
 * @param states one state, or both states of a comparison, so that a deleted router keeps its name
 * @param withPorts whether to annotate switch ports too, which requires a pass over all of them
 */
export function createNameAnnotator(
  states: DeploymentState | readonly DeploymentState[],
  withPorts = false,
): NameAnnotator {
  const names = new Map<string, string | undefined>();
  // Do not annotate an NB name if several rows have that name and their Neutron names differ.
  const add = (name: string, alias: string | undefined) =>
    names.set(name, names.has(name) && names.get(name) !== alias ? undefined : alias);
  for (const { view } of [states].flat().flatMap(({ loadedZones }) => [...loadedZones.values()])) {
    for (const router of view.nb.Logical_Router) add(router.name, getNeutronRouterName(router));
    if (withPorts) for (const port of view.nb.Logical_Switch_Port) add(port.name, getNeutronPortName(port));
  }
  return (text) =>
    text.replace(/"[^"]*"|[\w-]+/g, (word, offset: number) => {
      const name = names.get(word);
      const annotated = name ? `${word} (${toPrintable(name)})` : word;
      return text.startsWith(annotated, offset) ? word : annotated;
    });
}
