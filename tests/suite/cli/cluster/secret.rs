//! Only the processes that know the secret take part in a search. All connections are on the loopback interface.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};

use super::super::{file, folder, run};
use super::faults::{assert_reports, until};
use super::{Hosts, wait};

const SECRET: &str = "0123456789abcdef0123456789abcdef";
const WRONG: &str = "0123456789abcdef0123456789abcdee";

const CALL: [&str; 6] =
    ["check", "examples/philosophers/alt-philo-sym.rws", "--size", "8", "--error", "deadlock"];

#[test]
fn a_process_with_a_wrong_or_missing_secret_changes_no_result() {
    let expected = run(&CALL).output;
    let patient = [&CALL[..], &["--patience", "3600"]].concat();
    let impatient = [&CALL[..], &["--patience", "1"]].concat();

    for (secret, odd) in [(Some(SECRET), Some(WRONG)), (Some(SECRET), None), (None, Some(SECRET))] {
        let hosts = Hosts::new(2).with_secret(secret);
        let first = hosts.start(&patient, 0);
        until(|| TcpStream::connect(&hosts.addresses[0]).is_ok());

        let outsider = wait([hosts.with_secret(odd).start(&impatient, 1)]);
        assert_reports(&outsider, 3, "the same secret");
        assert_eq!(outsider[0].output, "");

        for run in wait([first, hosts.start(&patient, 1)]) {
            assert_eq!((run.code, &run.output), (1, &expected), "{run:?}");
        }
    }
}

/// Sends `bytes`, and returns everything that the other end sends before it closes the connection.
fn exchange(mut socket: TcpStream, bytes: &[u8]) -> Vec<u8> {
    socket.write_all(bytes).unwrap();
    // The other end may have reset the connection already.
    let _ = socket.shutdown(Shutdown::Write);
    let mut received = Vec::new();
    let _ = socket.read_to_end(&mut received);
    received
}

#[test]
fn a_connection_without_the_secret_gets_no_data() {
    /// A public key and an authentication tag.
    const HANDSHAKE_BYTES: usize = 48;

    let hosts = Hosts::new(2).with_secret(Some(SECRET));
    let call = [&CALL[..], &["--patience", "3600"]].concat();
    let stand_in = TcpListener::bind(&hosts.addresses[1]).unwrap();
    let first = hosts.start(&call, 0);

    let opening = exchange(stand_in.accept().unwrap().0, &[7; HANDSHAKE_BYTES]);
    assert_eq!(opening.len(), HANDSHAKE_BYTES);
    drop(stand_in);

    let connect = || TcpStream::connect(&hosts.addresses[0]).unwrap();
    assert!(exchange(connect(), &[]).is_empty());
    assert!(exchange(connect(), &[7; HANDSHAKE_BYTES]).is_empty());
    // A repeated first message gets the second, and nothing after it.
    assert_eq!(exchange(connect(), &opening).len(), HANDSHAKE_BYTES);

    assert_reports(&wait([first, hosts.start(&call, 1)]), 1, "level");
}

#[test]
fn a_wrong_secret_line_is_reported_but_not_quoted() {
    let text = format!("127.0.0.1:1\nsecret = {SECRET}\nsecret = {SECRET}\n");
    let hosts = file(&folder("cluster-secret"), "hosts", text);
    let errors = run(&[&CALL[..], &["--hosts", &hosts, "--process", "0"]].concat()).errors_of(2);
    assert!(errors.contains("hosts:3:1") && !errors.contains(SECRET), "{errors}");
}
