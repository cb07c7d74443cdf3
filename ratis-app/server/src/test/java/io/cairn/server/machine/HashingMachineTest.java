package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cairn.common.Bytes;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.store.model.CallId;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HashingMachineTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    /** Has every key. */
    private static Transaction transaction() {
        return (Transaction) Proxy.newProxyInstance(
                Transaction.class.getClassLoader(),
                new Class<?>[] {Transaction.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "get" -> args[0];
                    case "shared" -> proxy;
                    case "append" -> 1L;
                    default -> null;
                });
    }

    private static int hash(Bytes answer, Consumer<Transaction> changes) {
        ResultHashes results = new ResultHashes("Test");
        HashingMachine machine = new HashingMachine(
                (command, keys) -> {
                    changes.accept(keys);
                    return answer;
                },
                results);
        for (long index : List.of(1L, 3L)) {
            machine.begins(new CallId(index, 1));
            try {
                machine.apply(A, transaction());
            } catch (Rejection | IllegalStateException e) {
                // It is part of the result.
            }
        }
        Map<Long, Integer> hashes = results.hashes(0, 3);
        assertEquals(Set.of(1L, 3L), hashes.keySet());
        assertEquals(hashes.get(1L), hashes.get(3L), "a peer that restarted has seen fewer entries");
        return hashes.get(1L);
    }

    @Test
    void shouldHashResultsKeysValuesAndDeletions() {
        List<Integer> hashes = List.of(
                hash(A, keys -> {}),
                hash(B, keys -> {}),
                hash(A, keys -> keys.put(A, A)),
                hash(A, keys -> keys.put(B, A)),
                hash(A, keys -> keys.put(A, Bytes.EMPTY)),
                hash(A, keys -> keys.shared().put(B, B)),
                hash(A, keys -> keys.append("log", A)),
                hash(A, keys -> keys.append("log", B)),
                hash(A, keys -> keys.schedule(A, Instant.EPOCH)),
                hash(A, keys -> keys.schedule(A, Instant.MAX)),
                hash(A, keys -> keys.cancel(B)),
                hash(A, keys -> keys.delete(A)));
        assertEquals(hashes.size(), Set.copyOf(hashes).size());
    }

    @Test
    void shouldIgnoreTheOrderOfWrites() {
        assertEquals(
                hash(A, keys -> List.of(A, B).forEach(keys::delete)),
                hash(A, keys -> List.of(B, A).forEach(keys::delete)));
    }

    private static Consumer<Transaction> throwing(RuntimeException failure) {
        return keys -> {
            throw failure;
        };
    }

    @Test
    void shouldIgnoreTheReasonOfARejection() {
        assertEquals(hash(A, throwing(new Rejection("at 12:00"))), hash(A, throwing(new Rejection("at 12:01"))));
    }

    @Test
    void shouldTellARejectionFromAFailure() {
        assertNotEquals(hash(A, throwing(new Rejection("no"))), hash(A, throwing(new IllegalStateException("no"))));
    }
}
