//! Reads a query's result in batches, all under the snapshot with which it was opened.

use super::executor::{connect, parameter_list, without_jit};
use super::record::{Receiver, Record};
use super::snapshot;
use crate::pg::context::{self, SAFE_SEARCH_PATH};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use std::ffi::{CStr, CString};

/// An open cursor. One that is not read to its end closes with the transaction.
pub struct Cursor(Option<CString>);

impl Cursor {
    /// Parses and plans the query with `search_path = pg_catalog, pg_temp`.
    pub fn open(sql: &str, arguments: &[DatumWithOid]) -> Cursor {
        let sql = CString::new(sql).unwrap_or_default();
        let _path = context::apply(&[SAFE_SEARCH_PATH]);
        connect(|_| {
            let options = pg_sys::SPIParseOpenOptions {
                params: parameter_list(arguments),
                cursorOptions: pg_sys::CURSOR_OPT_NO_SCROLL as i32,
                read_only: snapshot::is_read_only(),
            };
            // SAFETY: SPI is connected. The portal copies the plan and the parameters, and has a
            // name.
            without_jit(|| unsafe {
                let portal =
                    pg_sys::SPI_cursor_parse_open(std::ptr::null(), sql.as_ptr(), &options);
                Cursor(Some(CStr::from_ptr((*portal).name).to_owned()))
            })
        })
    }

    pub fn is_over(&self) -> bool {
        self.0.is_none()
    }

    /// Passes the next rows to `read`, and closes the cursor at its end. Functions that the query
    /// calls see the current search path.
    pub fn fetch(&mut self, rows: u32, mut read: impl FnMut(&Record)) {
        let Some(name) = &self.0 else {
            return;
        };
        // SAFETY: the portal is looked up anew, because a client can close it. The receiver
        // outlives the call.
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
