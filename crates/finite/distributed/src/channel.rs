//! A connection whose ends have proved to each other that they know the cluster's [`Secret`].
//!
//! The proof is the handshake `NNpsk0` of the [Noise protocol framework](https://noiseprotocol.org/noise.html), with
//! the secret as the pre-shared key. Everything after it is encrypted and authenticated, so a party that merely relays
//! the handshake can neither read nor change the data. Each Noise message is preceded by its length.
//!
//! Processes without a secret run the same handshake with a key that is public, and then skip the encryption.

use std::fmt;
use std::io::{self, Cursor, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use sha2::{Digest, Sha256};
use snow::{Builder, HandshakeState, StatelessTransportState};

const NOISE_PROTOCOL: &str = "Noise_NNpsk0_25519_ChaChaPoly_SHA256";
/// Names the protocol that follows the handshake. The handshake fails if the two ends differ in it.
const PROLOGUE: &[u8] = b"paramcheck 2";
/// The size of both handshake messages: a public key and an authentication tag.
const HANDSHAKE_BYTES: usize = 32 + TAG_BYTES;
const TAG_BYTES: usize = 16;
/// The maximum number of bytes of data in one Noise message.
const MAX_PAYLOAD: usize = u16::MAX as usize - TAG_BYTES;

/// The key that all processes of a cluster share.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Secret([u8; 32]);

impl Secret {
    /// Derives the key from the text in the hosts file. That text must be random, since a hash is fast to guess.
    pub(crate) fn new(text: &str) -> Self {
        Secret(Sha256::digest(text).into())
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Secret")
    }
}

/// One end of a connection.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Side {
    Caller,
    Listener,
}

/// The keys of one connection, and the number of messages so far in each direction. That number is the next nonce.
#[derive(Debug)]
struct Cipher {
    keys: StatelessTransportState,
    sent: AtomicU64,
    received: AtomicU64,
}

/// An established connection. At any time, only one of its clones may read, and only one may write.
#[derive(Debug)]
pub(crate) struct Channel {
    socket: TcpStream,
    /// `None` if there is no secret.
    cipher: Option<Arc<Cipher>>,
    /// The data of the last message that was received.
    unread: Cursor<Vec<u8>>,
}

impl Channel {
    /// Runs the handshake. A listener sends nothing until the caller has sent a valid message.
    ///
    /// # Errors
    /// The connection fails, or the other end does not have the same secret.
    pub(crate) fn establish(mut socket: TcpStream, side: Side, secret: Option<&Secret>) -> io::Result<Self> {
        let mut handshake = start_handshake(side, secret).map_err(invalid)?;
        let mut message = [0; HANDSHAKE_BYTES];
        while !handshake.is_handshake_finished() {
            if handshake.is_my_turn() {
                handshake.write_message(&[], &mut message).map_err(invalid)?;
                socket.write_all(&message)?;
            } else {
                socket.read_exact(&mut message)?;
                handshake.read_message(&message, &mut []).map_err(invalid)?;
            }
        }

        let keys = handshake.into_stateless_transport_mode().map_err(invalid)?;
        let cipher = Cipher { keys, sent: AtomicU64::new(0), received: AtomicU64::new(0) };
        Ok(Channel { socket, cipher: secret.map(|_| Arc::new(cipher)), unread: Cursor::default() })
    }

    /// Returns the socket, for its options and to shut it down.
    pub(crate) fn socket(&self) -> &TcpStream {
        &self.socket
    }

    /// Returns another handle to the connection. The rest of a message that is partly read stays with this one.
    pub(crate) fn try_clone(&self) -> io::Result<Self> {
        Ok(Channel {
            socket: self.socket.try_clone()?,
            cipher: self.cipher.clone(),
            unread: Cursor::default(),
        })
    }
}

fn start_handshake(side: Side, secret: Option<&Secret>) -> Result<HandshakeState, snow::Error> {
    let key = secret.map_or(&[0; 32], |secret| &secret.0);
    let builder = Builder::new(NOISE_PROTOCOL.parse()?).prologue(PROLOGUE)?.psk(0, key)?;
    match side {
        Side::Caller => builder.build_initiator(),
        Side::Listener => builder.build_responder(),
    }
}

fn invalid(error: snow::Error) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error.to_string())
}

impl Cipher {
    /// Sends at most [`MAX_PAYLOAD`] bytes as one message.
    fn send(&self, socket: &mut TcpStream, data: &[u8]) -> io::Result<()> {
        let length = u16::try_from(data.len() + TAG_BYTES).map_err(io::Error::other)?;
        let mut framed = vec![0; size_of::<u16>() + usize::from(length)];
        let (head, message) = framed.split_at_mut(size_of::<u16>());
        head.copy_from_slice(&length.to_be_bytes());

        let nonce = self.sent.fetch_add(1, Ordering::Relaxed);
        self.keys.write_message(nonce, data, message).map_err(invalid)?;
        socket.write_all(&framed)
    }

    /// Receives one message, and returns its data.
    fn receive(&self, socket: &mut TcpStream) -> io::Result<Vec<u8>> {
        let mut head = [0; size_of::<u16>()];
        socket.read_exact(&mut head)?;
        let mut message = vec![0; u16::from_be_bytes(head).into()];
        socket.read_exact(&mut message)?;

        let nonce = self.received.fetch_add(1, Ordering::Relaxed);
        let mut data = vec![0; message.len()];
        let length = self.keys.read_message(nonce, &message, &mut data).map_err(invalid)?;
        data.truncate(length);
        Ok(data)
    }
}

impl Read for Channel {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Some(cipher) = &self.cipher else { return self.socket.read(buffer) };
        while self.unread.position() == self.unread.get_ref().len() as u64 {
            self.unread = Cursor::new(cipher.receive(&mut self.socket)?);
        }
        self.unread.read(buffer)
    }
}

impl Write for Channel {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Some(cipher) = &self.cipher else { return self.socket.write(bytes) };
        let count = bytes.len().min(MAX_PAYLOAD);
        cipher.send(&mut self.socket, &bytes[..count])?;
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.socket.flush()
    }
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, TcpListener};

    use super::*;

    /// Connects two ends with these secrets over loopback.
    fn connect(caller: Option<&str>, listener: Option<&str>) -> [io::Result<Channel>; 2] {
        let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let calling = TcpStream::connect(port.local_addr().unwrap()).unwrap();
        let (listening, _) = port.accept().unwrap();
        let establish = |socket, side, secret: Option<&str>| {
            Channel::establish(socket, side, secret.map(Secret::new).as_ref())
        };

        std::thread::scope(|scope| {
            let other = scope.spawn(|| establish(listening, Side::Listener, listener));
            [establish(calling, Side::Caller, caller), other.join().unwrap()]
        })
    }

    #[test]
    fn both_ends_need_the_same_secret() {
        let secrets = [None, Some("one"), Some("other")];
        for caller in secrets {
            for listener in secrets {
                let outcomes = connect(caller, listener).map(|end| end.is_ok());
                assert_eq!(outcomes, [caller == listener; 2], "{caller:?}, {listener:?}");
            }
        }
    }

    #[test]
    fn data_of_any_length_arrives() {
        let [mut caller, mut listener] = connect(Some("one"), Some("one")).map(Result::unwrap);
        for length in [1, MAX_PAYLOAD, MAX_PAYLOAD + 1, 3 * MAX_PAYLOAD] {
            let data = Vec::from_iter((0..=u8::MAX).cycle().take(length));
            let mut received = vec![0; length];
            std::thread::scope(|scope| {
                scope.spawn(|| caller.write_all(&data).unwrap());
                listener.read_exact(&mut received).unwrap();
            });
            assert!(received == data, "{length}");

            // A clone continues with the next nonce.
            caller = caller.try_clone().unwrap();
            listener = listener.try_clone().unwrap();
        }
    }

    #[test]
    fn data_is_encrypted_and_accepted_only_once_and_unchanged() {
        const DATA: &[u8] = b"a state";
        for is_changed in [false, true] {
            let [mut caller, mut listener] = connect(Some("one"), Some("one")).map(Result::unwrap);
            caller.write_all(DATA).unwrap();
            let mut raw = [0; size_of::<u16>() + DATA.len() + TAG_BYTES];
            listener.socket().read_exact(&mut raw).unwrap();
            assert!(!raw.windows(DATA.len()).any(|window| window == DATA));

            raw[size_of::<u16>()] ^= u8::from(is_changed);
            caller.socket().write_all(&[raw, raw].concat()).unwrap();
            let mut received = [0; DATA.len()];
            assert_eq!(listener.read_exact(&mut received).is_err(), is_changed);
            assert!(listener.read_exact(&mut received).is_err());
        }
    }
}
