package io.cairn.log.application;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Hashes a state machine's writes and results, entry by entry. Apply thread only. */
final class HashingMachine implements StateMachine {
    /** Enough to recognize a key in a message. */
    private static final int KEY_BYTES_SHOWN = 64;

    private final StateMachine machine;
    private final CRC32C hash = new CRC32C();
    private boolean ran;
    private Bytes firstKey = Bytes.EMPTY;

    /** @param firstKey the beginning of the first key that the entry changed; empty if none */
    record Digest(int hash, Bytes firstKey) {}

    HashingMachine(StateMachine machine) {
        this.machine = machine;
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        return hashed(transaction, changes -> machine.apply(command, changes));
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        hashed(transaction, changes -> {
            machine.onTimer(id, changes);
            return id;
        });
    }

    @Override
    public Bytes query(Bytes query, Keys keys) {
        return machine.query(query, keys);
    }

    @Override
    public String name() {
        return machine.name();
    }

    @Override
    public int version() {
        return machine.version();
    }

    private Bytes hashed(Transaction transaction, Function<Transaction, Bytes> method) {
        ran = true;
        // If the command throws, only this marker is hashed, since nothing changes.
        add(null);
        RecordingTransaction changes = new RecordingTransaction(transaction);
        Bytes result = method.apply(changes);
        add(result);
        changes.forEach(this::changed);
        return result;
    }

    private void changed(Bytes key, @Nullable Bytes value) {
        add(key);
        add(value);
        if (firstKey.isEmpty()) {
            firstKey = Bytes.unsafeWrap(Arrays.copyOf(key.unsafeArray(), Math.min(key.length(), KEY_BYTES_SHOWN)));
        }
    }

    private void add(@Nullable Bytes bytes) {
        hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes == null ? -1 : bytes.length()));
        if (bytes != null) {
            hash.update(bytes.unsafeArray());
        }
    }

    /** The digest of the commands since the last call, or null if there were none. */
    @Nullable
    Digest endEntry() {
        Digest digest = ran ? new Digest((int) hash.getValue(), firstKey) : null;
        hash.reset();
        ran = false;
        firstKey = Bytes.EMPTY;
        return digest;
    }
}
