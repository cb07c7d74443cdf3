package io.cairn.server.machine;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.Store;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A real store, with the test acting as its Raft log. */
final class OneMember implements Proposals, AutoCloseable {
    static final long ID = 1;

    final Store store;

    OneMember(Path directory) throws IOException {
        store = Store.open(directory.resolve("store"), new StoreOptions(1 << 20, 1 << 20));
        store.applyConfiguration(
                new EntryId(1, 1), new Configuration(List.of(new Participant(ID, "a", true)), List.of()));
    }

    Outcome apply(Command command) {
        long index = store.lastEntry().index() + 1;
        return ((BatchResult.Executed) store.apply(
                        new EntryId(1, index), new Batch(ID, 1, 1, index - 1, List.of(Envelope.of(command)))))
                .outcomes()
                .get(0);
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        Command command = sent.command();
        return CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public void close() {
        store.close();
    }
}
