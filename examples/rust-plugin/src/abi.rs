//! The part of the C ABI that this plugin uses. A struct that the host owns is declared only as far as it is read.

use std::ffi::c_void;
use std::mem::size_of;

pub type Status = i32;
pub const OK: Status = 0;
pub const RETRY: Status = 2;
pub const END: Status = 6;

pub const ENDPOINT: u32 = 1;
pub const CONSUMER: u32 = 1;
pub const PUBLISHER: u32 = 2;
pub const ACKNOWLEDGES: u32 = 1;
pub const NEEDS_POLLING: u32 = 8;
pub const ORDERED: u32 = 32;
pub const ACK: u32 = 0;
pub const SETTLE_OK: i32 = 1;
pub const DONE: i32 = 1;

#[repr(C)]
pub struct Text {
    data: *const u8,
    size: usize,
}

impl Text {
    pub const fn new(text: &'static str) -> Text {
        Text { data: text.as_ptr(), size: text.len() }
    }

    pub unsafe fn bytes(&self) -> &[u8] {
        unsafe { std::slice::from_raw_parts(self.data, self.size) }
    }
}

#[repr(C)]
pub struct Buffer {
    data: *const u8,
    size: usize,
    owner: *mut c_void,
}

impl Buffer {
    /// It has no owner, so the host copies what it keeps.
    pub fn borrowing(bytes: Option<&[u8]>) -> Buffer {
        Buffer { data: bytes.map_or(std::ptr::null(), <[u8]>::as_ptr), size: bytes.map_or(0, <[u8]>::len), owner: std::ptr::null_mut() }
    }

    /// None for a tombstone.
    pub unsafe fn to_vec(&self) -> Option<Vec<u8>> {
        (!self.data.is_null()).then(|| unsafe { std::slice::from_raw_parts(self.data, self.size) }.to_vec())
    }
}

#[repr(C)]
pub struct Message {
    pub id: [u8; 16],
    pub lane: u64,
    pub delivery_count: u32,
    pub struct_size: u32,
    pub payload: Buffer,
    pub metadata: Buffer,
}

#[repr(C)]
pub struct List<T> {
    first: *mut T,
    count: u32,
    stride: u16,
    size: u16,
}

impl<T> List<T> {
    pub fn of(items: &mut [T]) -> List<T> {
        List { first: items.as_mut_ptr(), count: items.len() as u32, stride: size_of::<T>() as u16, size: size_of::<T>() as u16 }
    }

    /// The elements may be larger than `T`.
    pub fn pointers(&self) -> impl Iterator<Item = *mut T> + '_ {
        (0..self.count as usize).map(|index| self.first.cast::<u8>().wrapping_add(index * usize::from(self.stride)).cast())
    }
}

#[repr(C)]
pub struct Call {
    struct_size: u32,
    reserved: u32,
    operation: u64,
    done: *const c_void,
    explain: *const c_void,
}

#[repr(C)]
pub struct Receive {
    call: Call,
    pub max_messages: u32,
    pub drain: u32,
    pub max_bytes: u64,
    pub messages: List<Message>,
    pub batch: *mut c_void,
}

#[repr(C)]
pub struct Entry {
    pub index: u32,
}

#[repr(C)]
pub struct Outcome {
    pub result: i32,
}

#[repr(C)]
pub struct Settle {
    call: Call,
    pub batch: *mut c_void,
    pub entries: List<Entry>,
    pub outcomes: List<Outcome>,
}

#[repr(C)]
pub struct Send {
    call: Call,
    pub messages: List<Message>,
    pub outcomes: List<Outcome>,
}

/// An optional function that this plugin does not have.
pub type Missing = Option<unsafe extern "C" fn()>;

#[repr(C)]
pub struct ConsumerTable<T> {
    pub struct_size: u32,
    pub reserved: u32,
    pub connect: Missing,
    pub receive: unsafe extern "C" fn(*mut T, *mut Receive) -> Status,
    pub settle: unsafe extern "C" fn(*mut T, *mut Settle) -> Status,
    pub free_batch: unsafe extern "C" fn(*mut T, *mut c_void),
    pub lanes_done: Missing,
    pub lanes_ending: Missing,
    pub control: Missing,
    pub cancel: unsafe extern "C" fn(*mut T, u64),
    pub free: unsafe extern "C" fn(*mut T),
}

#[repr(C)]
pub struct PublisherTable<T> {
    pub struct_size: u32,
    pub reserved: u32,
    pub connect: Missing,
    pub send: unsafe extern "C" fn(*mut T, *mut Send) -> Status,
    pub control: Missing,
    pub cancel: unsafe extern "C" fn(*mut T, u64),
    pub free: unsafe extern "C" fn(*mut T),
}

#[repr(C)]
pub struct Promises {
    struct_size: u32,
    pub flags: u32,
    settle_unit: u32,
    pub dispositions: u32,
}

#[repr(C)]
pub struct Promise {
    call: Call,
    config: Text,
    pub side: u32,
    reserved: u32,
    pub promises: *mut Promises,
}

#[repr(C)]
pub struct Create {
    call: Call,
    host: *mut c_void,
    pub config: Text,
    pub side: u32,
    drain: u32,
    concurrency: u32,
    batch_messages: u32,
    byte_budget: u64,
    route: Text,
    path: Text,
    instance: Text,
    directory: Text,
    children: List<c_void>,
    pub made: *mut c_void,
}

#[repr(C)]
pub struct Factory {
    pub struct_size: u32,
    pub kind: u32,
    pub sides: u32,
    pub reserved: u32,
    pub name: Text,
    pub schema: Text,
    pub promises: unsafe extern "C" fn(*mut Promise) -> Status,
    pub create: unsafe extern "C" fn(*mut Create) -> Status,
}

#[repr(C)]
pub struct Plugin {
    pub struct_size: u32,
    pub draft: u32,
    pub name: Text,
    pub version: Text,
    pub licence: Text,
    pub factories: &'static &'static Factory,
    pub factory_count: u32,
    pub reserved: u32,
    pub table: Missing,
}

// A Text in a static only points to a literal.
unsafe impl Sync for Text {}
