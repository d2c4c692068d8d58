//! Scalable CCS models, for tests and benchmarks.

/// Defines a `Chain` of `count` one-place buffers, and `Buffer0`, which has as many places.
pub fn buffers(count: usize) -> String {
    let link = |at: usize| {
        if at == 0 {
            "put".to_owned()
        } else if at == count {
            "get".to_owned()
        } else {
            format!("m{at}")
        }
    };
    let cells: Vec<_> =
        (0..count).map(|at| format!("Cell[{}/left, {}/right]", link(at), link(at + 1))).collect();
    let hidden: Vec<_> = (1..count).map(link).collect();
    let places = (0..=count).map(|at| {
        let put = (at < count).then(|| format!("put.Buffer{}", at + 1));
        let steps: Vec<_> =
            put.into_iter().chain((at > 0).then(|| format!("'get.Buffer{}", at - 1))).collect();
        format!("Buffer{at} = {};\n", steps.join(" + "))
    });
    format!(
        "Cell = left.'right.Cell;\nChain = ({}) \\ {{{}}};\n{}",
        cells.join(" | "),
        hidden.join(", "),
        places.collect::<String>()
    )
}

/// Milner's scheduler, which has 3n·2ⁿ⁻¹ states with n cells.
pub fn scheduler(count: usize) -> String {
    let cell = |at| {
        format!(
            "{}[a{at}/a, b{at}/b, g{at}/g, g{}/c]",
            if at == 0 { "START" } else { "CELL" },
            (at + 1) % count
        )
    };
    let (cells, hidden): (Vec<_>, Vec<_>) = (0..count).map(|at| (cell(at), format!("g{at}"))).unzip();
    format!(
        "CELL = g.START; START = a.(b.'c.CELL + 'c.b.CELL); system ({}) \\ {{{}}};\n",
        cells.join(" | "),
        hidden.join(", ")
    )
}
