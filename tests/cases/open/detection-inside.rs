// `detection.rs` with the token inside the node that it waits for: `pw_b` is a passive white node with a black token.
// Now "nobody left of a white token at a white node is active" speaks of two components, and pairs prove it.
component Node { states aw, ab, pw, pb, aw_w, ab_w, pw_w, pb_w, aw_b, ab_b, pw_b, pb_b; init aw;
  aw -> pw; ab -> pb; aw_w -> pw_w; ab_w -> pb_w; aw_b -> pw_b; ab_b -> pb_b;
  aw, ab -back-> ab; aw_w, ab_w -back-> ab_w; aw_b, ab_b -back-> ab_b;
  guard fore: aw, ab, aw_w, ab_w, aw_b, ab_b;
  pw -wake-> aw; pb -wake-> ab; pw_w -wake-> aw_w; pb_w -wake-> ab_w; pw_b -wake-> aw_b; pb_b -wake-> ab_b;
  aw -getw-> aw_w; ab -getw-> ab_w; pw -getw-> pw_w; pb -getw-> pb_w;
  aw -getb-> aw_b; ab -getb-> ab_b; pw -getb-> pw_b; pb -getb-> pb_b;
  pw_w -putw-> pw; pb_w, pw_b, pb_b -putb-> pw; }
component Master { states run, again, done; init again; run -getw-> done; run -getb-> again; again -start-> run; }
link hop(x, y) = <putw(x) getw(y) + putb(x) getb(y)>;
Main() <- new m, x . <start(m) getw(x)> (Master(m), Chain(x, m));
Chain(x, m) <- <hop(x, m)> (Node(x));
Chain(x, m) <- new y . <fore(x) wake(y) + back(y) wake(x) + hop(x, y)> (Node(x), Chain(y, m));
error early = #done >= 1 & #aw + #ab + #aw_w + #ab_w + #aw_b + #ab_b >= 1;
