/** The light or dark theme. It follows the system setting until the user toggles it. */

const STORAGE_KEY = "ovn-ic-theme";

/**
 * Applies the theme that the user selected earlier.
 *
 * @param onChange called when the system's color scheme changes
 */
export function initTheme(onChange: () => void): void {
  applyTheme(loadStoredTheme());
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", onChange);
}

export function toggleTheme(): void {
  const { colorScheme } = document.documentElement.style;
  const isDark =
    colorScheme === "dark" || (colorScheme === "" && matchMedia("(prefers-color-scheme: dark)").matches);
  const next = isDark ? "light" : "dark";
  applyTheme(next);
  try {
    localStorage.setItem(STORAGE_KEY, next);
  } catch {
    // Some browsers do not provide localStorage for file: URLs. In that case, the selected theme lasts only
    // until the page is closed.
  }
}

function applyTheme(theme: string | null): void {
  if (theme === "light" || theme === "dark") document.documentElement.style.colorScheme = theme;
}

function loadStoredTheme(): string | null {
  try {
    return localStorage.getItem(STORAGE_KEY);
  } catch {
    return null;
  }
}
