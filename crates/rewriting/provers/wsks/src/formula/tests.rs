use super::*;

#[test]
fn equal_formulas_are_one() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let a = store.new_set("A");
    let b = store.new_set("B");
    let term = store.node(x);
    let in_a = store.member(term, a);
    let in_b = store.member(term, b);
    let one = store.and([in_a, in_b]);
    assert_eq!(one, store.and([in_a, in_b, in_a]));
    assert_ne!(one, store.and([in_b, in_a]), "operands stay in their order");
    assert_eq!(store.parts_of(one), vec![in_a, in_b, one]);
    let all = store.forall_node(x, one);
    assert_eq!(store.free_variables(all), [Variable::Set(a), Variable::Set(b)]);
    assert_eq!(store.parts_of(all).len(), 4);
}

#[test]
fn constants_are_evaluated() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let a = store.new_set("A");
    let top = store.truth();
    let bottom = store.falsity();
    let term = store.node(x);
    let atom = store.member(term, a);
    let negated = store.not(atom);
    assert_eq!(store.not(negated), atom);
    assert_eq!(store.and([]), top);
    assert_eq!(store.or([bottom, atom]), atom);
    assert_eq!(store.and([atom, bottom]), bottom);
    assert_eq!(store.implies(atom, bottom), negated);
    assert_eq!(store.iff(bottom, atom), negated);
    assert_eq!(store.equal(term, term), top);
    let y = store.new_node("y");
    assert_eq!(store.exists_node(y, atom), atom);
    assert_eq!(store.exists_one_node(y, atom), bottom);
}

#[test]
fn substitution_replaces_free_variables_only() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let y = store.new_node("y");
    let a = store.new_set("A");
    let b = store.new_set("B");
    let tx = store.node(x);
    let ty = store.node(y);
    let xa = store.member(tx, a);
    let yb = store.member(ty, b);
    let exists = store.exists_node(x, xa);
    let whole = store.and([xa, yb, exists]);
    let child = store.child(ty, 1);
    let result = store.substitute(whole, x, child);
    let child_in_a = store.member(child, a);
    assert_eq!(result, store.and([child_in_a, yb, exists]));
}

#[test]
fn substitution_does_not_capture() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let y = store.new_node("y");
    let tx = store.node(x);
    let ty = store.node(y);
    let equal = store.equal(tx, ty);
    let exists = store.exists_node(x, equal);
    let below = store.child(tx, 1);
    let result = store.substitute(exists, y, below);
    let Formula::ExistsNode(renamed, part) = *store.get(result) else { panic!("not a quantifier") };
    assert_ne!(renamed, x);
    assert_eq!(store.name(Variable::Node(renamed)), "x");
    let tr = store.node(renamed);
    assert_eq!(part, store.equal(tr, below));
    assert_eq!(store.free_variables(result), [Variable::Node(x)]);
}

#[test]
fn deep_formulas_need_no_stack() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let a = store.new_set("A");
    let b = store.new_set("B");
    let term = store.node(x);
    let in_a = store.member(term, a);
    let in_b = store.member(term, b);
    let mut deep = in_a;
    for step in 0..50_000 {
        deep = if step % 2 == 0 { store.implies(in_b, deep) } else { store.iff(deep, in_b) };
    }
    assert_eq!(store.parts_of(deep).len(), 50_002);
    let root = store.root();
    let result = store.substitute(deep, x, root);
    assert_eq!(store.free_variables(result), [Variable::Set(a), Variable::Set(b)]);
}
