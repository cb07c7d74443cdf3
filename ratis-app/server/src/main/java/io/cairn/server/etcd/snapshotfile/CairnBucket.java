package io.cairn.server.etcd.snapshotfile;

import io.cairn.server.etcd.snapshotfile.bolt.BoltStream;
import io.cairn.store.View;
import io.cairn.store.offline.UserDataExport;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The bucket that holds the items of a {@link UserDataExport}. Its keys are consecutive numbers, since a state
 * machine's key may be too long for bbolt.
 */
record CairnBucket(View view) implements BoltStream.Bucket {
    @Override
    public String name() {
        return Schema.CAIRN;
    }

    boolean isEmpty() {
        try (BoltStream.Rows rows = rows()) {
            return !rows.next();
        }
    }

    @Override
    public BoltStream.Rows rows() {
        return new ItemRows(view.exportUserData());
    }

    private static final class ItemRows implements BoltStream.Rows {
        private final UserDataExport items;
        private long number;
        private byte @Nullable [] item;

        ItemRows(UserDataExport items) {
            this.items = items;
        }

        @Override
        public boolean next() {
            number++;
            item = items.next();
            return item != null;
        }

        @Override
        public byte[] key() {
            return Schema.number(number);
        }

        @Override
        public byte[] value() {
            return Objects.requireNonNull(item);
        }

        @Override
        public void close() {
            items.close();
        }
    }
}
