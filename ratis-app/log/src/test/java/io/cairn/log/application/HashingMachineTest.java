package io.cairn.log.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Transaction;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HashingMachineTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    /** Has every key. */
    private static final class Keys implements Transaction {
        @Override
        public Bytes get(Bytes key) {
            return key;
        }

        @Override
        public void put(Bytes key, Bytes value) {}

        @Override
        public void delete(Bytes key) {}

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {}
    }

    private static int hash(Bytes answer, Consumer<Transaction> changes) {
        HashingMachine machine = new HashingMachine((command, keys) -> {
            changes.accept(keys);
            return answer;
        });
        machine.apply(A, new Keys());
        HashingMachine.Digest first = machine.endEntry();
        assertNull(machine.endEntry());
        machine.apply(A, new Keys());
        assertEquals(first, machine.endEntry(), "a peer that restarted has seen fewer entries");
        return first.hash();
    }

    @Test
    void shouldHashResultsKeysValuesAndDeletions() {
        List<Integer> hashes = List.of(
                hash(A, keys -> {}),
                hash(B, keys -> {}),
                hash(A, keys -> keys.put(A, A)),
                hash(A, keys -> keys.put(B, A)),
                hash(A, keys -> keys.put(A, Bytes.EMPTY)),
                hash(A, keys -> keys.delete(A)));
        assertEquals(hashes.size(), Set.copyOf(hashes).size());
    }

    @Test
    void shouldIgnoreTheOrderOfWrites() {
        assertEquals(
                hash(A, keys -> List.of(A, B).forEach(keys::delete)),
                hash(A, keys -> List.of(B, A).forEach(keys::delete)));
    }
}
