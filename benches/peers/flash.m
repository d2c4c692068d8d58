-- tests/cases/rewriting/variables/flash.rws with three nodes, in Murphi, without the invariant that does not hold.

const
  NODES: 3;
  none: 0;

type
  Node: 1..NODES;
  Reference: none..NODES;
  Line: enum {I, S, E};
  Wish: enum {nothing, read, write};
  Reply: enum {empty, get, getX, putS, putX, nak};

var
  pending, local, dirty, homeMarked, writeBack, nakClear: boolean;
  head, homePeer, newHolder: Reference;
  homeLine: Line;
  homeWish: Wish;
  homeMsg: Reply;
  handOver: enum {noHandOver, shared, moved};
  nodes: array [Node] of record
    line: Line;
    wish: Wish;
    msg: Reply;
    peer: Reference;
    inv: enum {noInv, sent, acked};
    marked, replaced, sharer, awaited: boolean;
  end;

function arrived(i: Node): boolean;
begin
  return nodes[i].peer = none & (nodes[i].msg = getX | nodes[i].msg = get & !nodes[i].replaced);
end;

function atHome(): boolean;
begin
  return !dirty | local & homeLine = E;
end;

-- Every variable starts with the first value of its type.
startstate begin
  clear pending; clear local; clear dirty; clear homeMarked; clear writeBack; clear nakClear;
  clear head; clear homePeer; clear newHolder;
  clear homeLine; clear homeWish; clear homeMsg; clear handOver; clear nodes;
end;

ruleset i: Node do alias n: nodes[i] do
  -- Remote processors

  rule "requestRead" n.wish = nothing & n.line = I ==> begin n.wish := read; n.msg := get; end;
  rule "requestWrite" n.wish = nothing & n.line = I ==> begin n.wish := write; n.msg := getX; end;
  rule "evictDirty" n.wish = nothing & n.line = E ==> begin n.line := I; writeBack := true; end;
  rule "evictShared" n.wish = nothing & n.line = S ==> begin n.line := I; n.replaced := true; end;

  rule "takeAnswer" n.msg = putS | n.msg = putX | n.msg = nak ==> begin
    if n.msg = putX then n.line := E; end;
    if n.msg = putS then n.line := n.marked ? I : S; end;
    n.msg := empty; n.wish := nothing; n.marked := false;
  end;

  rule "takeInv" n.inv = sent ==> begin
    n.inv := acked; n.line := I;
    if n.wish = read then n.marked := true; end;
  end;

  rule "answerNode" n.peer != none & n.peer != i & (n.msg = get | n.msg = getX) ==> begin
    alias owner: nodes[n.peer] do
      if owner.line != E then n.msg := nak; nakClear := true;
      elsif n.msg = get then owner.line := S; n.msg := putS; handOver := shared; newHolder := i;
      else owner.line := I; n.msg := putX; handOver := moved; newHolder := i;
      end;
    end;
    n.peer := none;
  end;

  -- The directory

  rule "refuse" arrived(i) & (pending | dirty & (local & homeLine != E | !local & head = i)) ==> begin
    n.msg := nak;
  end;

  rule "forward" !pending & dirty & !local & head != i & arrived(i) ==> begin
    pending := true; n.peer := head;
  end;

  rule "serveRead" n.msg = get & !pending & arrived(i) & atHome() ==> begin
    if dirty then dirty := false; head := i; homeLine := S;
    elsif head = none then head := i;
    else n.sharer := true;
    end;
    n.msg := putS;
  end;

  rule "serveWrite" n.msg = getX & !pending & arrived(i) & atHome() ==> begin
    if !dirty & local & homeWish = read then homeMarked := true; end;
    for j: Node do
      nodes[j].awaited := !dirty & head != none & j != i & (nodes[j].sharer | j = head);
      nodes[j].sharer := false;
      if nodes[j].awaited then nodes[j].inv := sent; pending := true; end;
    end;
    local := false; dirty := true; head := i; homeLine := I; n.msg := putX;
  end;

  rule "takeAck" n.inv = acked & pending & n.awaited ==> begin
    n.inv := noInv; n.awaited := false;
    if forall j: Node do !nodes[j].awaited end then
      pending := false;
      if !dirty then local := false; end;
    end;
  end;

  rule "takeReplace" n.replaced ==> begin n.replaced := false; n.sharer := false; end;
end; end;

rule "answerHome" homePeer != none & (homeMsg = get | homeMsg = getX) ==> begin
  alias owner: nodes[homePeer] do
    if owner.line != E then homeMsg := nak; nakClear := true;
    elsif homeMsg = get then owner.line := S; homeMsg := putS;
    else owner.line := I; homeMsg := putX;
    end;
  end;
  homePeer := none;
end;

-- The home processor

rule "homeForwardRead" homeWish = nothing & !pending & dirty & homeLine = I ==> begin
  homeWish := read; pending := true; homeMsg := get; homePeer := head;
end;

rule "homeForwardWrite" homeWish = nothing & !pending & dirty & homeLine != E ==> begin
  homeWish := write; pending := true; homeMsg := getX; homePeer := head;
end;

rule "homeRead" homeWish = nothing & homeLine = I & !pending & !dirty ==> begin
  local := true; homeLine := homeMarked ? I : S; homeMarked := false;
end;

rule "homeWrite" homeWish = nothing & homeLine != E & !pending & !dirty ==> begin
  if head != none then
    for j: Node do
      nodes[j].awaited := nodes[j].sharer | j = head;
      nodes[j].inv := nodes[j].awaited ? sent : noInv;
      nodes[j].sharer := false;
    end;
    pending := true; head := none;
  end;
  local := true; dirty := true; homeMarked := false; homeLine := E;
end;

rule "homeEvictDirty" homeWish = nothing & homeLine = E ==> begin
  homeLine := I; dirty := false;
  if !pending then local := false; end;
end;

rule "homeEvictShared" homeWish = nothing & homeLine = S ==> begin homeLine := I; local := false; end;

rule "homeTakeAnswer" homeMsg = putS | homeMsg = putX | homeMsg = nak ==> begin
  if homeMsg = putS then pending := false; dirty := false; local := true; homeLine := homeMarked ? I : S; end;
  if homeMsg = putX then pending := false; local := true; head := none; homeLine := E; end;
  homeMsg := empty; homeWish := nothing; homeMarked := false;
end;

-- Messages on their way home

rule "takeNakClear" nakClear ==> begin nakClear := false; pending := false; end;
rule "takeWriteBack" writeBack ==> begin writeBack := false; dirty := false; head := none; end;

rule "takeHandOver" handOver != noHandOver ==> begin
  if handOver = shared then dirty := false; nodes[newHolder].sharer := true;
  elsif dirty then head := newHolder;
  end;
  handOver := noHandOver; newHolder := none; pending := false;
end;

invariant "oneOwner"
  forall i: Node do nodes[i].line = E -> homeLine != E & forall j: Node do i = j | nodes[j].line != E end end;
invariant "known" forall i: Node do nodes[i].line = E -> dirty end;
