//! The [`Cluster`] on timely dataflow: it gives each round to the [`worker`]s and waits for what they get.
//!
//! A round counts only if every worker has a parcel of that very round from every peer. After one that fails, the
//! process leaves the run and tells the others why.
//!
//! A limit may strike one process between two rounds, which then leaves, or comes with another question. So parcels
//! and farewells say which limit their sender has reached, and the round fails for that reason everywhere.

use std::fmt;
use std::io;
use std::net::TcpStream;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_interface::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_text::limits::{Budget, Stop, StopSwitch, Work};
use timely::WorkerConfig;
use timely::communication::allocator::ProcessBuilder;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely::communication::{AllocatorBuilder, Hooks, WorkerGuards};

use crate::link::{Farewell, Link, LinkStream};
use crate::worker::{self, Envelope, Event, Order, Round};
use crate::{Folder, Problem, lock};

/// How often a process that waits looks at its budget.
const LOOK: Duration = Duration::from_millis(100);
/// How long it still waits when the budget has ended: if the round is finished, all end for the same reason.
const GRACE: Duration = Duration::from_secs(10);
/// How long one that breaks off tries to tell the others.
const LAST_WORDS: Duration = Duration::from_secs(2);

/// This process's part in a run. Dropping it leaves the run, once the others have all that was sent.
pub struct Dataflow {
    shape: Shape,
    links: Vec<Arc<Link>>,
    folder: Option<Folder>,
    /// Flipped once this process has reached a limit.
    reached: StopSwitch,
    state: Mutex<State>,
}

/// How far a run has come, as one process sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// How many rounds were finished.
    pub rounds: u64,
    /// What it has written to its connections.
    pub bytes_sent: u64,
    /// The level that the latest search reached.
    pub level: u64,
    /// Why a round failed, if one did.
    pub abort_reason: Option<String>,
}

struct State {
    /// `None` when the process has left.
    workers: Option<(Vec<Sender<Order>>, WorkerGuards<()>)>,
    events: Receiver<Event>,
    /// The latest that was begun.
    round: Round,
    /// Of those that are gone.
    farewells: Vec<Farewell>,
    failure: Option<Failure>,
}

/// Why a round failed, for the search and in words.
type Failure = (Stop, String);

fn at_limit(process: usize, stop: Stop) -> Failure {
    (stop, format!("process {process}: {stop}"))
}

impl Dataflow {
    /// A run of one process with so many workers, at least one, and without checkpoints.
    ///
    /// # Panics
    /// As [`thread::spawn`], if the system has no more threads.
    pub fn local(workers: usize) -> Dataflow {
        Dataflow::alone(workers, None).unwrap_or_else(|problem| panic!("{problem}"))
    }

    /// A run of one process with so many workers, at least one.
    ///
    /// # Errors
    /// The system has no more threads.
    pub fn alone(workers: usize, folder: Option<Folder>) -> Result<Dataflow, Problem> {
        Dataflow::start(Shape { process: 0, processes: 1, workers }, vec![None], Duration::MAX, folder)
    }

    /// Starts the workers; `sockets` lead to the other processes.
    pub(crate) fn start(
        shape: Shape,
        sockets: Vec<Option<TcpStream>>,
        patience: Duration,
        folder: Option<Folder>,
    ) -> Result<Dataflow, Problem> {
        let failed =
            |error| Problem::new(format!("cannot start the workers: {error}"), "try fewer --workers");
        let (report, events) = mpsc::channel();
        let others = sockets.into_iter().enumerate().filter_map(|(process, socket)| Some((process, socket?)));
        let links = others.map(|(process, socket)| Link::new(process, socket, patience, report.clone()));
        let links = links.collect::<io::Result<Vec<_>>>().map_err(failed)?;
        let workers = Some(spawn_workers(shape, &links, report).map_err(failed)?);
        let state = State { workers, events, round: Round::default(), farewells: Vec::new(), failure: None };
        Ok(Dataflow { shape, links, folder, reached: StopSwitch::default(), state: Mutex::new(state) })
    }

    /// The same, told by `reached` of limits that the budget of no round shows.
    #[must_use]
    pub fn watching(mut self, reached: StopSwitch) -> Dataflow {
        self.reached = reached;
        self
    }

    /// How far the run has come.
    pub fn summary(&self) -> Summary {
        let state = lock(&self.state);
        Summary {
            rounds: state.finished(),
            bytes_sent: self.links.iter().map(|link| link.bytes_sent()).sum(),
            level: state.round.level,
            abort_reason: state.failure.clone().map(|(_, reason)| reason),
        }
    }

    /// The checkpoint that this process could not read or write, if there was one. That ends the run.
    pub fn problem(&self) -> Option<&Problem> {
        self.folder.as_ref()?.problem()
    }

    /// The limit that ends `budget`, or else one that this process has reached before.
    fn limit(&self, budget: &Budget) -> Option<Stop> {
        let earlier = || Budget { switch: self.reached.clone(), ..Budget::default() }.check().err();
        end_of(budget).or_else(earlier).filter(|&stop| stop != Stop::Lost)
    }

    /// Why a round fails that another process has not stayed for.
    fn left_by(&self, gone: &Farewell, budget: &Budget) -> Failure {
        match (Stop::of_code(gone.stop), self.limit(budget)) {
            (None, Some(own)) => at_limit(self.shape.process, own),
            (stop, _) => (stop.unwrap_or(Stop::Lost), gone.reason.clone()),
        }
    }

    /// Why these are not the parcels of one round.
    fn out_of_step(&self, all: &[Envelope]) -> Failure {
        let limit = all.iter().find_map(|one| Some(at_limit(one.from / self.shape.workers, one.limit?)));
        limit.unwrap_or_else(|| (Stop::Lost, "the processes are out of step".to_owned()))
    }

    /// Waits for what the workers get in the round that was begun.
    fn collect(&self, state: &mut State, budget: &Budget) -> Result<Vec<Vec<Parcel>>, Failure> {
        let Shape { process, workers, .. } = self.shape;
        let (mut got, mut ended) = (vec![Vec::new(); workers], None);
        while got.iter().any(Vec::is_empty) {
            if let Some(gone) = state.farewells.iter().find(|gone| gone.rounds < state.round.number) {
                return Err(self.left_by(gone, budget));
            }
            match state.events.recv_timeout(LOOK) {
                Ok(Event::Left(farewell)) => state.farewells.push(farewell),
                Ok(Event::Round(mut all)) => {
                    all.sort_unstable_by_key(|one| one.from);
                    if !all
                        .iter()
                        .filter(|one| one.round == state.round)
                        .map(|one| one.from)
                        .eq(0..self.shape.peers())
                    {
                        return Err(self.out_of_step(&all));
                    }
                    let worker = all[0].to % workers;
                    got[worker] = all.into_iter().map(|one| one.parcel).collect();
                }
                Err(RecvTimeoutError::Timeout) if state.is_working() => {
                    if let Some(stop) = end_of(budget)
                        && ended.get_or_insert_with(Instant::now).elapsed() > GRACE
                    {
                        return Err(at_limit(process, stop));
                    }
                }
                Err(_) => return Err((Stop::Lost, format!("a worker of process {process} has failed"))),
            }
        }
        Ok(got)
    }

    /// Says farewell, and ends workers and connections.
    fn leave(&self, state: &mut State) {
        let Some((orders, guards)) = state.workers.take() else { return };
        let process = self.shape.process;
        let limit = self.limit(&Budget::unlimited()).map(|stop| at_limit(process, stop));
        let (stop, reason) = match state.failure.clone().or(limit) {
            Some((stop, reason)) => (stop.code(), reason),
            None => (0, format!("process {process} has ended")),
        };
        // Without a failure the links end by themselves, if only because their patience does.
        let wait = if state.failure.is_some() { LAST_WORDS } else { Duration::MAX };
        let (farewell, links) = (Farewell { rounds: state.finished(), reason, stop }, &self.links);
        let (leaving, left) = mpsc::channel::<()>();
        thread::scope(|scope| {
            let _ = thread::Builder::new().spawn_scoped(scope, move || {
                let _ = left.recv_timeout(wait);
                links.iter().for_each(|link| link.close());
            });
            links.iter().for_each(|link| link.say(&farewell));
            drop(orders);
            wake(&guards);
            guards.join();
            drop(leaving);
        });
    }
}

impl State {
    fn finished(&self) -> u64 {
        self.round.number - u64::from(self.failure.is_some())
    }

    fn is_working(&self) -> bool {
        self.workers.iter().flat_map(|(_, guards)| guards.guards()).all(|thread| !thread.is_finished())
    }

    fn advance(&mut self, stamp: Stamp) {
        let level = stamp.level.map_or(self.round.level, |level| level as u64);
        let search = self.round.search + u64::from(level < self.round.level);
        let number = self.round.number + 1;
        self.round = Round { search, level, number, job: stamp.job, is_in_level: stamp.level.is_some() };
    }

    fn send(&self, limit: Option<Stop>, parcels: Vec<Vec<Parcel>>) {
        let Some((orders, guards)) = &self.workers else { return };
        for (worker, parcels) in orders.iter().zip(parcels) {
            // A worker that has failed is noticed in the wait.
            let _ = worker.send((self.round, limit, parcels));
        }
        wake(guards);
    }
}

/// Why a budget has ended. Work is counted for parts of a run: its end is not that of the run, and a look takes none.
fn end_of(budget: &Budget) -> Option<Stop> {
    Budget { work: Work::default(), ..budget.clone() }.check().err()
}

fn wake(guards: &WorkerGuards<()>) {
    guards.guards().iter().for_each(|worker| worker.thread().unpark());
}

fn spawn_workers(
    shape: Shape,
    links: &[Arc<Link>],
    events: Sender<Event>,
) -> io::Result<(Vec<Sender<Order>>, WorkerGuards<()>)> {
    let mut streams =
        links.iter().map(|link| LinkStream::of(link).map(Some)).collect::<io::Result<Vec<_>>>()?;
    streams.insert(shape.process, None);
    let hooks = Hooks::default();
    let within = ProcessBuilder::new_typed_vector(shape.workers, hooks.refill.clone(), None);
    let (builders, network) =
        initialize_networking_from_sockets(within, streams, shape.process, shape.workers, hooks)?;
    let channels = (0..shape.workers).map(|_| mpsc::channel());
    let (orders, inboxes): (Vec<_>, Vec<_>) =
        channels.map(|(order, inbox)| (order, Mutex::new(inbox))).unzip();
    let builders = builders.into_iter().map(AllocatorBuilder::Tcp).collect();
    // Between rounds the search needs the processors.
    let config = WorkerConfig::default().idle_spin(Duration::ZERO);
    let guards = timely::execute::execute_from(builders, Box::new(network), config, move |worker| {
        let inbox = lock(&inboxes[worker.index() % shape.workers]);
        worker::serve(worker, &inbox, events.clone());
    });
    Ok((orders, guards.map_err(io::Error::other)?))
}

impl Cluster for Dataflow {
    fn shape(&self) -> Shape {
        self.shape
    }

    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        let mut state = lock(&self.state);
        if let Some((stop, _)) = state.failure {
            return Err(stop);
        }
        state.advance(stamp);
        let got = match self.problem() {
            Some(problem) => Err((Stop::Lost, format!("process {}: {problem}", self.shape.process))),
            None => {
                state.send(self.limit(budget), parcels);
                self.collect(&mut state, budget)
            }
        };
        got.map_err(|(stop, reason)| {
            state.failure = Some((stop, reason));
            self.leave(&mut state);
            // What this process would go on to do alone ends too.
            budget.switch.stop(stop);
            stop
        })
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        self.folder.as_ref().map(|folder| folder as &dyn Checkpoints)
    }
}

impl Drop for Dataflow {
    fn drop(&mut self) {
        self.leave(&mut lock(&self.state));
    }
}

impl fmt::Debug for Dataflow {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Dataflow").field("shape", &self.shape).finish_non_exhaustive()
    }
}
