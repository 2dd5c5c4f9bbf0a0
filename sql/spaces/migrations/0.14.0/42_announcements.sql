-- A large audience is now always notified by maintain(). An upgrade never drops a table by itself.
-- Table: unmaintained
DROP TABLE @private@.unmaintained;
