package io.cairn.explorer;

import io.cairn.common.Bytes;
import io.cairn.log.ReplicatedLog;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends reads and writes to peers without waiting for them, and has every response checked. For the scenario's thread. */
final class ClientRequests {
    private final ClientHistory history;
    private int writes;

    ClientRequests(Observations observations) {
        history = new ClientHistory(observations);
    }

    CompletableFuture<?> write(String peer, ReplicatedLog log) {
        String key = "k" + ++writes;
        long before = history.latest();
        return log.propose(Operation.Put.of(Bytes.utf8(key), Bytes.EMPTY))
                .thenAccept(outcome -> history.written(peer, before, key, ((Outcome.Put) outcome).revision()));
    }

    CompletableFuture<?> read(String peer, ReplicatedLog log) {
        long before = history.latest();
        return log.linearizable().thenAccept(view -> {
            try (view) {
                Outcome.Range all = (Outcome.Range) view.range(Operation.Range.of(KeyRange.all()));
                Map<Long, String> found = new HashMap<>();
                all.kvs().forEach(kv -> found.put(kv.modRevision(), kv.key().text()));
                history.read(peer, before, all.revision(), found);
            }
        });
    }

    static boolean succeeded(CompletableFuture<?> request) {
        return request.isDone() && !request.isCompletedExceptionally();
    }
}
