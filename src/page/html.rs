//! Renders a report as one HTML file, which contains the web page without its editor and the compressed
//! results.

use std::io;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use quick_xml::escape::escape;

use super::Report;

/// The licenses of the packages bundled in the scripts.
pub const LICENSES: &str = include_str!("../../web/dist/LICENSES.txt");
const TEMPLATE: &str = include_str!("../../web/report.html");
const STYLE: &str = include_str!("../../web/dist/report.css");
const SCRIPT: &str = include_str!("../../web/dist/report.js");

/// Renders `report` as an HTML document.
///
/// # Errors
/// The results cannot be serialized.
pub fn render(report: &Report) -> io::Result<String> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::default());
    io::Write::write_all(&mut packed, &serde_json::to_vec(report)?)?;
    let data = STANDARD.encode(packed.finish()?);
    let mut html = String::new();
    // Substitute in one pass, because the inserted texts may themselves contain braces.
    for piece in TEMPLATE.split("{{") {
        let (name, rest) = piece.split_once("}}").unwrap_or(("", piece));
        match name {
            "title" => html += &escape(&report.title),
            "style" => html += STYLE,
            "script" => html += SCRIPT,
            "data" => html += &data,
            "licenses" => html += &escape(LICENSES),
            "summary" => html += &summary(report),
            _ => {}
        }
        html += rest;
    }
    Ok(html)
}

/// Returns the fallback HTML for viewers that do not run scripts, such as an email preview.
fn summary(report: &Report) -> String {
    let mut html = String::new();
    for model in &report.models {
        html += &format!("<h2>{}</h2>\n", escape(&model.example.path));
        for result in &model.results {
            html += &format!("<pre>{}</pre>\n", escape(&result.outcome.text));
        }
    }
    html
}
