package io.cairn.log.application;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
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
        ran = true;
        // If the command throws, only this marker is hashed, since nothing changes.
        add(null);
        Changes changes = new Changes(transaction, new TreeMap<>());
        Bytes result = machine.apply(command, changes);
        add(result);
        changes.last().forEach(this::changed);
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

    /** @param last value of each changed key, null if deleted. Sorted, since the order of writes makes no difference to the store */
    private record Changes(Transaction keys, Map<Bytes, @Nullable Bytes> last) implements Transaction {
        @Override
        public @Nullable Bytes get(Bytes key) {
            return keys.get(key);
        }

        @Override
        public void put(Bytes key, Bytes value) {
            keys.put(key, value);
            last.put(key, value);
        }

        @Override
        public void delete(Bytes key) {
            if (keys.get(key) != null) {
                keys.delete(key);
                last.put(key, null);
            }
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scan(range, visitor);
        }
    }
}
