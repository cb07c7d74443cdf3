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

    CompletableFuture<?> write(String peer, ReplicatedStore replicated) {
        String key = "k" + ++writes;
        long before = history.latest();
        // Every other write goes through the state machine, unless this peer has yet to learn of it.
        boolean submits = writes % 2 == 0 && replicated.store().machine().active() != null;
        return replicated
                .propose(
                        submits
                                ? new Operation.Submit(Bytes.utf8(key))
                                : Operation.Put.of(Bytes.utf8(key), Bytes.EMPTY))
                .thenAccept(outcome -> history.written(peer, before, key + "=" + value(outcome), outcome.revision()));
    }

    private static String value(Outcome outcome) {
        return outcome instanceof Outcome.Put
                ? ""
                : ((Outcome.MachineResult) outcome).result().text();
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
