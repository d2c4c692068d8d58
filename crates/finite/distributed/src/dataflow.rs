//! The implementation of [`Cluster`] on timely dataflow. It passes each round to the [`worker`]s and waits
//! for the parcels that they receive.
//!
//! A round succeeds only if every worker receives a parcel of that round from every peer. After a failed
//! round, the process leaves the run and sends the reason to the others.
//!
//! A process may reach a limit between two rounds, and then leave or move on to another property. Parcels and
//! farewells therefore carry the limit that their sender has reached, so that the round fails for the same
//! reason everywhere.

use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use std::{fmt, io, thread};

use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop, StopSwitch, Work};
use timely::WorkerConfig;
use timely::communication::allocator::ProcessBuilder;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely::communication::{AllocatorBuilder, Hooks, WorkerGuards};

use crate::channel::Channel;
use crate::link::{Farewell, Link, LinkStream};
use crate::worker::{self, Envelope, Event, Order, Round};
use crate::{Folder, Problem, lock};

/// The interval at which a waiting process checks its budget.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The time that a process keeps waiting after its budget is exhausted. If the round finishes, all processes
/// stop for the same reason.
const GRACE: Duration = Duration::from_secs(10);
/// The time that an aborting process spends trying to notify the others.
const FAREWELL_TIMEOUT: Duration = Duration::from_secs(2);

/// This process's part in a distributed run. Dropping it leaves the run, once the others have received
/// everything sent.
pub struct Dataflow {
    shape: Shape,
    links: Vec<Arc<Link>>,
    folder: Option<Folder>,
    /// Set once this process has reached a limit.
    reached: StopSwitch,
    state: Mutex<State>,
}

/// The progress of a run, as seen by one process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// The number of finished rounds.
    pub rounds: u64,
    /// The number of bytes that this process has written to its connections.
    pub bytes_sent: u64,
    /// The level that the latest search reached.
    pub level: u64,
    /// The reason why a round failed, if one did.
    pub abort_reason: Option<String>,
}

struct State {
    /// `None` when the process has left.
    workers: Option<(Vec<Sender<Order>>, WorkerGuards<()>)>,
    events: Receiver<Event>,
    /// The most recently started round.
    round: Round,
    /// The farewells of the processes that have left.
    farewells: Vec<Farewell>,
    failure: Option<Failure>,
}

/// The reason why a round failed: a code for the search, and a message.
type Failure = (Stop, String);

fn at_limit(process: usize, stop: Stop) -> Failure {
    (stop, format!("process {process}: {stop}"))
}

impl Dataflow {
    /// Starts a single-process run without checkpoints. `workers` must be at least 1.
    ///
    /// # Panics
    /// If a thread cannot be created, like [`thread::spawn`].
    pub fn local(workers: usize) -> Dataflow {
        Dataflow::alone(workers, None).unwrap_or_else(|problem| panic!("{problem}"))
    }

    /// Starts a single-process run. `workers` must be at least 1.
    ///
    /// # Errors
    /// A thread cannot be created.
    pub fn alone(workers: usize, folder: Option<Folder>) -> Result<Dataflow, Problem> {
        Dataflow::start(Shape { process: 0, processes: 1, workers }, vec![None], Duration::MAX, folder)
    }

    /// Starts the workers; `sockets` lead to the other processes.
    pub(crate) fn start(
        shape: Shape,
        sockets: Vec<Option<Channel>>,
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

    /// Also watches `reached`, for limits that are not visible in the budget of any round.
    #[must_use]
    pub fn watching(mut self, reached: StopSwitch) -> Dataflow {
        self.reached = reached;
        self
    }

    /// The progress of the run.
    pub fn summary(&self) -> Summary {
        let state = lock(&self.state);
        Summary {
            rounds: state.finished(),
            bytes_sent: self.links.iter().map(|link| link.bytes_sent()).sum(),
            level: state.round.level,
            abort_reason: state.failure.clone().map(|(_, reason)| reason),
        }
    }

    /// The failure to read or write a checkpoint, if any. Such a failure ends the run.
    pub fn problem(&self) -> Option<&Problem> {
        self.folder.as_ref()?.problem()
    }

    /// The limit that has exhausted `budget`, or else a limit that this process reached earlier.
    fn limit(&self, budget: &Budget) -> Option<Stop> {
        let earlier = || Budget { switch: self.reached.clone(), ..Budget::default() }.check().err();
        end_of(budget).or_else(earlier).filter(|&stop| stop != Stop::Lost)
    }

    /// The failure of a round that another process left before finishing.
    fn left_by(&self, gone: &Farewell, budget: &Budget) -> Failure {
        match (Stop::of_code(gone.stop), self.limit(budget)) {
            (None, Some(stop)) => at_limit(self.shape.process, stop),
            (stop, _) => (stop.unwrap_or(Stop::Lost), gone.reason.clone()),
        }
    }

    /// The failure for parcels that do not all belong to the same round.
    fn out_of_step(&self, all: &[Envelope]) -> Failure {
        let limit = all
            .iter()
            .find_map(|envelope| Some(at_limit(envelope.from / self.shape.workers, envelope.limit?)));
        limit.unwrap_or_else(|| (Stop::Lost, "the processes are out of step".to_owned()))
    }

    /// Waits for the parcels that the workers receive in the current round.
    fn collect(&self, state: &mut State, budget: &Budget) -> Result<Vec<Vec<Parcel>>, Failure> {
        let Shape { process, workers, .. } = self.shape;
        let mut got = vec![Vec::new(); workers];
        let mut ended = None;

        while got.iter().any(Vec::is_empty) {
            if let Some(gone) = state.farewells.iter().find(|gone| gone.rounds < state.round.number) {
                return Err(self.left_by(gone, budget));
            }

            match state.events.recv_timeout(POLL_INTERVAL) {
                Ok(Event::Left(farewell)) => state.farewells.push(farewell),
                Ok(Event::Round(mut all)) => {
                    all.sort_unstable_by_key(|envelope| envelope.from);
                    if !all
                        .iter()
                        .filter(|envelope| envelope.round == state.round)
                        .map(|envelope| envelope.from)
                        .eq(0..self.shape.peers())
                    {
                        return Err(self.out_of_step(&all));
                    }
                    let worker = all[0].to % workers;
                    got[worker] = all.into_iter().map(|envelope| envelope.parcel).collect();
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

    /// Sends a farewell, then shuts down the workers and connections.
    fn leave(&self, state: &mut State) {
        let Some((orders, guards)) = state.workers.take() else { return };
        let process = self.shape.process;
        let limit = self.limit(&Budget::unlimited()).map(|stop| at_limit(process, stop));
        let (stop, reason) = match state.failure.clone().or(limit) {
            Some((stop, reason)) => (stop.code(), reason),
            None => (0, format!("process {process} has ended")),
        };
        // Without a failure, the links close by themselves, at the latest when they time out.
        let wait = if state.failure.is_some() { FAREWELL_TIMEOUT } else { Duration::MAX };
        let farewell = Farewell { rounds: state.finished(), reason, stop };
        let links = &self.links;
        let (leaving, left) = mpsc::channel::<()>();
        thread::scope(|scope| {
            let _ = thread::Builder::new().spawn_scoped(scope, move || {
                let _ = left.recv_timeout(wait);
                links.iter().for_each(|link| link.close());
            });
            links.iter().for_each(|link| link.send_farewell(&farewell));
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
            // A failed worker is detected while waiting for the round.
            let _ = worker.send((self.round, limit, parcels));
        }
        wake(guards);
    }
}

/// The limit that has exhausted `budget`. Ignores the work limit, which applies only to parts of a run, and
/// consumes no work.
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
    // Do not spin: between rounds, the search needs the processors.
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
            // Also stop any work that this process would continue alone.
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
