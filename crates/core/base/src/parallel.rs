//! A parallel loop over a slice.

use std::panic::resume_unwind;
use std::sync::{Mutex, PoisonError};
use std::thread;

use crate::limits::STACK_BYTES;

/// Calls `work` once on each item, on up to `threads` threads that share a queue. The result must not depend
/// on the order of the calls.
pub fn each<T: Send>(threads: usize, items: &mut [T], work: impl Fn(&mut T) + Sync) {
    let threads = threads.min(items.len());
    if threads <= 1 {
        return items.iter_mut().for_each(work);
    }
    let queue = Mutex::new(items.iter_mut());
    let take = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    let run = || {
        while let Some(item) = take() {
            work(item);
        }
    };
    thread::scope(|scope| {
        let mut others = Vec::new();
        for _ in 1..threads {
            // If no more threads can be started, the existing ones do the work.
            let Ok(other) = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, run) else {
                break;
            };
            others.push(other);
        }
        run();

        // Dropping a handle would detach its thread. If the thread ends at that moment, glibc reads its stack after
        // unmapping it, and the process crashes.
        for other in others {
            other.join().unwrap_or_else(|panic| resume_unwind(panic));
        }
    });
}

#[cfg(test)]
mod tests {
    use std::cell::OnceCell;
    use std::sync::{Arc, Barrier};
    use std::time::Duration;

    use super::{each, thread};

    /// A reference that its thread releases only as it ends, after a delay.
    struct Lingering(#[expect(dead_code, reason = "it only counts as a reference")] Arc<()>);

    impl Drop for Lingering {
        fn drop(&mut self) {
            thread::sleep(Duration::from_millis(50));
        }
    }

    #[test]
    fn no_thread_is_detached() {
        thread_local!(static HELD: OnceCell<Lingering> = const { OnceCell::new() });
        let shared = Arc::new(());
        let barrier = Barrier::new(3);

        each(3, &mut [(); 3], |()| {
            HELD.with(|held| {
                held.get_or_init(|| Lingering(Arc::clone(&shared)));
            });
            barrier.wait();
        });

        assert_eq!(Arc::strong_count(&shared), 2, "only the calling thread is left");
    }
}
