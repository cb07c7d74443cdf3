package io.cairn.store.model;

import java.io.IOException;

/** The RocksDB on the class path cannot serve. Nothing is wrong with the store's files, and none was changed. */
public final class UnsupportedRocksDbException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnsupportedRocksDbException(String message) {
        super(message);
    }
}
