package io.cairn.etcd.space;

import io.cairn.statemachine.store.Store;

/** Sizes read directly from the store. */
record LiveSize(Store store) implements StoreSize {
    @Override
    public long bytes() {
        return store.bytes();
    }

    @Override
    public long bytesInUse() {
        return store.bytesInUse();
    }

    @Override
    public long bytesOnDisk() {
        return store.bytesOnDisk();
    }
}
