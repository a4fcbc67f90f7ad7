//! `shelf`: queues in the memory of the host. An input and an output with the same options share a queue.
//!
//! Each `unsafe` block reads a pointer from the host, which the ABI keeps valid for the call.

mod abi;
mod consumer;
mod publisher;

use abi::Text;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A copy of a message. The metadata block is carried as it is.
struct Stored {
    id: [u8; 16],
    payload: Option<Vec<u8>>,
    metadata: Option<Vec<u8>>,
}

type Queue = Arc<Mutex<VecDeque<Stored>>>;

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The options are JSON that is valid against the schema. A plugin with more of them would parse it, for example with serde_json.
fn queue_for(options: &[u8]) -> Queue {
    static ALL: Mutex<Vec<(Vec<u8>, Queue)>> = Mutex::new(Vec::new());
    let mut all = lock(&ALL);
    if let Some((_, queue)) = all.iter().find(|(key, _)| key == options) {
        return queue.clone();
    }
    let queue = Queue::default();
    all.push((options.to_vec(), queue.clone()));
    queue
}

/// No call is ever pending, so there is nothing to cancel.
unsafe extern "C" fn cancel<T>(_instance: *mut T, _operation: u64) {}

unsafe extern "C" fn free<T>(instance: *mut T) {
    drop(unsafe { Box::from_raw(instance) });
}

unsafe extern "C" fn promises(question: *mut abi::Promise) -> abi::Status {
    let (side, answer) = unsafe { ((*question).side, &mut *(*question).promises) };
    if side == abi::CONSUMER {
        answer.flags = abi::ACKNOWLEDGES | abi::NEEDS_POLLING;
        answer.dispositions = 1 << abi::ACK;
    } else {
        answer.flags = abi::ORDERED;
    }
    abi::OK
}

unsafe extern "C" fn create(call: *mut abi::Create) -> abi::Status {
    let call = unsafe { &mut *call };
    let queue = queue_for(unsafe { call.config.bytes() });
    call.made = match call.side {
        abi::CONSUMER => Box::into_raw(consumer::Consumer::new(queue)).cast(),
        _ => Box::into_raw(publisher::Publisher::new(queue)).cast(),
    };
    abi::OK
}

const SCHEMA: &str = r#"{
  "type": "object",
  "description": "A queue in the memory of the host.",
  "properties": {"name": {"type": "string", "description": "The name of the queue."}},
  "required": ["name"],
  "additionalProperties": false
}"#;

static FACTORY: abi::Factory = abi::Factory {
    struct_size: size_of::<abi::Factory>() as u32,
    kind: abi::ENDPOINT,
    sides: abi::CONSUMER | abi::PUBLISHER,
    reserved: 0,
    name: Text::new("shelf"),
    schema: Text::new(SCHEMA),
    promises,
    create,
};

static PLUGIN: abi::Plugin = abi::Plugin {
    struct_size: size_of::<abi::Plugin>() as u32,
    draft: 1,
    name: Text::new("shelf"),
    version: Text::new(env!("CARGO_PKG_VERSION")),
    licence: Text::new("Apache-2.0"),
    factories: &&FACTORY,
    factory_count: 1,
    reserved: 0,
    table: None,
};

#[unsafe(no_mangle)]
extern "C" fn mqb_plugin_v1() -> &'static abi::Plugin {
    &PLUGIN
}
