package io.cairn.store.model;

import java.io.IOException;

/** The RocksDB version on the class path cannot be used. The store's files are intact and unchanged. */
public final class UnsupportedRocksDbException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnsupportedRocksDbException(String message) {
        super(message);
    }
}
