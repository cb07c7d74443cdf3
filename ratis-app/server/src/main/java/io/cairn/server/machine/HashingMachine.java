package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.model.CallId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Hashes a state machine's writes and results, entry by entry. Apply thread only. */
final class HashingMachine implements StateMachine {
    /** Enough to recognize a key in a message. */
    private static final int KEY_BYTES_SHOWN = 64;

    private static final byte REJECTED = 1;

    private final StateMachine machine;
    private final CRC32C hash = new CRC32C();
    private final ResultHashes results;
    private long index;
    private Bytes firstKey = Bytes.EMPTY;

    HashingMachine(StateMachine machine, ResultHashes results) {
        this.machine = machine;
        this.results = results;
    }

    /** Announces the next command or timer. */
    void begins(CallId call) {
        if (call.index() != index) {
            index = call.index();
            hash.reset();
            firstKey = Bytes.EMPTY;
        }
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
        // A command that throws changes nothing, and the text of its exception may differ between peers.
        add(null);
        try {
            RecordingTransaction changes = new RecordingTransaction(transaction);
            Bytes result = method.apply(changes);
            add(result);
            changes.forEach(this::changed);
            return result;
        } catch (Rejection rejection) {
            // A session remembers whether its command was rejected or has failed.
            hash.update(REJECTED);
            throw rejection;
        } finally {
            results.record(index, (int) hash.getValue(), firstKey);
        }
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
}
