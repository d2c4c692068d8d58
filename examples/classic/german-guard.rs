// German's directory protocol, without its channels. The home takes one request, revokes one
// client after the other, and grants when it sees no client in the way.
//
// Source: Steven German's challenge, published by Pnueli, Ruah and Zuck, Automatic deductive
// verification with invisible invariants, TACAS 2001.
// Known: coherent for any number of clients (the same paper, with channels).
//
// Answer: all proved. A copy is granted only when no other is in its way.

component Home {
    states idle, serves, servee;
    init idle;
    idle -takes-> serves;
    idle -takee-> servee;
    serves -grants-> idle;
    servee -grante-> idle;
    guard revokes: serves;
    guard revokee: servee;
}

component Client {
    states i, s, e, ws, we;
    init i;
    i -asks-> ws;
    i, s -aske-> we;
    ws -gets-> s;
    we -gete-> e;
    e -loses-> i;
    s, e -losee-> i;
    s, e -> i;
    guard clean: i, s, ws, we; // nobody exclusive
    guard empty: i, ws, we; // nobody has it
}

link client(c, h) =
    <asks(c) takes(h) + aske(c) takee(h) + revokes(h) loses(c) + revokee(h) losee(c)
      + grants(h) gets(c) all clean + grante(h) gete(c) all empty>;

System() <- new h . (Home(h), Clients(h));
Clients(h) <- new c . <client(c, h)> (Client(c), Clients(h)) | new c . <client(c, h)> (Client(c));

error exclusive2 = #e >= 2;
error incoherent = #e >= 1 & #s >= 1;
