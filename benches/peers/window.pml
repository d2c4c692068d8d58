/* The same states as window.rws with `--bound 9`. A sequence of Booleans is a length and a set of positions. */
#define BOUND 9
#define M 2
#define W (M - 1)
#define SUBMIT(v) d_step { inputs < acked + W && inputs < BOUND -> input = input | v << inputs; inputs++ }
#define SAFE assert(outputs <= inputs && output == (input & (1 << outputs) - 1))
chan frames = [BOUND] of { byte, bit };
chan acks = [BOUND] of { byte };
short input, output;
byte inputs, outputs, acked;
hidden byte no, value;

/* The window has one position, so `transmit` has at most one choice. */
active proctype Protocol() {
end:
  do
  :: SUBMIT(0) :: SUBMIT(1)
  :: d_step { acked < inputs && nfull(frames) -> frames ! acked, input >> acked & 1 }
  :: d_step { nempty(frames) -> frames ? no, value;
       if :: no % M == outputs % M -> output = output | value << outputs; outputs++ :: else fi; SAFE }
  :: d_step { nfull(acks) -> acks ! outputs }
  :: d_step { nempty(acks) -> acks ? no; acked = acked + (no + acked * (M - 1)) % M }
  :: d_step { nempty(frames) -> frames ? _, _ }
  :: d_step { nempty(acks) -> acks ? _ }
  od
}
