//! A temporary file of the running transaction. PostgreSQL deletes it when the transaction aborts.

use crate::error;
use crate::pg::transaction;
use pgrx::{PgMemoryContexts, pg_sys};

pub struct Spool {
    file: *mut pg_sys::BufFile,
    transaction: Option<pg_sys::TransactionId>,
    end: (i32, pg_sys::off_t),
}

/// The position (file segment and offset) and the length of bytes in a [`Spool`].
#[derive(Clone, Copy)]
pub struct Extent((i32, pg_sys::off_t), usize);

/// Returns the setting `work_mem`, in bytes.
pub fn work_mem() -> usize {
    // SAFETY: reads a setting of this backend.
    1024 * unsafe { pg_sys::work_mem } as usize
}

impl Spool {
    /// Creates a file that outlives the running subtransaction.
    pub fn create() -> Spool {
        transaction::current_subtransaction();
        // SAFETY: a transaction is running. After an ERROR its abort restores the resource owner.
        let file = unsafe {
            let owner = pg_sys::CurrentResourceOwner;
            pg_sys::CurrentResourceOwner = pg_sys::TopTransactionResourceOwner;
            let file = PgMemoryContexts::TopTransactionContext
                .switch_to(|_| pg_sys::BufFileCreateTemp(false));
            pg_sys::CurrentResourceOwner = owner;
            file
        };
        Spool {
            file,
            transaction: transaction::id(),
            end: (0, 0),
        }
    }

    /// Runs `work` with a file that is deleted afterwards, also by the rollback of a
    /// subtransaction.
    pub fn scoped<T>(work: impl FnOnce(&mut Spool) -> T) -> T {
        transaction::current_subtransaction();
        let mut spool = Spool {
            // SAFETY: the current resource owner and memory context outlive `work`.
            file: unsafe { pg_sys::BufFileCreateTemp(false) },
            transaction: transaction::id(),
            end: (0, 0),
        };
        let result = work(&mut spool);
        spool.close();
        result
    }

    pub fn append(&mut self, bytes: &[u8]) -> Extent {
        let start = self.end;
        self.seek(start);
        // SAFETY: `seek` has checked that the file is open. PostgreSQL only reads the bytes.
        unsafe {
            pg_sys::BufFileWrite(self.file, bytes.as_ptr() as _, bytes.len());
            pg_sys::BufFileTell(self.file, &mut self.end.0, &mut self.end.1);
        }
        Extent(start, bytes.len())
    }

    pub fn read(&self, Extent(start, length): Extent) -> Vec<u8> {
        self.seek(start);
        let mut bytes = vec![0_u8; length];
        // SAFETY: `seek` has checked that the file is open. The vector has room for `length` bytes.
        if unsafe { pg_sys::BufFileRead(self.file, bytes.as_mut_ptr().cast(), length) } != length {
            error::raise(error::audit::unreadable_spool());
        }
        bytes
    }

    /// Deletes the file. Call this before the commit, which warns about open files.
    pub fn close(self) {
        if self.transaction == transaction::id() {
            // SAFETY: the file is open as long as its transaction runs.
            unsafe { pg_sys::BufFileClose(self.file) }
        }
    }

    fn seek(&self, (segment, offset): (i32, pg_sys::off_t)) {
        // SAFETY: the file is open as long as its transaction runs.
        let seek = || unsafe { pg_sys::BufFileSeek(self.file, segment, offset, libc::SEEK_SET) };
        if self.transaction != transaction::id() || seek() != 0 {
            error::raise(error::audit::unreadable_spool());
        }
    }
}
