//! The cache of join results in a [frame](super::frame).
//!
//! Most joins add one component that shares no variable. A cell is then joined with every cell of the leaf,
//! one production after another, so its results are stored in one row and read sequentially. Other joins use
//! a hash table.

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use super::grammar::{Grammar, ProductionId, SymbolId};

define_index! {
    /// The number of a cell of a symbol.
    pub(crate) struct CellId;
}

/// A sentinel: the join has not been computed.
pub(super) const UNTRIED: CellId = CellId(u32::MAX);
/// A sentinel: the join has no result.
pub(super) const BLOCKED: CellId = CellId(u32::MAX - 1);

enum Table {
    /// The left symbol, and the production's offset in its rows.
    Columns(SymbolId, usize),
    Hashed(FxHashMap<(CellId, CellId), CellId>),
}

#[derive(Default)]
struct Rows {
    width: usize,
    /// The start of each cell's row, once the cell has been joined.
    begin: Vec<Option<usize>>,
    results: Vec<CellId>,
}

/// The results of all productions.
#[derive(Default)]
pub(super) struct Results {
    tables: IndexVec<ProductionId, Table>,
    rows: IndexVec<SymbolId, Rows>,
}

impl Results {
    /// Creates an empty cache. `cells` returns the number of cells of a leaf.
    pub(super) fn new(grammar: &Grammar, cells: impl Fn(SymbolId) -> usize) -> Self {
        let mut rows: IndexVec<SymbolId, Rows> = grammar.symbols.iter().map(|_| Rows::default()).collect();
        let tables = grammar.productions.iter().map(|production| {
            let is_leaf = |right: SymbolId| grammar.symbols[right].made_by.is_empty();
            if !production.shared.is_empty() || !production.right.is_none_or(is_leaf) {
                return Table::Hashed(FxHashMap::default());
            }
            let first = rows[production.left].width;
            rows[production.left].width += production.right.map_or(1, &cells);
            Table::Columns(production.left, first)
        });
        Results { tables: tables.collect(), rows }
    }

    /// Returns the cache entry for a join.
    pub(super) fn at(&mut self, production: ProductionId, left: CellId, right: CellId) -> &mut CellId {
        let (Rows { width, begin, results }, column) = match &mut self.tables[production] {
            Table::Hashed(results) => return results.entry((left, right)).or_insert(UNTRIED),
            Table::Columns(symbol, first) => (&mut self.rows[*symbol], *first + right.index()),
        };
        if begin.len() <= left.index() {
            begin.resize(left.index() + 1, None);
        }
        let begin = *begin[left.index()].get_or_insert_with(|| {
            results.resize(results.len() + *width, UNTRIED);
            results.len() - *width
        });
        &mut results[begin + column]
    }
}
