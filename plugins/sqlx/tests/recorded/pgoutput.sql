-- PostgreSQL 15 sent pgoutput.bin for these statements. Each CopyData message follows its size in two little-endian bytes.
-- The session had the time zone UTC, and the options proto_version 1 and messages.
CREATE DOMAIN price AS numeric(8,2);
CREATE TABLE items (id int PRIMARY KEY, name text, cost price, sold boolean, image bytea, notes text);
ALTER TABLE items ALTER notes SET STORAGE EXTERNAL;
CREATE TABLE log (at timestamptz, entry jsonb);
ALTER TABLE log REPLICA IDENTITY FULL;
CREATE PUBLICATION recorded FOR ALL TABLES;
INSERT INTO items (id, notes) VALUES (9, repeat('n', 4000));
SELECT pg_create_logical_replication_slot('recorded', 'pgoutput');

INSERT INTO items VALUES (1, 'Zoë', 12.5, true, '\x00ff', NULL);
UPDATE items SET id = 2, name = '' WHERE id = 1;
UPDATE items SET sold = false WHERE id = 9;
DELETE FROM items WHERE id = 2;
BEGIN;
INSERT INTO log VALUES ('2026-03-01 11:00+01', '{"a": [1]}');
UPDATE log SET entry = NULL;
SELECT pg_logical_emit_message(true, 'audit', 'hello');
COMMIT;
TRUNCATE items, log;
