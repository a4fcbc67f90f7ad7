-- mysql.binlog (MySQL 8.4) and mariadb.binlog (MariaDB 10.11) are the files between the two FLUSH commands.
-- Both servers ran with GTIDs, binlog_format = ROW and binlog_row_metadata = FULL.
CREATE DATABASE shop;
CREATE TABLE shop.types (
    id INT PRIMARY KEY, tiny TINYINT, huge BIGINT UNSIGNED, medium MEDIUMINT, amount DECIMAL(30,10), single FLOAT, wide DOUBLE,
    day DATE, span TIME(3), moment DATETIME(6), instant TIMESTAMP(2) NULL, era YEAR, name VARCHAR(300), code CHAR(4), image BLOB,
    flags BIT(10), size ENUM('s', 'm'), tags SET('a', 'b', 'c'), document JSON) CHARACTER SET utf8mb4;
CREATE TABLE shop.skipped (id INT PRIMARY KEY);
CREATE TABLE shop.items (id INT PRIMARY KEY, stock INT);
SET NAMES utf8mb4;
SET time_zone = '+01:00', sql_mode = 'ALLOW_INVALID_DATES';
FLUSH BINARY LOGS;

INSERT INTO shop.types VALUES
    (1, -128, 18446744073709551615, -8388608, -12345678901234567890.0123456789, 0.1, 1e15, '2026-03-01', '-838:59:58.125',
     '9999-12-31 23:59:59.000001', '2024-03-01 00:30:00.25', 2155, 'Zoë', 'ab', x'00ff', b'1000000001', 'm', 'a,c',
     '{"a": [1, 2.5, "\\u0001"], "b": null}');
INSERT INTO shop.types (id, day, moment, instant) VALUES (2, '2026-02-30', '0000-00-00 00:00:00', '0000-00-00 00:00:00');
BEGIN;
INSERT INTO shop.items VALUES (1, 10), (2, 20);
INSERT INTO shop.skipped VALUES (1);
UPDATE shop.items SET id = 3, stock = NULL WHERE id = 2;
DELETE FROM shop.items WHERE id = 1;
COMMIT;
XA START 'x';
INSERT INTO shop.items VALUES (4, 40);
XA END 'x';
XA PREPARE 'x';
XA ROLLBACK 'x';
TRUNCATE shop.items;
FLUSH BINARY LOGS;
