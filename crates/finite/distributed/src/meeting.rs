//! The handshake. Processes may start in any order, and reject each other if their identities differ.
//!
//! Each process opens a [`Channel`] to every other, and both ends send a [`Hello`]. Of the two channels between a
//! pair, the one opened by the higher-numbered process is kept. A process that rejects the run still waits
//! for the rest, so that they learn the reason. A connection without the secret is ignored.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{self, Sender};
use std::sync::{Arc, Weak};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_base::cluster::Shape;
use serde::{Deserialize, Serialize};

use crate::channel::{Channel, Side};
use crate::hosts::{is_local, is_loopback};
use crate::{Dataflow, Folder, Hosts, Identity, Problem};

/// The interval for polling the listener, which is also the minimum pause between connection attempts, and
/// the maximum pause.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
const MAX_PAUSE: Duration = Duration::from_millis(500);
/// The timeout of one connection attempt.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// A process that cannot listen spends the timeout divided by this number notifying the others. Its own user
/// is waiting for the error too.
const REPORTING_FRACTION: u32 = 12;
/// The time after which the missing processes are reported to the user.
const NOTICE: Duration = Duration::from_secs(3);

/// The parameters with which a process joins a run.
#[derive(Clone, Debug)]
pub struct Meeting {
    /// All processes.
    pub hosts: Hosts,
    /// The index of this process in `hosts`.
    pub process: usize,
    /// The number of workers per process.
    pub workers: usize,
    /// The other data that must agree among all processes.
    pub identity: Identity,
    /// The timeout for another process to connect, and later for its silence. At least one second.
    pub patience: Duration,
}

/// The reason why a run does not start.
#[derive(Debug, thiserror::Error)]
pub enum NotMet {
    /// The processes differ, or one of them cannot take part.
    #[error(transparent)]
    Rejected(#[from] Problem),
    /// Some processes did not connect in time.
    #[error(transparent)]
    Missing(Problem),
}

#[derive(Debug, Serialize, Deserialize)]
struct Hello {
    process: usize,
    /// Distinguishes two processes that claim the same number.
    nonce: u64,
    identity: Identity,
    /// The reason why the sender cannot take part, if any.
    problem: Option<Problem>,
}

/// Another process, with the connection if that is the one to keep.
type Greeted = (Hello, Option<Channel>);

impl Meeting {
    /// Waits for all other processes. `folder` is the result of opening this process's checkpoints; a failure
    /// is reported to the others. If the wait is long, `waiting` is called once with the missing processes.
    ///
    /// # Errors
    /// See [`NotMet`].
    ///
    /// # Panics
    /// If `process` is not among the hosts.
    pub fn join(
        &self,
        folder: Result<Option<Folder>, Problem>,
        waiting: impl FnOnce(&str),
    ) -> Result<Dataflow, NotMet> {
        let addresses = self.hosts.addresses();
        let process = self.process;
        let mut identity = self.identity.clone();
        identity.add("--workers", &self.workers.to_string());
        identity.add("the hosts", &addresses.join("\n"));
        let listener = listen(&self.hosts, process);
        let problem = listener.as_ref().err().or(folder.as_ref().err()).cloned();
        let own_hello = Hello { process, nonce: RandomState::new().hash_one(process), identity, problem };
        let sockets = self.gather(&Arc::new(own_hello), listener.ok(), waiting)?;
        let shape = Shape { process, processes: addresses.len(), workers: self.workers };
        Ok(Dataflow::start(shape, sockets, self.patience, folder?)?)
    }

    /// Establishes a connection to each other process.
    fn gather(
        &self,
        own_hello: &Arc<Hello>,
        listener: Option<TcpListener>,
        waiting: impl FnOnce(&str),
    ) -> Result<Vec<Option<Channel>>, NotMet> {
        let begin = Instant::now();
        let addresses = self.hosts.addresses();
        let patience = if listener.is_some() {
            self.patience
        } else {
            CONNECT_TIMEOUT.max(self.patience / REPORTING_FRACTION)
        };

        let (found, greeted) = mpsc::channel();
        let greeter =
            Greeter { own: Arc::downgrade(own_hello), hosts: Arc::new(self.hosts.clone()), patience, found };
        for process in 0..addresses.len() {
            // A process that occupies our port may have been given our number too.
            if process != self.process || listener.is_none() {
                greeter.spawn(move |greeter| greeter.call(process));
            }
        }

        let mut sockets: Vec<_> = addresses.iter().map(|_| None).collect();
        let mut others = BTreeMap::new();
        let mut waiting = Some(waiting);
        loop {
            if let Some(Ok((socket, _))) = listener.as_ref().map(TcpListener::accept) {
                greeter.spawn(move |greeter| drop(greeter.greet(socket, Side::Listener)));
            }
            if let Ok((hello, socket)) = greeted.recv_timeout(POLL_INTERVAL) {
                if let Some(place @ None) = sockets.get_mut(hello.process) {
                    *place = socket;
                }
                others.insert((hello.process, hello.nonce), hello);
            }

            let is_late = begin.elapsed() > patience;
            match (objection(own_hello, others.values()), self.missing(&sockets)) {
                (Some(problem), _) if is_late || others.len() + 1 >= addresses.len() => {
                    return Err(problem.into());
                }
                (_, None) => return Ok(sockets),
                (_, Some(missing)) if is_late => {
                    let message = format!("no response from {missing} within {} s", patience.as_secs_f64());
                    let help = "run the same command on each host with its own --process, and make sure that all hosts files \
                                have the same secret and no firewall blocks the ports; --patience SECONDS waits longer";
                    return Err(NotMet::Missing(Problem::new(message, help)));
                }
                (_, Some(missing)) => {
                    if begin.elapsed() > NOTICE
                        && let Some(notify) = waiting.take()
                    {
                        notify(&missing);
                    }
                }
            }
        }
    }

    fn missing(&self, sockets: &[Option<Channel>]) -> Option<String> {
        let missing = (0..sockets.len()).filter(|&other| other != self.process && sockets[other].is_none());
        let names: Vec<_> =
            missing.map(|other| format!("process {other} ({})", self.hosts.addresses()[other])).collect();
        (!names.is_empty()).then(|| names.join(", "))
    }
}

/// The reason why these processes cannot work together, if any.
fn objection<'a>(
    own_hello: &'a Hello,
    mut others: impl Iterator<Item = &'a Hello> + Clone,
) -> Option<Problem> {
    let mut numbers: Vec<_> = others.clone().chain([own_hello]).map(|hello| hello.process).collect();
    numbers.sort_unstable();
    if let Some(pair) = numbers.windows(2).find(|pair| pair[0] == pair[1]) {
        let message = format!("two processes were started with --process {}", pair[0]);
        return Some(Problem::new(
            message,
            "give each process the position of its host in the hosts file, counting from 0",
        ));
    }
    let about =
        |Hello { process, identity, problem, .. }: &Hello| match own_hello.identity.difference(identity) {
            Some(what) => Some(Problem::new(
                format!("process {process} differs from this one in: {what}"),
                "copy one executable and the same files to all machines, and change nothing but --process",
            )),
            None => problem
                .as_ref()
                .map(|problem| Problem::new(format!("process {process}: {problem}"), &problem.help)),
        };
    own_hello.problem.clone().or_else(|| others.find_map(about))
}

/// Listens at the address of `process`, and at no other.
fn listen(hosts: &Hosts, process: usize) -> Result<TcpListener, Problem> {
    let address = &hosts.addresses()[process];
    let failed = |error: io::Error| {
        let help = "check that this address belongs to this machine (--process counts from 0) and that the port is free";
        Problem::new(format!("cannot listen at {address}: {error}"), help)
    };
    let mut places = hosts.resolve(process).map_err(failed)?;

    // Many machines resolve their own name to a loopback address.
    let is_remote = |other| hosts.resolve(other).is_ok_and(|places| !places.iter().all(is_local));
    if !is_loopback(address) && places.iter().any(is_local) && (0..hosts.addresses().len()).any(is_remote) {
        places = reachable_from_outside(address, places)?;
    }

    let listener = TcpListener::bind(&places[..]).map_err(failed)?;
    listener.set_nonblocking(true).map_err(failed)?;
    Ok(listener)
}

/// Drops the loopback addresses from the `places` of a host name.
fn reachable_from_outside(address: &str, mut places: Vec<SocketAddr>) -> Result<Vec<SocketAddr>, Problem> {
    places.retain(|place| !is_local(place));
    if places.is_empty() {
        let message =
            format!("{address} is a loopback address on its own machine, so the others cannot reach it");
        return Err(Problem::new(message, "write that machine's IP address in all hosts files"));
    }
    Ok(places)
}

/// Performs each handshake on its own thread, so that a silent connection blocks no other.
#[derive(Clone)]
struct Greeter {
    /// Expires when the meeting is over.
    own: Weak<Hello>,
    hosts: Arc<Hosts>,
    patience: Duration,
    found: Sender<Greeted>,
}

impl Greeter {
    fn spawn(&self, work: impl FnOnce(Greeter) + Send + 'static) {
        let greeter = self.clone();
        // If no thread can be created, the handshake is skipped and the process is reported as missing.
        let _ = thread::Builder::new().spawn(move || work(greeter));
    }

    fn call(&self, process: usize) {
        let mut pause = POLL_INTERVAL;
        while self.own.strong_count() > 0 {
            let places = self.hosts.resolve(process).into_iter().flatten();
            let mut sockets =
                places.filter_map(|place| TcpStream::connect_timeout(&place, CONNECT_TIMEOUT).ok());
            if sockets.any(|socket| self.greet(socket, Side::Caller).is_ok()) {
                return;
            }
            thread::sleep(pause);
            pause = MAX_PAUSE.min(pause + POLL_INTERVAL);
        }
    }

    fn greet(&self, socket: TcpStream, side: Side) -> io::Result<()> {
        socket.set_nonblocking(false)?;
        socket.set_read_timeout(Some(self.patience))?;
        let mut channel = Channel::establish(socket, side, self.hosts.secret())?;

        let own_hello = self.own.upgrade().ok_or(io::ErrorKind::TimedOut)?;
        let text = serde_json::to_vec(&*own_hello)?;
        let process = own_hello.process;
        let nonce = own_hello.nonce;
        drop(own_hello);

        // The first message of the handshake can be replayed, so the listener waits for the caller's `Hello`.
        if side == Side::Caller {
            send_hello(&mut channel, &text)?;
        }
        let other = receive_hello(&mut channel)?;
        if side == Side::Listener {
            send_hello(&mut channel, &text)?;
        }

        // Two lines of the hosts file may lead to this process.
        if other.nonce == nonce {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        let kept = ((side == Side::Caller) == (process > other.process)).then_some(channel);
        self.found.send((other, kept)).map_err(|_| io::ErrorKind::TimedOut.into())
    }
}

/// Sends a serialized [`Hello`], preceded by its length.
fn send_hello(channel: &mut Channel, text: &[u8]) -> io::Result<()> {
    let length = u16::try_from(text.len()).map_err(io::Error::other)?;
    channel.write_all(&[&length.to_le_bytes(), text].concat())
}

fn receive_hello(channel: &mut Channel) -> io::Result<Hello> {
    let mut length = [0; size_of::<u16>()];
    channel.read_exact(&mut length)?;
    let mut text = vec![0; u16::from_le_bytes(length).into()];
    channel.read_exact(&mut text)?;
    Ok(serde_json::from_slice(&text)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    // Only the resolver of Unix reads `127.1`, which Rust takes for a name, without asking a name server.
    #[cfg(unix)]
    #[test]
    fn a_name_of_a_loopback_address_is_not_widened() {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let hosts = Hosts::parse(&format!("127.1:{port}\nsecret = {}", "x".repeat(32))).unwrap();
        assert!(listen(&hosts, 0).unwrap().local_addr().unwrap().ip().is_loopback());
    }

    #[test]
    fn a_name_that_others_cannot_reach_is_rejected() {
        let [local, outer]: [SocketAddr; 2] =
            ["127.0.1.1:1", "192.0.2.1:1"].map(|place| place.parse().unwrap());
        assert_eq!(reachable_from_outside("left:1", vec![local, outer]), Ok(vec![outer]));
        assert!(reachable_from_outside("left:1", vec![local]).unwrap_err().help.contains("IP address"));
    }
}
