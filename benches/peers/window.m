-- The same states as window.rws with `--bound 9`.
const BOUND: 9; M: 2; W: M - 1;
type Nat: 0..BOUND; Position: 0..BOUND - 1;
     Bits: record length: Nat; at: array[Position] of boolean; end;
var input, output: Bits;
    frames: record length: Nat; at: array[Position] of record no: Nat; value: boolean; end; end;
    acks: record length: Nat; at: array[Position] of Nat; end;
    acked: Nat;

procedure append(var bits: Bits; v: boolean); begin bits.at[bits.length] := v; bits.length := bits.length + 1; end;

procedure drop_frame(); begin
  for i: 0..BOUND - 2 do frames.at[i] := frames.at[i + 1]; end;
  clear frames.at[BOUND - 1]; frames.length := frames.length - 1;
end;

procedure drop_ack(); begin
  for i: 0..BOUND - 2 do acks.at[i] := acks.at[i + 1]; end;
  clear acks.at[BOUND - 1]; acks.length := acks.length - 1;
end;

startstate begin clear input; clear output; clear frames; clear acks; clear acked; end;

ruleset v: boolean do rule input.length < acked + W & input.length < BOUND ==> begin append(input, v); end; end;
ruleset i: Position do
  rule acked <= i & i < input.length & frames.length < BOUND ==> begin
    frames.at[frames.length].no := i; frames.at[frames.length].value := input.at[i]; frames.length := frames.length + 1;
  end;
end;
rule frames.length > 0 ==> begin
  if frames.at[0].no % M = output.length % M then append(output, frames.at[0].value); end;
  drop_frame();
end;
rule acks.length < BOUND ==> begin acks.at[acks.length] := output.length; acks.length := acks.length + 1; end;
rule acks.length > 0 ==> begin acked := acked + (acks.at[0] + acked * (M - 1)) % M; drop_ack(); end;
rule frames.length > 0 ==> begin drop_frame(); end;
rule acks.length > 0 ==> begin drop_ack(); end;

invariant output.length <= input.length & forall i: Position do i < output.length -> output.at[i] = input.at[i] end;
