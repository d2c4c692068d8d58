//! A report as one file of HTML: the page without its editor, and the compressed results.

use std::io;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::page::Report;

/// The licenses of the packages in the scripts.
pub(in crate::cli) const LICENSES: &str = include_str!("../../../web/dist/LICENSES.txt");
const TEMPLATE: &str = include_str!("../../../web/report.html");
const STYLE: &str = include_str!("../../../web/dist/report.css");
const SCRIPT: &str = include_str!("../../../web/dist/report.js");

/// The file that shows `report`.
pub(in crate::cli) fn of(report: &Report) -> io::Result<String> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::default());
    io::Write::write_all(&mut packed, &serde_json::to_vec(report)?)?;
    let data = STANDARD.encode(packed.finish()?);
    let mut html = String::new();
    // In one pass: the inserted texts may contain braces themselves.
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

/// The text that is shown where scripts do not run, as in the preview of an email.
fn summary(report: &Report) -> String {
    let mut html = String::new();
    for model in &report.models {
        html += &format!("<h2>{}</h2>\n", escape(&model.example.path));
        for result in &model.results {
            html += &format!("<pre>{}</pre>\n", escape(&result.outcome.text));
        }
    }
    for card in &report.cards {
        html += &format!("<p><a href=\"{}\">{}</a></p>\n", escape(&card.href), escape(&card.path));
    }
    html
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
