//! Reads from a parse tree which triggers a statement names, drops, disables or enables.

use super::nodes::cast;
use crate::pg::catalog::lookup::text;
use crate::pg::trees::ddl_command::DdlEvent;
use pgrx::PgList;
use pgrx::pg_sys::{self, AlterTableType as Alter, NodeTag, Oid};

pub struct TriggerSwitch {
    /// `None` stands for all triggers.
    pub trigger: Option<String>,
    /// The trigger fires in ordinary sessions afterwards.
    pub is_on: bool,
}

pub struct TriggerCommand {
    pub table: Oid,
    /// The lock that the statement takes.
    pub lock: pg_sys::LOCKMODE,
    pub switches: Vec<TriggerSwitch>,
}

impl TriggerCommand {
    /// Resolves the table's name under the caller's search path, without a lock.
    pub fn of(event: &DdlEvent) -> Option<TriggerCommand> {
        let node = event.tree();
        // SAFETY: the tag of a node tells its struct. DROP TRIGGER has one list of names, whose
        // last is the trigger's.
        unsafe {
            let (table, lock, switches) = match (*node).type_ {
                NodeTag::T_AlterTableStmt => {
                    let statement = &*node.cast::<pg_sys::AlterTableStmt>();
                    let parts = PgList::<pg_sys::AlterTableCmd>::from_pg(statement.cmds);
                    let switches: Vec<_> =
                        parts.iter_ptr().filter_map(|part| switch(&*part)).collect();
                    switches.first()?;
                    (
                        statement.relation,
                        pg_sys::AlterTableGetLockLevel(statement.cmds),
                        switches,
                    )
                }
                NodeTag::T_DropStmt => {
                    let statement = &*node.cast::<pg_sys::DropStmt>();
                    if statement.removeType != pg_sys::ObjectType::OBJECT_TRIGGER {
                        return None;
                    }
                    let names = PgList::<pg_sys::List>::from_pg(statement.objects).head()?;
                    let trigger = text((*PgList::<pg_sys::String>::from_pg(names).tail()?).sval);
                    let table =
                        pg_sys::list_truncate(pg_sys::list_copy(names), (*names).length - 1);
                    let lock = pg_sys::AccessExclusiveLock as pg_sys::LOCKMODE;
                    (
                        pg_sys::makeRangeVarFromNameList(table),
                        lock,
                        vec![TriggerSwitch {
                            trigger,
                            is_on: false,
                        }],
                    )
                }
                _ => return None,
            };

            let missing_ok = pg_sys::RVROption::RVR_MISSING_OK;
            let table =
                pg_sys::RangeVarGetRelidExtended(table, 0, missing_ok, None, std::ptr::null_mut());
            (table != Oid::INVALID).then_some(TriggerCommand {
                table,
                lock,
                switches,
            })
        }
    }
}

/// Returns the table of a CREATE TRIGGER or ALTER TRIGGER … RENAME.
pub fn table_of_named_trigger(event: &DdlEvent) -> Option<Oid> {
    let node = event.tree();
    // SAFETY: each tag is passed with its struct. Both statements have a relation.
    unsafe {
        let table = match cast::<pg_sys::CreateTrigStmt>(node, NodeTag::T_CreateTrigStmt) {
            Some(create) => create.relation,
            None => {
                cast::<pg_sys::RenameStmt>(node, NodeTag::T_RenameStmt)
                    .filter(|rename| rename.renameType == pg_sys::ObjectType::OBJECT_TRIGGER)?
                    .relation
            }
        };
        Some(pg_sys::RangeVarGetRelidExtended(
            table,
            0,
            0,
            None,
            std::ptr::null_mut(),
        ))
    }
}

/// # Safety
/// The subcommand is part of a raw parse tree.
unsafe fn switch(part: &pg_sys::AlterTableCmd) -> Option<TriggerSwitch> {
    let is_on = match part.subtype {
        Alter::AT_EnableTrig
        | Alter::AT_EnableAlwaysTrig
        | Alter::AT_EnableTrigAll
        | Alter::AT_EnableTrigUser => true,
        Alter::AT_DisableTrig
        | Alter::AT_EnableReplicaTrig
        | Alter::AT_DisableTrigAll
        | Alter::AT_DisableTrigUser => false,
        _ => return None,
    };
    // SAFETY: the name is NULL or NUL-terminated.
    Some(TriggerSwitch {
        trigger: unsafe { text(part.name) },
        is_on,
    })
}
