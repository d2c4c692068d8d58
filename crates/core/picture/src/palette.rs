//! Colors, based on the colorblind-safe palette of Okabe and Ito.

/// The color of lines and text.
pub const INK: &str = "#1a1a1a";
/// The color of secondary lines and text.
pub const FAINT: &str = "#5f6368";
/// The color of the background.
pub const WHITE: &str = "#ffffff";
/// The color of highlights.
pub const MARK: &str = "#d55e00";
/// The background of a value that has just changed.
pub const CHANGED: &str = "#ffe45c";
/// The color of the arrows that show references.
pub const REFERENCE: &str = "#0072b2";
/// Strong colors for frames that must be distinguishable from each other.
pub const FRAMES: [&str; 6] = [MARK, "#0072b2", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];

/// Light tints on which black text is readable, even in grayscale.
const TINTS: [&str; 24] = [
    WHITE, "#f3c677", "#9fd3f2", "#8fd6bd", "#f4a98a", "#d9b3cf", "#f5ee9b", "#90b9dc", "#c9c9c9", "#c7e29c",
    "#b8a8e0", "#e2d5ba", "#f7c3d0", "#bfeee8", "#d3ad7b", "#a3bd7a", "#dd9aa2", "#c3d0f5", "#d6cf8c",
    "#7fc4c4", "#f3d9f5", "#b8a59e", "#fbe0cc", "#e6e6e6",
];

/// Returns the fill color of the state with this number. The colors repeat after 24 states.
pub fn state(number: usize) -> &'static str {
    TINTS[number % TINTS.len()]
}

#[cfg(test)]
mod tests {
    use super::TINTS;

    fn channels(color: &str) -> [f64; 3] {
        [1, 3, 5].map(|at| f64::from(u8::from_str_radix(&color[at..at + 2], 16).expect("two digits")))
    }

    #[test]
    fn tints_are_light_and_distinct() {
        let colors = TINTS.map(channels);
        for (number, color) in colors.iter().enumerate() {
            // Black text must have a contrast ratio above 7:1, by the WCAG formula.
            let [red, green, blue] = color.map(|value| (value / 255.0).powf(2.2));
            let luminance = 0.2126 * red + 0.7152 * green + 0.0722 * blue;
            assert!((luminance + 0.05) / 0.05 > 7.0, "{number}");
            for other in &colors[..number] {
                let distance = color.iter().zip(other).map(|(a, b)| (a - b).powi(2)).sum::<f64>();
                assert!(distance.sqrt() > 18.0, "{color:?} and {other:?}");
            }
        }
    }
}
