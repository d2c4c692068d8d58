//! Instances of protocols as guarded commands on packed states.
