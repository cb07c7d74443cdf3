package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.Store;
import io.cairn.store.command.Batch;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Records;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Directories;
import io.cairn.testkit.LossyDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an append syncs its record file before a flush of RocksDB makes the pointer to the record durable. The
 * test uses a store without a peer, because a peer's snapshots would sync the file too.
 */
@Tag("slow")
@Tag("storage")
class RecordFileSyncIT {
    private static final long MEMBER = 1;
    private static final int BULK_RECORD_BYTES = 256 << 10;

    @RegisterExtension
    final LossyDisks disks = new LossyDisks();

    @TempDir
    Path parent;

    @Test
    void shouldKeepTheRecordsThatAFlushedStoreRefersTo() throws IOException {
        Path directory = disks.on(parent.resolve("disk")).directory().resolve("store");
        EntryId last = appendAndFlush(directory);
        assertTrue(Directories.files(directory).toString().contains(".records"), "there is no record file");

        disks.cut();
        disks.powerOn();

        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            assertEquals(last, store.lastEntry());
            store.verify();
        }
    }

    private static EntryId appendAndFlush(Path directory) throws IOException {
        byte[] record = new byte[BULK_RECORD_BYTES];
        new Random(0).nextBytes(record);
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            List<Participant> voters = List.of(new Participant(MEMBER, "127.0.0.1:2380", true));
            store.applyConfiguration(new EntryId(1, 1), new Configuration(voters, List.of()));
            apply(store, new Command.Upgrade(ClusterVersion.V1_1, null));
            apply(store, new Operation.Append("bulk", Records.of(List.of(Bytes.unsafeWrap(record))), 0));
            return store.lastEntry();
        }
    }

    private static void apply(Store store, Command command) {
        long previous = store.lastEntry().index();
        store.apply(new EntryId(1, previous + 1), new Batch(MEMBER, 1, 1, previous, List.of(command)));
    }
}
