//! The connection to one other process, as a stream that never fails.
//!
//! Timely panics if a socket fails, and waits forever if a socket is silent. Its bytes are therefore wrapped
//! in frames, which can be interleaved with heartbeats and a [`Farewell`]. Timely reads only whole messages.
//! If the other process is lost, timely reads a regular end-of-stream message, and the loss is reported as an
//! [`Event`].

use std::io::{self, BufReader, BufWriter, ErrorKind, Read, Write};
use std::net::Shutdown;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use paramcheck_base::limits::Stop;
use serde::{Deserialize, Serialize};
use timely::communication::allocator::zero_copy::stream::Stream;
use timely::communication::networking::MessageHeader;

use crate::channel::Channel;
use crate::lock;
use crate::worker::Event;

/// The time between two heartbeats, which are frames without data.
const HEARTBEAT: Duration = Duration::from_millis(200);
/// The size of a frame header: one byte for the kind and four for the length.
const HEAD: usize = 5;
const DATA: u8 = 0;
const FAREWELL: u8 = 1;
const MAX_FRAME: usize = 1 << 20;
/// Timely's end-of-stream message.
const END: MessageHeader =
    MessageHeader { channel: 0, source: 0, target_lower: 0, target_upper: 0, length: 0, seqno: 0 };

/// The message that a process sends when it leaves.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Farewell {
    /// The number of rounds that the sender has finished. The others can finish these rounds too.
    pub(crate) rounds: u64,
    /// The reason why the sender leaves.
    pub(crate) reason: String,
    /// The reason as a [`Stop::code`], or 0 if the process has finished its work.
    pub(crate) stop: u8,
}

#[derive(Debug)]
pub(crate) struct Link {
    /// The process at the other end.
    process: usize,
    channel: Channel,
    writer: Mutex<BufWriter<Channel>>,
    sent: AtomicU64,
    patience: Duration,
    events: Sender<Event>,
}

impl Link {
    /// Takes over a connection, and starts its heartbeats.
    pub(crate) fn new(
        process: usize,
        channel: Channel,
        patience: Duration,
        events: Sender<Event>,
    ) -> io::Result<Arc<Link>> {
        channel.socket().set_nodelay(true)?;
        channel.socket().set_read_timeout(Some(patience))?;
        let writer = Mutex::new(BufWriter::new(channel.try_clone()?));
        let link = Arc::new(Link { process, channel, writer, sent: AtomicU64::new(0), patience, events });
        let beating = Arc::downgrade(&link);
        thread::Builder::new().spawn(move || {
            while beating.upgrade().is_some_and(|link| link.send(DATA, &[]).is_ok()) {
                thread::sleep(HEARTBEAT);
            }
        })?;
        Ok(link)
    }

    pub(crate) fn bytes_sent(&self) -> u64 {
        self.sent.load(Ordering::Relaxed)
    }

    pub(crate) fn send_farewell(&self, farewell: &Farewell) {
        let Ok(message) = serde_json::to_vec(farewell) else { unreachable!("a farewell is plain data") };
        // The peer may be gone already.
        let _ = self.send(FAREWELL, &message);
    }

    /// Closes the connection, which unblocks all pending reads and writes.
    pub(crate) fn close(&self) {
        let _ = self.channel.socket().shutdown(Shutdown::Both);
    }

    fn send(&self, kind: u8, bytes: &[u8]) -> io::Result<()> {
        let mut writer = lock(&self.writer);
        self.sent.fetch_add((HEAD + bytes.len()) as u64, Ordering::Relaxed);
        writer.write_all(&[kind])?;
        writer.write_all(&(bytes.len() as u32).to_le_bytes())?;
        writer.write_all(bytes)?;
        writer.flush()
    }

    fn report_loss(&self, error: &io::Error) {
        let Link { process, patience, .. } = self;
        let reason = match error.kind() {
            ErrorKind::WouldBlock => {
                format!("process {process} was silent for {} s (--patience)", patience.as_secs_f64())
            }
            _ => format!("the connection to process {process} was lost"),
        };
        let _ = self.events.send(Event::Left(Farewell { rounds: 0, reason, stop: Stop::Lost.code() }));
    }
}

/// A [`Link`] as a stream for timely. Only one of its clones may read.
pub(crate) struct LinkStream {
    link: Arc<Link>,
    reader: BufReader<Channel>,
    /// The received bytes. Timely has read them up to `given`; complete messages extend to `whole`.
    received: Vec<u8>,
    given: usize,
    whole: usize,
    is_over: bool,
}

impl LinkStream {
    pub(crate) fn of(link: &Arc<Link>) -> io::Result<Self> {
        let (link, reader) = (Arc::clone(link), BufReader::new(link.channel.try_clone()?));
        Ok(LinkStream { link, reader, received: Vec::new(), given: 0, whole: 0, is_over: false })
    }

    /// Waits for at least one more message.
    fn refill(&mut self) -> io::Result<()> {
        self.received.drain(..self.whole);
        (self.given, self.whole) = (0, 0);
        while self.whole == 0 {
            if let Err(error) = self.read_frame() {
                self.link.report_loss(&error);
                self.received.clear();
                END.write_to(&mut self.received)?;
            }
            while !self.is_over
                && let Some(header) = MessageHeader::try_read(&self.received[self.whole..])
            {
                self.whole += header.required_bytes();
                self.is_over = header.length == 0;
            }
        }
        if self.is_over {
            // A departing process waits for this close, which confirms that all its data has arrived.
            self.link.close();
        }
        Ok(())
    }

    fn read_frame(&mut self) -> io::Result<()> {
        let mut head = [0; HEAD];
        self.reader.read_exact(&mut head)?;
        let [kind, length @ ..] = head;
        let length = u32::from_le_bytes(length);
        let mut frame = (&mut self.reader).take(length.into());
        if kind == FAREWELL {
            let _ = self.link.events.send(Event::Left(serde_json::from_reader(frame)?));
        } else if frame.read_to_end(&mut self.received)? < length as usize {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }
}

impl Read for LinkStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.given == self.whole && !self.is_over {
            self.refill()?;
        }
        let count = (&self.received[self.given..self.whole]).read(buffer)?;
        self.given += count;
        Ok(count)
    }
}

impl Write for LinkStream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = bytes.len().min(MAX_FRAME);
        if self.link.send(DATA, &bytes[..count]).is_err() {
            // Nothing may follow a partial frame. The reader reports the loss.
            let _ = self.link.channel.socket().shutdown(Shutdown::Write);
        }
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Stream for LinkStream {
    fn try_clone(&self) -> io::Result<Self> {
        LinkStream::of(&self.link)
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.link.channel.socket().set_nonblocking(nonblocking)
    }

    fn shutdown(&self, how: Shutdown) -> io::Result<()> {
        self.link.channel.socket().shutdown(how).or(Ok(()))
    }
}
