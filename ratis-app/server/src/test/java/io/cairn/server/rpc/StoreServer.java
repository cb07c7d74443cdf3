package io.cairn.server.rpc;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Range;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The real client port over a real store that publishes its changes to watches. */
public final class StoreServer implements AutoCloseable {
    public final TestServer server;
    private final Store store;
    private long index;

    public StoreServer(Path directory) throws IOException {
        this(directory, new TestServer());
    }

    public StoreServer(Path directory, TestServer server) throws IOException {
        this.server = server;
        store = Store.open(directory, StoreOptions.DEFAULTS);
        store.listen(server.pump);
        store.listenToLogs(server.subscriptions);
        Participant self = new Participant(FakePeer.MEMBER, "127.0.0.1:2380", true);
        store.applyConfiguration(new EntryId(1, ++index), new Configuration(List.of(self), List.of()));
        server.peer.onPropose = command -> CompletableFuture.completedFuture(apply(command));
        server.peer.views = store::view;
        server.peer.tokenKey = () -> store.status().tokenKey();
    }

    public Outcome apply(Command command) {
        return apply(Envelope.of(command));
    }

    public synchronized Outcome apply(Envelope command) {
        index++;
        Batch batch = new Batch(FakePeer.MEMBER, 1, 1, index, List.of(command));
        BatchResult applied = store.apply(new EntryId(1, index), batch);
        return ((BatchResult.Executed) applied).outcomes().get(0);
    }

    public void grant(long... ids) {
        for (long id : ids) {
            apply(new LeaseGrant(id, 60));
        }
    }

    public void revoke(long id) {
        apply(new LeaseRevoke(id));
    }

    public List<KeyValue> all() {
        try (View view = store.view()) {
            return ((Outcome.Range) view.range(Range.of(KeyRange.all()))).kvs();
        }
    }

    public List<String> keys() {
        return all().stream().map(KeyValue::key).map(Bytes::toString).toList();
    }

    public long revision() {
        try (View view = store.view()) {
            return view.revision();
        }
    }

    public long ttl(long lease) {
        try (View view = store.view()) {
            return view.lease(lease).ttlSeconds();
        }
    }

    @Override
    public void close() {
        server.close();
        store.close();
    }
}
