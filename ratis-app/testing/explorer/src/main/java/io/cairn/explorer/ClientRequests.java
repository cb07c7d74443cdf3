package io.cairn.explorer;

import io.cairn.common.Bytes;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.machine.Submit;
import io.cairn.store.model.Outcome;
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

    /**
     * Sends a write. Every second write goes through the state machine, unless the state machine is not active on this
     * peer yet.
     */
    CompletableFuture<?> write(String peer, ReplicatedStore replicated) {
        if (writes % 2 == 0 || replicated.store().status().machine().active() == null) {
            return put(peer, replicated, "");
        }
        return submit(peer, replicated, "k");
    }

    CompletableFuture<?> submit(String peer, ReplicatedStore replicated, String keyPrefix) {
        String key = keyPrefix + ++writes;
        long before = history.latest();
        return propose(replicated, new Submit(Bytes.utf8(key)), key)
                .thenAccept(outcome -> history.written(
                        peer,
                        before,
                        key + "=" + ((Outcome.MachineResult) outcome).result().text(),
                        outcome.revision()));
    }

    CompletableFuture<?> put(String peer, ReplicatedStore replicated, String value) {
        String key = "k" + ++writes;
        long before = history.latest();
        return propose(replicated, Put.of(Bytes.utf8(key), Bytes.utf8(value)), key)
                .thenAccept(outcome -> history.written(peer, before, key + "=" + value, outcome.revision()));
    }

    /**
     * Proposes a write. The returned future fails if the store rejects the write, as it does while a peer with a full
     * disk has raised the NOSPACE alarm.
     */
    private CompletableFuture<Outcome> propose(ReplicatedStore replicated, Command write, String key) {
        return replicated.propose(write).thenApply(outcome -> {
            if (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.NO_SPACE) {
                history.rejected(key);
                throw new UnavailableException(UnavailableException.Reason.NO_SPACE);
            }
            return outcome;
        });
    }

    CompletableFuture<?> read(String peer, ReplicatedStore replicated) {
        long before = history.latest();
        return replicated.linearizable().thenAccept(view -> {
            try (view) {
                Outcome.Range all = (Outcome.Range) view.range(Range.of(KeyRange.all()));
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
