package io.cairn.server.etcd.watch;

import io.cairn.common.Bytes;
import io.cairn.server.rpc.FakePeer;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A real store, with the test acting as its Raft log. */
public final class LiveStore implements AutoCloseable {
    public final Store store;
    private long index;
    private long sequence;

    public LiveStore(Path directory) throws IOException {
        store = Store.open(directory, new StoreOptions(4 << 20, 2 << 20));
        Participant self = new Participant(FakePeer.MEMBER, "127.0.0.1:2380", true);
        store.applyConfiguration(new EntryId(1, ++index), new Configuration(List.of(self), List.of()));
    }

    /** Applies one entry with these commands. */
    public List<Outcome> apply(Envelope sent) {
        return applyAll(List.of(sent));
    }

    public List<Outcome> apply(List<Command> commands) {
        return applyAll(commands.stream().map(Envelope::of).toList());
    }

    private synchronized List<Outcome> applyAll(List<Envelope> sent) {
        index = store.lastEntry().index();
        Batch batch = new Batch(FakePeer.MEMBER, 1, 1, sequenceNow() + 1, sent);
        return ((BatchResult.Executed) store.apply(new EntryId(1, ++index), batch)).outcomes();
    }

    private long sequenceNow() {
        var row = store.status().dedupEntry(FakePeer.MEMBER);
        sequence = row == null ? 0 : row.sequence();
        return sequence;
    }

    public List<Outcome> apply(Command... commands) {
        return apply(List.of(commands));
    }

    /** Deletes all garbage left by compactions. */
    public void collect() {
        while (store.tables().collectGarbage(1000) > 0) {
            Thread.onSpinWait();
        }
        // Readers see the result only after the next entry.
        apply(List.of());
    }

    public long revision() {
        return store.status().revision();
    }

    public View view() {
        return store.view();
    }

    public static Put put(String key, String value) {
        return Put.of(Bytes.utf8(key), Bytes.utf8(value));
    }

    public static DeleteRange delete(String key) {
        return new DeleteRange(KeyRange.single(Bytes.utf8(key)), false);
    }

    public static Txn txn(io.cairn.store.command.Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    @Override
    public void close() {
        store.close();
    }
}
