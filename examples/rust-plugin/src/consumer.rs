//! The input. A message leaves the queue for good only when it is acknowledged.

use crate::abi::{self, Buffer, List};
use crate::{Queue, Stored, lock};
use std::ffi::c_void;

/// The host knows an instance by the address of its first field.
#[repr(C)]
pub struct Consumer {
    table: &'static abi::ConsumerTable<Consumer>,
    queue: Queue,
}

/// The host reads `views`, which point into `messages`, until it frees the batch.
struct Batch {
    messages: Vec<Stored>,
    views: Vec<abi::Message>,
    is_acknowledged: Vec<bool>,
}

static TABLE: abi::ConsumerTable<Consumer> = abi::ConsumerTable {
    struct_size: size_of::<abi::ConsumerTable<Consumer>>() as u32,
    reserved: 0,
    connect: None,
    receive,
    settle,
    free_batch,
    lanes_done: None,
    lanes_ending: None,
    control: None,
    cancel: crate::cancel,
    free: crate::free,
};

impl Consumer {
    pub fn new(queue: Queue) -> Box<Consumer> {
        Box::new(Consumer { table: &TABLE, queue })
    }

    fn take(&self, max_messages: usize, max_bytes: u64) -> Vec<Stored> {
        let mut queue = lock(&self.queue);
        let (mut count, mut bytes) = (0, 0);
        for message in queue.iter().take(max_messages) {
            bytes += message.payload.as_ref().map_or(0, Vec::len) as u64;
            if count != 0 && max_bytes != 0 && bytes > max_bytes {
                break;
            }
            count += 1;
        }
        queue.drain(..count).collect()
    }
}

fn view_of(message: &Stored) -> abi::Message {
    abi::Message {
        id: message.id,
        lane: 0,
        delivery_count: 0,
        struct_size: 0,
        payload: Buffer::borrowing(message.payload.as_deref()),
        metadata: Buffer::borrowing(message.metadata.as_deref()),
    }
}

unsafe extern "C" fn receive(this: *mut Consumer, call: *mut abi::Receive) -> abi::Status {
    let (this, call) = unsafe { (&*this, &mut *call) };
    let messages = this.take(call.max_messages as usize, call.max_bytes);
    if messages.is_empty() {
        call.messages = List::of(&mut []);
        call.batch = std::ptr::null_mut();
        return if call.drain != 0 { abi::END } else { abi::OK };
    }
    let mut batch =
        Box::new(Batch { views: messages.iter().map(view_of).collect(), is_acknowledged: vec![false; messages.len()], messages });
    call.messages = List::of(&mut batch.views);
    call.batch = Box::into_raw(batch).cast();
    abi::OK
}

/// Only ACK is declared, so every entry is one.
unsafe extern "C" fn settle(_this: *mut Consumer, call: *mut abi::Settle) -> abi::Status {
    let call = unsafe { &*call };
    let batch = unsafe { &mut *call.batch.cast::<Batch>() };
    for (entry, outcome) in call.entries.pointers().zip(call.outcomes.pointers()) {
        let (entry, outcome) = unsafe { (&*entry, &mut *outcome) };
        batch.is_acknowledged[entry.index as usize] = true;
        outcome.result = abi::SETTLE_OK;
    }
    abi::OK
}

unsafe extern "C" fn free_batch(this: *mut Consumer, batch: *mut c_void) {
    let (this, batch) = unsafe { (&*this, Box::from_raw(batch.cast::<Batch>())) };
    let mut queue = lock(&this.queue);
    for (message, is_acknowledged) in batch.messages.into_iter().zip(batch.is_acknowledged).rev() {
        if !is_acknowledged {
            queue.push_front(message);
        }
    }
}
