package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.model.WriteSet;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.TableOverlay;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records the effects of the state machine in one entry, so that peers can compare them and block access to the keys
 * and logs that may differ.
 */
final class EffectRecorder {
    private static final int ABSENT = -1;

    private final TableOverlay table;
    private final MachineRows rows;
    private final CRC32C results = new CRC32C();
    private final CRC32C changes = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);

    private EntryAttempt.@Nullable Call first;
    private int before;

    EffectRecorder(TableOverlay table) {
        this.table = table;
        this.rows = new MachineRows(table);
    }

    void begins(EntryAttempt.Call call) {
        if (first == null) {
            first = call;
            before = rows.checksum();
        }
        add(results, ABSENT);
    }

    /**
     * Records a call that has returned.
     *
     * @param decides whether other changes depend on the call's success, as the changes of an enclosing transaction do
     */
    void returned(Bytes result, TableOverlay.Step own, CommandTransaction transaction, boolean decides) {
        add(results, result.unsafeArray());
        if (decides
                || !own.changes().isEmpty()
                || transaction.sharedChanges().iterator().hasNext()) {
            int checksum = checksum(own, transaction);
            add(results, checksum);
            add(changes, rows.checksum());
            MachineRows.putChecksum(table, (int) changes.getValue());
            widenWriteSet(transaction);
        }
    }

    /** Hashes the changes in key order, since the order of writes makes no difference to the store. */
    private int checksum(TableOverlay.Step own, CommandTransaction transaction) {
        changes.reset();
        own.changes().forEach((key, row) -> {
            if (!LocalRows.includes(Family.USER_DATA, key.unsafeArray())) {
                add(changes, key.unsafeArray());
                add(changes, row.orElse(null));
            }
        });
        for (KeyOverlay.Change change : transaction.sharedChanges()) {
            add(changes, change.key().unsafeArray());
            add(changes, change.kv() == null ? null : change.kv().value().unsafeArray());
        }
        return (int) changes.getValue();
    }

    private void widenWriteSet(CommandTransaction transaction) {
        List<Bytes> names = new ArrayList<>();
        transaction.logs().forEach(log -> names.add(Bytes.utf8(log)));
        transaction.sharedChanges().forEach(change -> names.add(change.key()));
        if (names.isEmpty()) {
            return;
        }
        WriteSet stored = rows.writeSet();
        WriteSet wider = stored;
        for (Bytes name : names) {
            wider = wider.with(name);
        }
        if (!wider.equals(stored)) {
            MachineRows.put(table, wider);
        }
    }

    /** Passes the recorded effects to the attempt. Call at the end of the entry. */
    void reportTo(EntryAttempt<?> attempt) {
        if (first != null) {
            attempt.record(new EntryAttempt.Effects(first, before, rows.checksum(), (int) results.getValue()));
        }
    }

    private void add(CRC32C crc, byte @Nullable [] bytes) {
        add(crc, bytes == null ? ABSENT : bytes.length);
        if (bytes != null) {
            crc.update(bytes);
        }
    }

    private void add(CRC32C crc, int value) {
        crc.update(number.clear().putInt(0, value));
    }
}
