/** Light or dark: as the system has it, until the user chooses. */
const KEY = "paramcheck-theme";

const { style } = document.documentElement;

function apply(theme: "light" | "dark"): void {
  style.colorScheme = theme;
  style.setProperty("--picture-filter", theme === "dark" ? "var(--darkened)" : "none");
}

export function restoreTheme(): void {
  try {
    const theme = localStorage.getItem(KEY);
    if (theme === "light" || theme === "dark") apply(theme);
  } catch {
    // A browser may forbid storage. Then the system decides.
  }
}

export function switchTheme(): void {
  const isDark = style.colorScheme
    ? style.colorScheme === "dark"
    : matchMedia("(prefers-color-scheme: dark)").matches;
  apply(isDark ? "light" : "dark");
  try {
    localStorage.setItem(KEY, style.colorScheme);
  } catch {
    // Then the choice lasts until a reload.
  }
}
