//! The output. It copies each message, because the host lends it only for the call.

use crate::{Queue, Stored, abi, lock};

const CAPACITY: usize = 100_000;

#[repr(C)]
pub struct Publisher {
    table: &'static abi::PublisherTable<Publisher>,
    queue: Queue,
}

static TABLE: abi::PublisherTable<Publisher> = abi::PublisherTable {
    struct_size: size_of::<abi::PublisherTable<Publisher>>() as u32,
    reserved: 0,
    connect: None,
    send,
    control: None,
    cancel: crate::cancel,
    free: crate::free,
};

impl Publisher {
    pub fn new(queue: Queue) -> Box<Publisher> {
        Box::new(Publisher { table: &TABLE, queue })
    }
}

unsafe extern "C" fn send(this: *mut Publisher, call: *mut abi::Send) -> abi::Status {
    let (this, call) = unsafe { (&*this, &*call) };
    let mut queue = lock(&this.queue);
    for (message, outcome) in call.messages.pointers().zip(call.outcomes.pointers()) {
        if queue.len() >= CAPACITY {
            return abi::RETRY; // the remaining outcomes stay UNSENT
        }
        let (message, outcome) = unsafe { (&*message, &mut *outcome) };
        let (payload, metadata) = unsafe { (message.payload.to_vec(), message.metadata.to_vec()) };
        queue.push_back(Stored { id: message.id, payload, metadata });
        outcome.result = abi::DONE;
    }
    abi::OK
}
