/*
 * postgresql_buffer.h: a bounded buffer in SQL. Its tables lie in the schema of the session.
 *
 * Slots are there from the beginning and only updated, and if they are few there is no index on
 * what changes: so each update is made in place (HOT), up to items of 2 kB. Rows that come and go,
 * the usual queue, would leave dead ones behind, through which every search has to go until the
 * next vacuum.
 *
 * Who takes a slot claims its number by an advisory lock, and then looks whether it is still there.
 * FOR UPDATE SKIP LOCKED would not do: where a row has changed since the statement began, it locks
 * the new one before it finds that unfit. Others would skip that item, and get a later one first.
 * A number is never used again, so a claim that comes too late keeps nobody from anything.
 *
 * A put or get is one CALL. It commits before it looks for those who wait, which has two reasons:
 * - Nobody is missed. Who waits says so, commits, and tries again; who puts commits, and looks for
 *   them. Whichever commits last sees the other.
 * - NOTIFY takes a lock of the whole server until its transaction has ended. That one has written
 *   nothing that is logged, so it ends without waiting for a disk.
 */
#ifndef PERF_ENGINES_POSTGRESQL_BUFFER_H
#define PERF_ENGINES_POSTGRESQL_BUFFER_H

/* The tables, as a format: %1 is the capacity, %2 an item's size. Items have a number above 0, free
 * slots one below. Slots begin as large as they will be, so that each page has room for updates. */
static const char postgresql_buffer_tables[] =
    "CREATE TABLE slots (slot int PRIMARY KEY, number bigint, area int, item bytea)"
    "  WITH (fillfactor = 45);"
    "INSERT INTO slots SELECT slot, -slot, 'slots'::regclass::oid::int,"
    "  convert_to(repeat('-', %2$lld), 'UTF8') FROM generate_series(1, %1$lld) slot;"
    "ANALYZE slots;"
    "CREATE SEQUENCE numbers MINVALUE %1$lld;"
    "SELECT nextval('numbers');"
    "CREATE UNLOGGED TABLE workers (worker int PRIMARY KEY, puts bool, waiting_since timestamptz)"
    "  WITH (fillfactor = 45);";

/* Notify who has waited longest for what is there, and lives: so it holds a lock of its own. */
static const char postgresql_buffer_awaken[] =
    "CREATE PROCEDURE awaken() LANGUAGE plpgsql AS $$"
    "DECLARE called int;"
    "BEGIN"
    "  FOR called IN UPDATE workers SET waiting_since = NULL WHERE worker IN ("
    "    (SELECT worker FROM workers WHERE waiting_since IS NOT NULL AND puts"
    "      AND NOT pg_try_advisory_xact_lock_shared('workers'::regclass::oid::int, worker)"
    "      AND EXISTS (SELECT FROM slots WHERE number < 0)"
    "      ORDER BY waiting_since LIMIT 1 FOR UPDATE SKIP LOCKED),"
    "    (SELECT worker FROM workers WHERE waiting_since IS NOT NULL AND NOT puts"
    "      AND NOT pg_try_advisory_xact_lock_shared('workers'::regclass::oid::int, worker)"
    "      AND EXISTS (SELECT FROM slots WHERE number > 0)"
    "      ORDER BY waiting_since LIMIT 1 FOR UPDATE SKIP LOCKED)) RETURNING worker"
    "  LOOP PERFORM pg_notify(current_schema || '#' || called, ''); END LOOP;"
    "END $$";

/* A put or a get, as a format: its head; the slots that would do; what becomes of one; what is
 * returned; whether it is a put. It tries; if in vain, it says so, and tries again. */
static const char postgresql_buffer_move[] =
    "CREATE PROCEDURE %s LANGUAGE plpgsql AS $$"
    "DECLARE place int; claimed bigint;"
    "BEGIN"
    "  FOR attempt IN 1 .. 2 LOOP"
    "    LOOP"
    "      SELECT slot, number INTO place, claimed"
    "        FROM (SELECT slot, number, area FROM slots WHERE %s OFFSET 0) fit"
    "        WHERE pg_try_advisory_xact_lock(area, (number & 2147483647)::int) LIMIT 1;"
    "      EXIT WHEN NOT FOUND;"
    "      UPDATE slots SET %s WHERE slot = place AND number = claimed RETURNING %s INTO moved;"
    "      EXIT WHEN FOUND;"
    "    END LOOP;"
    "    IF waited OR (moved IS NULL) = (attempt = 1) THEN"
    "      UPDATE workers SET puts = %s,"
    "        waiting_since = CASE WHEN moved IS NULL THEN clock_timestamp() END"
    "        WHERE worker = pg_backend_pid() AND (waiting_since IS NULL) = (moved IS NULL);"
    "    END IF;"
    "    COMMIT;"
    "    EXIT WHEN moved IS NOT NULL;"
    "  END LOOP;"
    "  IF moved IS NOT NULL AND EXISTS (SELECT FROM workers WHERE waiting_since IS NOT NULL) THEN"
    "    CALL awaken();"
    "  END IF;"
    "END $$";

#endif
