package io.cairn.server.space;

import io.cairn.store.Store;

/** Sizes read directly from the store. */
record LiveSize(Store store) implements StoreSize {
    @Override
    public long bytes() {
        return store.tables().bytes();
    }

    @Override
    public long bytesInUse() {
        return store.tables().bytesInUse();
    }

    @Override
    public long bytesOnDisk() {
        return store.tables().bytesOnDisk();
    }
}
