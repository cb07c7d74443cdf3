package io.cairn.store.session;

import io.cairn.common.Bytes;
import io.cairn.store.command.Operation;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the results of commands and appends that have an idempotency key. Each user has keys of their own, for the
 * state machine and for each log. A write that fails leaves nothing behind, so it may be repeated with the same key.
 *
 * <pre>
 * key     user key log?     varint: the CRC-32C of the command or the records
 * result  user key log?     the result
 * </pre>
 */
public final class IdempotencyKeys {
    /** Enough for a UUID with a prefix, or a hash in hexadecimal. */
    public static final int KEY_BYTES_MAX = 128;

    /** Long enough for a client to come back after an outage or a night. */
    public static final Duration RETENTION = Duration.ofHours(24);

    /** Expiries are rounded up to this, so that an idle cluster does not write an entry for each key. */
    private static final long EXPIRY_STEP_MILLIS = Duration.ofMinutes(1).toMillis();

    /**
     * A write with an idempotency key.
     *
     * @param noun what the write is called in an error
     */
    public record Use(Bytes name, ByteBuffer content, String noun) {
        public static Use of(String user, Operation.Submit command) {
            return new Use(
                    Bytes.unsafeWrap(name(user, command.key()).toArray()),
                    command.body().asReadOnlyBuffer(),
                    "another command");
        }

        public static Use of(String user, Operation.Append append) {
            Bytes name = Bytes.unsafeWrap(
                    name(user, append.key()).writeText(append.log()).toArray());
            return new Use(name, append.records().packed(), "other records");
        }

        private static ByteWriter name(String user, String key) {
            return new ByteWriter().writeText(user).writeText(key);
        }

        private byte[] checksum() {
            CRC32C crc = new CRC32C();
            crc.update(content.duplicate());
            return new ByteWriter(Long.BYTES).writeVarint(crc.getValue()).toArray();
        }
    }

    private final TableOverlay table;
    private final Timers expiries;
    private final LongConsumer budget;

    /** @param budget a callback that is charged with the heap bytes that a row is about to use; may throw */
    public IdempotencyKeys(TableOverlay table, LongConsumer budget) {
        this.table = table;
        this.expiries = new Timers(table, UserDataRows.IDEMPOTENCY_EXPIRY, budget);
        this.budget = budget;
    }

    /**
     * Returns the result of the first write with this key; null if there was none.
     *
     * @throws AbortException if that was another write
     */
    public @Nullable Bytes result(Use use) {
        byte[] first = table.row(UserDataRows.IDEMPOTENCY_KEY.key(use.name));
        if (first == null) {
            return null;
        }
        if (!Arrays.equals(first, use.checksum())) {
            throw AbortException.rejecting("the idempotency key was already used for " + use.noun);
        }
        byte[] result = Objects.requireNonNull(table.row(UserDataRows.IDEMPOTENT_RESULT.key(use.name)));
        budget.accept(result.length);
        return Bytes.unsafeWrap(result);
    }

    public void remember(Use use, Bytes result, long nowMillis) {
        Bytes name = use.name;
        budget.accept(2 * EntryBudget.changeOf(name));
        table.put(UserDataRows.IDEMPOTENCY_KEY.key(name), use.checksum());
        table.put(UserDataRows.IDEMPOTENT_RESULT.key(name), result.unsafeArray());
        expiries.schedule(name, ((nowMillis + RETENTION.toMillis()) / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS);
    }

    public Timers expiries() {
        return expiries;
    }

    /** Runs a timer of {@link #expiries}. */
    public void expire(Bytes name) {
        budget.accept(2 * EntryBudget.changeOf(name));
        table.delete(UserDataRows.IDEMPOTENCY_KEY.key(name));
        table.delete(UserDataRows.IDEMPOTENT_RESULT.key(name));
    }
}
