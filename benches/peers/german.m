-- tests/cases/rewriting/variables/german.rws with four caches, in Murphi.
--
-- No reachable state holds more than two distinct data values, so two suffice. To count states up to renaming, the
-- rule "store" keeps `latest` at 0 by exchanging the two. `none` is the undefined value.

const CACHES: 4;

type
  Cache: 1..CACHES;
  Data: 0..1;
  Request: enum {idle, share, own};

var
  serving: Request;
  client: Cache;
  owned: boolean;
  memory, latest: Data;
  caches: array [Cache] of record
    state: enum {I, S, E};
    line, downData, ackData: Data;
    request: Request;
    down: enum {empty, inv, gntS, gntE};
    acked, sharer, toInvalidate: boolean;
  end;

procedure exchange(var value: Data);
begin
  if !isundefined(value) then value := 1 - value; end;
end;

startstate begin
  serving := idle; owned := false; memory := 0; latest := 0;
  for i: Cache do
    caches[i].state := I; caches[i].request := idle; caches[i].down := empty;
    caches[i].acked := false; caches[i].sharer := false; caches[i].toInvalidate := false;
  end;
end;

ruleset i: Cache do alias c: caches[i] do
  rule "requestShared" c.state = I & c.request = idle ==> begin c.request := share; end;
  rule "requestExclusive" c.state != E & c.request = idle ==> begin c.request := own; end;

  rule "takeGrant" c.down = gntS | c.down = gntE ==> begin
    c.state := c.down = gntS ? S : E; c.line := c.downData; c.down := empty; undefine c.downData;
  end;

  rule "takeInv" c.down = inv & !c.acked ==> begin
    if c.state = E then c.ackData := c.line; end;
    c.state := I; c.down := empty; c.acked := true; undefine c.line;
  end;

  ruleset d: Data do
    rule "store" c.state = E ==> begin
      c.line := d; latest := d;
      if d = 1 then
        exchange(memory); exchange(latest);
        for j: Cache do exchange(caches[j].line); exchange(caches[j].downData); exchange(caches[j].ackData); end;
      end;
    end;
  end;

  rule "accept" serving = idle & c.request != idle ==> begin
    serving := c.request; client := i; c.request := idle;
    for j: Cache do caches[j].toInvalidate := caches[j].sharer; end;
  end;

  rule "invalidate" c.down = empty & c.toInvalidate & (serving = own | serving = share & owned) ==> begin
    c.down := inv; c.toInvalidate := false;
  end;

  rule "collect" c.acked & serving != idle ==> begin
    c.acked := false; c.sharer := false;
    if owned then owned := false; memory := c.ackData; undefine c.ackData; end;
  end;
end; end;

rule "grantShared" serving = share & caches[client].down = empty & !owned ==> begin
  caches[client].down := gntS; caches[client].downData := memory; caches[client].sharer := true;
  serving := idle; undefine client;
end;

rule "grantExclusive"
  serving = own & caches[client].down = empty & !owned & forall j: Cache do !caches[j].sharer end
==> begin
  caches[client].down := gntE; caches[client].downData := memory; caches[client].sharer := true;
  owned := true; serving := idle; undefine client;
end;

invariant "coherent"
  forall i: Cache do caches[i].state = E -> forall j: Cache do i = j | caches[j].state = I end end;
invariant "fresh"
  (!owned -> memory = latest) & forall i: Cache do caches[i].state != I -> caches[i].line = latest end;
