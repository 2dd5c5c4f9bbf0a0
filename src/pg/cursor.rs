//! Reads a query portion by portion, under the snapshot of the calling statement.

use crate::pg::rows::record::{Receiver, Record};
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::ffi::{CStr, CString, c_char};

/// An open cursor. One that is not read to its end closes with the transaction.
pub struct Cursor(Option<CString>);

impl Cursor {
    pub fn open(sql: &str, arguments: &[DatumWithOid]) -> Cursor {
        let sql = CString::new(sql).unwrap_or_default();
        let mut types: Vec<_> = arguments.iter().map(DatumWithOid::oid).collect();
        let datums: Vec<_> = arguments
            .iter()
            .map(|argument| Some(argument.datum()?.sans_lifetime()))
            .collect();
        let mut values: Vec<_> = datums
            .iter()
            .map(|datum| datum.unwrap_or(pg_sys::Datum::null()))
            .collect();
        let nulls: Vec<_> = datums
            .iter()
            .map(|datum| datum.map_or(b'n', |_| b' ') as c_char)
            .collect();
        // SAFETY: SPI is connected, and the three arrays have one length. The portal copies what it needs, and has a name.
        Spi::connect(|_| unsafe {
            let portal = pg_sys::SPI_cursor_open_with_args(
                std::ptr::null(),
                sql.as_ptr(),
                types.len() as i32,
                types.as_mut_ptr(),
                values.as_mut_ptr(),
                nulls.as_ptr(),
                true,
                pg_sys::CURSOR_OPT_NO_SCROLL as i32,
            );
            Cursor(Some(CStr::from_ptr((*portal).name).to_owned()))
        })
    }

    pub fn is_over(&self) -> bool {
        self.0.is_none()
    }

    /// Passes the next rows to `read`, and closes the cursor at its end.
    pub fn fetch(&mut self, rows: u32, mut read: impl FnMut(&Record)) {
        let Some(name) = &self.0 else {
            return;
        };
        // SAFETY: the portal is looked up anew, because a client can close it. The receiver outlives the call.
        unsafe {
            let portal = pg_sys::SPI_cursor_find(name.as_ptr());
            if portal.is_null() {
                crate::error::raise(crate::error::closed_cursor());
            }
            let mut receiver = Receiver::new(&mut read);
            let forward = pg_sys::FetchDirection::FETCH_FORWARD;
            if pg_sys::PortalRunFetch(portal, forward, rows.into(), receiver.as_ptr()) < rows.into()
            {
                pg_sys::SPI_cursor_close(portal);
                self.0 = None;
            }
        }
    }
}
