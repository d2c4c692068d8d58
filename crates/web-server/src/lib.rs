//! The HTTP server behind `paramcheck serve`.
