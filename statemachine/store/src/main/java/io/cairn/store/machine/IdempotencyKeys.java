package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.store.command.Operation.Submit;
import io.cairn.store.command.Outcome;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the results of commands that have an idempotency key. Each user has keys of their own. A command that fails
 * leaves nothing behind, so it may be repeated with the same key.
 *
 * <pre>
 * key     user key     varint: the CRC-32C of the command
 * result  user key     the result
 * </pre>
 */
public final class IdempotencyKeys {
    /** Long enough for a client to come back after an outage or a night. */
    public static final Duration RETENTION = Duration.ofHours(24);

    /** Expiries are rounded up to this, so that an idle cluster does not write an entry for each key. */
    private static final long EXPIRY_STEP_MILLIS = Duration.ofMinutes(1).toMillis();

    private final TableOverlay table;
    private final Timers expiries;
    private final LongConsumer budget;

    /** @param budget a callback that is charged with the heap bytes that a row is about to use; may throw */
    IdempotencyKeys(TableOverlay table, LongConsumer budget) {
        this.table = table;
        this.expiries = new Timers(table, UserDataRows.IDEMPOTENCY_EXPIRY, budget);
        this.budget = budget;
    }

    /**
     * Returns the result of the first command with this key; null if there was none.
     *
     * @throws AbortException if that was another command
     */
    @Nullable
    Bytes result(String user, Submit command) {
        Bytes name = name(user, command);
        byte[] first = table.row(UserDataRows.IDEMPOTENCY_KEY.key(name));
        if (first == null) {
            return null;
        }
        if (!Arrays.equals(first, checksum(command))) {
            Rejection reused = new Rejection("the idempotency key was already used for another command");
            throw new AbortException(revision -> new Outcome.Failed(revision, reused));
        }
        byte[] result = Objects.requireNonNull(table.row(UserDataRows.IDEMPOTENT_RESULT.key(name)));
        budget.accept(result.length);
        return Bytes.unsafeWrap(result);
    }

    void remember(String user, Submit command, Bytes result, long nowMillis) {
        Bytes name = name(user, command);
        budget.accept(2 * EntryBudget.changeOf(name));
        table.put(UserDataRows.IDEMPOTENCY_KEY.key(name), checksum(command));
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

    private static Bytes name(String user, Submit command) {
        return Bytes.unsafeWrap(
                new ByteWriter().writeText(user).writeText(command.key()).toArray());
    }

    private static byte[] checksum(Submit command) {
        CRC32C crc = new CRC32C();
        crc.update(command.body().unsafeArray());
        return new ByteWriter(Long.BYTES).writeVarint(crc.getValue()).toArray();
    }
}
