package io.cairn.store;

import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.keys.KeyCaches;
import io.cairn.store.keys.KeyRows;
import io.cairn.store.logs.ShardIndex;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.Access;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state that is visible to readers: a RocksDB snapshot and its metadata. */
record PublishedState(
        ReadSnapshot pin,
        KeyCaches caches,
        ShardIndex shardIndex,
        StoreMetadata metadata,
        Access access,
        MachineState machine)
        implements StoreStatus {
    KeyRows keys() {
        return new KeyRows(pin.rows(), caches, metadata.revision(), metadata.compactedRevision());
    }

    @Override
    public EntryId lastEntry() {
        return metadata.lastEntry();
    }

    @Override
    public long revision() {
        return metadata.revision();
    }

    @Override
    public long timeMillis() {
        return metadata.timeMillis();
    }

    @Override
    public List<Alarm> alarms() {
        return metadata.clusterMetadata().alarms();
    }

    @Override
    public CheckStatus checks() {
        return metadata.clusterMetadata().checks();
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        return access.tokenKey();
    }

    @Override
    public Versions versions() {
        return metadata.versions();
    }

    @Override
    public @Nullable DedupEntry dedupEntry(long id) {
        return metadata.origins().row(id);
    }
}
