//! Renders a picture as PNG, with the fonts of this machine.

use paramcheck_interface::Failure;

/// Returns the PNG file for an SVG document, at twice its size.
#[cfg(feature = "png")]
pub(super) fn render(svg: &str) -> Result<Vec<u8>, Failure> {
    use paramcheck_interface::Bug;
    use paramcheck_picture::undrawable;
    use resvg::{tiny_skia, usvg};

    const SCALE: f32 = 2.0;
    const MAX_PIXELS: u64 = 1 << 27;
    /// The pictures are laid out for the widths of the first three.
    const FONTS: [&str; 5] = ["Helvetica", "Arial", "Liberation Sans", "Noto Sans", "DejaVu Sans"];

    let mut fonts = usvg::fontdb::Database::new();
    fonts.load_system_fonts();
    let families = fonts.faces().flat_map(|face| &face.families).map(|(name, _)| name.clone());
    let family =
        families.min_by_key(|name| FONTS.iter().position(|font| font == name).unwrap_or(FONTS.len()));
    fonts.set_sans_serif_family(
        family.ok_or_else(|| undrawable("this machine has no font", "install one, or write SVG"))?,
    );
    let fonts = usvg::FontdbResolver::new(move || fonts);
    let resolvers = usvg::Resolvers { font: &fonts, ..usvg::Resolvers::default() };
    let tree = usvg::Tree::from_str(svg, &usvg::Options::default(), &resolvers).map_err(Bug::new)?;
    let size = tree.size().to_int_size().scale_by(SCALE);
    let mut image = size
        .filter(|size| u64::from(size.width()) * u64::from(size.height()) <= MAX_PIXELS)
        .and_then(|size| tiny_skia::Pixmap::new(size.width(), size.height()))
        .ok_or_else(|| undrawable("the picture is too large for PNG", "write SVG"))?;
    image.fill(tiny_skia::Color::WHITE);
    resvg::render(&tree, tiny_skia::Transform::from_scale(SCALE, SCALE), &mut image.as_mut());
    Ok(image.encode_png().map_err(Bug::new)?)
}

/// Fails, because this build has no renderer.
#[cfg(not(feature = "png"))]
pub(super) fn render(_: &str) -> Result<Vec<u8>, Failure> {
    let help = "write SVG, or run `cargo install --locked --path . --features png`";
    Err(Failure::unsupported("this build of paramcheck cannot write PNG", help))
}
