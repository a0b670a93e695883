/** Light or dark: as the system has it, until somebody says something else. */

const STORAGE_KEY = "ovn-ic-theme";

/** @param onChange called whenever colours have become others */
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
    // Some browsers keep nothing for files: then it holds as long as the page is open.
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
