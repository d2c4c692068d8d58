// Nobody overtakes. A source puts an old item into a pipeline of cells, and then a young one.
// Items move from left to right, so the old one must stay right of the young one.
//
// Answer: it does, since an item moves only into an empty cell next to it. The young one may
// catch up, in a pipeline of two cells.

component Source {
    states both, one, none;
    init both;
    final none;
    both -putOld-> one;
    one -putYoung-> none;
}

component Cell {
    states empty, old, young;
    init empty;
    final empty;
    empty -getOld-> old;
    old -putOld-> empty;
    empty -getYoung-> young;
    young -putYoung-> empty;
}

link move(x, y) = <putOld(x) getOld(y) + putYoung(x) getYoung(y)>;

Pipeline() <- new s, x . <move(s, x)> (Source(s), Cells(x));
Cells(x) <- new y . <move(x, y)> (Cell(x), Cells(y));
Cells(x) <- <putOld(x) + putYoung(x)> (Cell(x));

error overtaken = some old left of some young;
error close = wsks { ex1 x, y: x in young & y in old & x next y };
