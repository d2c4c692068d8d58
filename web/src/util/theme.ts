/** The light or dark theme. It follows the system until the user chooses one. */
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
    // The browser may block storage. The system theme then applies.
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
    // Without storage, the choice lasts until the page is reloaded.
  }
}
