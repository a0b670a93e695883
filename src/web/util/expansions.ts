/** Keeps what the user has expanded or collapsed when new data replaces the elements. */
import type { Child } from "./dom.ts";
import { h } from "./dom.ts";

/** Reads and sets how far an element is expanded, such as its number of visible rows. */
interface Expansion {
  read(): number;
  restore(extent: number): void;
}

const EXPANSIONS = new WeakMap<Node, Expansion & { readonly key: string; readonly initial: number }>();

/**
 * Registers an element with `keepExpansions`, and returns it.
 *
 * @param key identifies the element within its view. Elements with the same key are matched in document order.
 */
export function markExpandable(element: HTMLElement, key: string, expansion: Expansion): HTMLElement {
  EXPANSIONS.set(element, { ...expansion, key, initial: expansion.read() });
  return element;
}

/** Renders a `details` element that keeps its state. See `markExpandable` for `key`. */
export function renderDetails(
  key: string,
  attributes: { readonly class?: string; readonly open?: boolean },
  ...children: readonly Child[]
): HTMLElement {
  const details = h("details", attributes, ...children);
  return markExpandable(details, key, {
    read: () => Number(details.open),
    restore: (extent) => details.toggleAttribute("open", extent > 0),
  });
}

/** Calls `render`, and applies the user's changes to the elements that it has replaced below `root`. */
export function keepExpansions(root: Element, render: () => void): void {
  const changes = new Map<string, number>();
  for (const [id, { read, initial }] of iterateExpansions(root))
    if (read() !== initial) changes.set(id, read());
  render();
  if (changes.size === 0) return;
  for (const [id, { read, restore }] of iterateExpansions(root)) {
    const extent = changes.get(id);
    if (extent !== undefined && extent !== read()) restore(extent);
  }
}

/** Also visits the elements that the caller adds by restoring an earlier one, such as the further rows of a table. */
function* iterateExpansions(root: Element) {
  const counts = new Map<string, number>();
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_ELEMENT);
  while (walker.nextNode() !== null) {
    const expansion = EXPANSIONS.get(walker.currentNode);
    if (expansion === undefined) continue;
    const position = counts.get(expansion.key) ?? 0;
    counts.set(expansion.key, position + 1);
    yield [`${position} ${expansion.key}`, expansion] as const;
  }
}
