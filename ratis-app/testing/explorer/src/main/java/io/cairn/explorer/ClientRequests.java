package io.cairn.explorer;

import io.cairn.common.Bytes;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends reads and writes to peers without waiting for the responses, and checks every response. Use only on the
 * scenario's thread.
 */
final class ClientRequests {
    private final ClientHistory history;
    private int writes;

    ClientRequests(Observations observations) {
        history = new ClientHistory(observations);
    }

    /** Every other write goes through the state machine, unless this peer has yet to learn of it. */
    CompletableFuture<?> write(String peer, ReplicatedStore replicated) {
        if (writes % 2 == 0 || replicated.store().machine().active() == null) {
            return put(peer, replicated, "");
        }
        String key = "k" + ++writes;
        long before = history.latest();
        return replicated
                .propose(new Operation.Submit(Bytes.utf8(key)))
                .thenAccept(outcome -> history.written(
                        peer,
                        before,
                        key + "=" + ((Outcome.MachineResult) outcome).result().text(),
                        outcome.revision()));
    }

    CompletableFuture<?> put(String peer, ReplicatedStore replicated, String value) {
        String key = "k" + ++writes;
        long before = history.latest();
        return replicated
                .propose(Operation.Put.of(Bytes.utf8(key), Bytes.utf8(value)))
                .thenAccept(outcome -> history.written(peer, before, key + "=" + value, outcome.revision()));
    }

    CompletableFuture<?> read(String peer, ReplicatedStore replicated) {
        long before = history.latest();
        return replicated.linearizable().thenAccept(view -> {
            try (view) {
                Outcome.Range all = (Outcome.Range) view.range(Operation.Range.of(KeyRange.all()));
                Map<Long, String> found = new HashMap<>();
                all.kvs()
                        .forEach(kv -> found.put(
                                kv.modRevision(),
                                kv.key().text() + "=" + kv.value().text()));
                history.read(peer, before, all.revision(), found);
            }
        });
    }

    static boolean succeeded(CompletableFuture<?> request) {
        return request.isDone() && !request.isCompletedExceptionally();
    }
}
