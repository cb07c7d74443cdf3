package io.cairn.server.etcd.snapshotfile;

import io.cairn.server.etcd.snapshotfile.bolt.BoltStream;
import io.cairn.store.View;
import io.cairn.store.keys.HistoryCursor;

/**
 * The "key" bucket, which holds all changes, byte for byte as stored. etcd derives the store's revision from the last
 * change. If a restore has bumped the revision beyond the last change, an extra row with an empty value records the new
 * revision, as with {@code etcdutl snapshot restore --bump-revision}.
 */
record KeyBucket(View view) implements BoltStream.Bucket {
    private static final byte[] NOTHING = {};

    /** The revision of an empty store. */
    private static final long FIRST_REVISION = 1;

    @Override
    public String name() {
        return Schema.KEY;
    }

    @Override
    public BoltStream.Rows rows() {
        return new ChangeRows(view, view.history());
    }

    private static final class ChangeRows implements BoltStream.Rows {
        private final View view;
        private final HistoryCursor history;
        private boolean ended;
        private byte[] key = Schema.revision(0);
        private byte[] value = NOTHING;

        ChangeRows(View view, HistoryCursor history) {
            this.view = view;
            this.history = history;
        }

        @Override
        public boolean next() {
            if (ended) {
                return false;
            }
            if (history.next()) {
                key = history.key();
                value = history.value();
                return true;
            }
            ended = true;
            boolean isBehind = Math.max(Schema.number(key), view.compactedRevision()) < view.revision();
            key = Schema.revision(view.revision());
            value = NOTHING;
            return isBehind && view.revision() > FIRST_REVISION;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public void close() {
            history.close();
        }
    }
}
