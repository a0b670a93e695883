/**
 * Stores the scroll position in the entries of the browser's history. The browser would restore it before the view
 * is rendered, while the page may still be too short.
 */

/** Safari allows only 100 changes of the history in 10 seconds. */
const SAVE_DELAY_MS = 150;

/** Starts to record the scroll position of the current history entry. */
export function recordScrollPositions(): void {
  history.scrollRestoration = "manual";
  let timer: ReturnType<typeof setTimeout> | undefined;
  const save = () => history.replaceState({ scrollY }, "");
  addEventListener("scroll", () => {
    clearTimeout(timer);
    timer = setTimeout(save, SAVE_DELAY_MS);
  });
  // A link can be followed before the delay has passed. The position must not be stored in the next entry.
  addEventListener("click", save, { capture: true });
  addEventListener("popstate", () => clearTimeout(timer));
}

/** Scrolls to the recorded position of the current history entry, or to the top if the entry is new. */
export function restoreScrollPosition(): void {
  const state: { readonly scrollY?: number } | null = history.state;
  scrollTo(0, state?.scrollY ?? 0);
}
