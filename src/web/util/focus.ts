/** Keeps the keyboard focus when new data replaces the focused element. */

/** Returns a key that identifies the focused element across re-renders, or null if it is not below `root`. */
export function readFocus(root: Element): string | null {
  return root.contains(document.activeElement) ? getFocusKey(document.activeElement) : null;
}

/** Focuses the first element below `root` that has a key from `readFocus`. */
export function restoreFocus(root: Element, key: string | null): void {
  if (key === null) return;
  const next = [...root.querySelectorAll<HTMLElement>("*")].find(
    (candidate) => getFocusKey(candidate) === key,
  );
  next?.focus({ preventScroll: true });
}

function getFocusKey(element: Element | null): string {
  return [element?.tagName, element?.getAttribute("href"), element?.textContent].join(" ");
}
