// A BROADCAST: one step that moves all others. Who takes the floor silences the rest of the room,
// and a bell silences all rooms.
//
// Answer: nobody speaks or waits during a break, and nothing gets stuck.

component Bell {
    states session, break;
    init session;
    session -ring-> break;
    break -> session;
    guard open: session;
}

component Guest {
    states silent, waiting, speaking;
    init silent;
    silent -raise-> waiting;
    silent, waiting -speak-> speaking;
    * -hush-> silent;
}

link guest(x) = <raise(x) some open + speak(x) some open all hush within Room>;

House() <- new b . <ring(b) all hush in Rooms> (Bell(b), Rooms());
Rooms() <- (Room(), Rooms()) | (Room());
Room() <- (Guests());
Guests() <- new x . <guest(x)> (Guest(x), Guests()) | new x . <guest(x)> (Guest(x));

error noise = #break >= 1 & #waiting + #speaking >= 1;
