package io.cairn.store.sessions;

import io.cairn.common.Bytes;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the outcomes of commands and appends that have an idempotency key. Keys are scoped to a user, and to either
 * the state machine or one log. A write that fails is not recorded, so it may be retried with the same key.
 *
 * <pre>
 * key        user key log?   digest deletion:varint     digest: the first 16 bytes of the SHA-256 of the command or the records
 * outcome    user key log?   sequence:varint result
 * key        user ""         deletion:varint            identifies the last deletion of the user, for as long as keys are retained
 * expiry     "r"             varint: the retention in milliseconds, if it was set
 * </pre>
 *
 * Before cluster version 7, a key row holds only the CRC-32C of the command or the records, as a varint. The result is
 * then stored without a sequence number, in an {@link UserDataRows#IDEMPOTENT_RESULT} row.
 */
public final class IdempotencyKeys {
    /** The maximum length of a key, which is enough for a UUID with a prefix, or a hash in hexadecimal. */
    public static final int KEY_BYTES_MAX = 128;

    /**
     * The default and maximum retention. It is long enough for a client to retry after an outage or on the next
     * morning.
     */
    public static final Duration RETENTION = Duration.ofHours(24);

    /** The step to which expiry times are rounded up, so that an idle cluster does not write an entry for each key. */
    private static final long EXPIRY_STEP_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final int DIGEST_BYTES = 16;
    private static final Bytes RETENTION_KEY = UserDataRows.IDEMPOTENCY_EXPIRY.key(Bytes.utf8("r"));

    /** How the rows of idempotency keys count against the quota. */
    public static final Map<UserDataRows, RowUsage> USAGE = Map.of(
            UserDataRows.IDEMPOTENCY_KEY, RowUsage.BYTES,
            UserDataRows.IDEMPOTENT_RESULT, RowUsage.BYTES,
            UserDataRows.IDEMPOTENCY_EXPIRY, RowUsage.BYTES,
            UserDataRows.IDEMPOTENT_OUTCOME,
                    (key, row) -> new UserDataUsage(
                            0, 0, 0, 0, 0, RowUsage.bytes(key, row), 0, sizeOf(key.length() - 1, row.length)));

    /**
     * A write with an idempotency key.
     *
     * @param noun the phrase that describes a conflicting write in an error message
     */
    public record Use(String user, Bytes name, ByteBuffer content, String noun) {
        public static Use ofCommand(String user, String key, Bytes body) {
            return new Use(user, nameOf(user, key), body.asReadOnlyBuffer(), "another command");
        }

        public static Use ofAppend(String user, String key, String log, Records records) {
            byte[] name = new ByteWriter()
                    .writeText(user)
                    .writeText(key)
                    .writeText(log)
                    .toArray();
            return new Use(user, Bytes.unsafeWrap(name), records.identity(), "other records");
        }

        private byte[] checksum() {
            CRC32C crc = new CRC32C();
            crc.update(content.duplicate());
            return new ByteWriter(Long.BYTES).writeVarint(crc.getValue()).toArray();
        }

        private Bytes digest() {
            try {
                MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
                sha256.update(content.duplicate());
                return Bytes.unsafeWrap(Arrays.copyOf(sha256.digest(), DIGEST_BYTES));
            } catch (NoSuchAlgorithmException e) {
                throw new FaultException("this JDK has no SHA-256", e);
            }
        }
    }

    /**
     * The recorded outcome of the first write with a key.
     *
     * @param result the result of a command, or the position of an append as eight bytes
     * @param sequence the sequence number from the write's outcome
     */
    public record First(Bytes result, long sequence) {
        /** The outcome of a command whose result a purge has deleted. */
        public static final First FORGOTTEN = new First(Bytes.EMPTY, Long.MIN_VALUE);
    }

    private final TableOverlay table;
    private final Timers expiries;
    private final LongConsumer budget;

    /**
     * Creates an instance for one entry.
     *
     * @param budget a callback that is charged with the heap bytes that a row is about to use. It may throw to abort.
     */
    public IdempotencyKeys(TableOverlay table, LongConsumer budget) {
        this.table = table;
        this.expiries = new Timers(table, UserDataRows.IDEMPOTENCY_EXPIRY, budget);
        this.budget = budget;
    }

    /**
     * Returns the outcome of the first write with this key, or null if there was none.
     *
     * @throws AbortException if the key was used for a different write
     */
    public @Nullable First first(Use use) {
        byte[] key = table.row(UserDataRows.IDEMPOTENCY_KEY.key(use.name));
        if (key == null) {
            return null;
        }
        boolean hasDigest = key.length > DIGEST_BYTES;
        ByteReader in = new ByteReader(key);
        boolean same = hasDigest ? in.readBytes().equals(use.digest()) : Arrays.equals(key, use.checksum());
        if ((hasDigest ? in.readVarint() : 0) < lastDeletion(use.user)) {
            return null;
        }
        if (!same) {
            throw AbortException.rejecting("the idempotency key was already used for " + use.noun);
        }
        byte[] row = table.row(resultKind(key).key(use.name));
        if (row == null) {
            return First.FORGOTTEN;
        }
        First first = hasDigest
                ? ByteReader.parseRow(row, outcome -> {
                    long sequence = outcome.readVarint();
                    return new First(outcome.readBytes(), sequence);
                })
                : new First(Bytes.unsafeWrap(row), Outcome.NO_SEQUENCE);
        budget.accept(first.result.length());
        return first;
    }

    /** Deletes the result of a command, given the row of its key. The result of an append is only a position, and stays. */
    static void forgetResult(TableOverlay table, Bytes key, byte[] row) {
        Bytes name = UserDataRows.name(key);
        ByteReader in = new ByteReader(name.unsafeArray());
        in.readSlice();
        in.readSlice();
        Bytes result = resultKind(row).key(name);
        if (in.remaining() == 0 && table.row(result) != null) {
            table.delete(result);
        }
    }

    private static UserDataRows resultKind(byte @Nullable [] keyRow) {
        return keyRow != null && keyRow.length > DIGEST_BYTES
                ? UserDataRows.IDEMPOTENT_OUTCOME
                : UserDataRows.IDEMPOTENT_RESULT;
    }

    /**
     * Records the outcome of a write. The outcome has a sequence number if and only if the cluster version allows the newer
     * row format.
     */
    public void remember(Use use, First first, long nowMillis) {
        Bytes name = use.name;
        budget.accept(2 * EntryBudget.changeOf(name));
        if (first.sequence == Outcome.NO_SEQUENCE) {
            table.put(UserDataRows.IDEMPOTENCY_KEY.key(name), use.checksum());
            table.put(UserDataRows.IDEMPOTENT_RESULT.key(name), first.result.unsafeArray());
        } else {
            long deletion = lastDeletion(use.user);
            if (deletion != 0) {
                // A deleted user with the same name may have left a result in the older format.
                table.delete(UserDataRows.IDEMPOTENT_RESULT.key(name));
            }
            table.put(
                    UserDataRows.IDEMPOTENCY_KEY.key(name),
                    new ByteWriter()
                            .writeBytes(use.digest())
                            .writeVarint(deletion)
                            .toArray());
            table.put(
                    UserDataRows.IDEMPOTENT_OUTCOME.key(name),
                    new ByteWriter()
                            .writeVarint(first.sequence)
                            .writeBytes(first.result)
                            .toArray());
        }
        scheduleExpiry(name, nowMillis);
    }

    /**
     * Schedules the removal of a key. The stored due time always assumes the maximum retention of 24 hours. With a
     * retention of 6 hours, for example, each timer fires 18 hours before its stored time.
     */
    private void scheduleExpiry(Bytes name, long nowMillis) {
        expiries.schedule(name, ((nowMillis + RETENTION.toMillis()) / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS);
    }

    /** Makes the keys of a deleted user count as unused, so that a new user with the same name does not get their results. */
    public void forget(String user, long nowMillis) {
        Bytes name = nameOf(user, "");
        long deletion = Math.max(lastDeletion(user) + 1, nowMillis);
        table.put(
                UserDataRows.IDEMPOTENCY_KEY.key(name),
                new ByteWriter().writeVarint(deletion).toArray());
        // The marker expires one step later, so that it outlives all keys of the deleted user.
        scheduleExpiry(name, nowMillis + EXPIRY_STEP_MILLIS);
    }

    private long lastDeletion(String user) {
        byte[] row = user.isEmpty() ? null : table.row(UserDataRows.IDEMPOTENCY_KEY.key(nameOf(user, "")));
        return row == null ? 0 : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    private static Bytes nameOf(String user, String key) {
        return Bytes.unsafeWrap(new ByteWriter().writeText(user).writeText(key).toArray());
    }

    /**
     * Returns the approximate bytes of the four rows of a key, given the lengths of its name and of its outcome's row.
     */
    private static long sizeOf(int nameBytes, int outcomeBytes) {
        return 4L * nameBytes + outcomeBytes + DIGEST_BYTES + 2 * (2 + Long.BYTES);
    }

    /** Returns the minimum time for which keys are remembered, in milliseconds. */
    public static long retentionMillis(RowTable table) {
        byte[] row = table.row(RETENTION_KEY);
        return row == null ? RETENTION.toMillis() : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    /**
     * Sets the retention of all keys.
     *
     * @param millis the retention, at most {@link #RETENTION}
     */
    void retain(long millis) {
        table.put(RETENTION_KEY, new ByteWriter().writeVarint(millis).toArray());
    }

    /**
     * Returns the age of the oldest key in milliseconds, or 0 if there is none. The result may be up to a minute too
     * low.
     */
    public static long oldestAgeMillis(RowTable table, long nowMillis) {
        return Math.max(0, nowMillis + RETENTION.toMillis() - Timers.nextDue(table, UserDataRows.IDEMPOTENCY_EXPIRY));
    }

    /** Returns how many milliseconds before their stored due time the timers of the keys fire. */
    public static long shorteningMillis(RowTable table) {
        return RETENTION.toMillis() - retentionMillis(table);
    }

    /** Runs the timer of a key. */
    public void expire(Bytes name) {
        budget.accept(2 * EntryBudget.changeOf(name));
        Bytes key = UserDataRows.IDEMPOTENCY_KEY.key(name);
        table.delete(resultKind(table.row(key)).key(name));
        table.delete(key);
    }
}
