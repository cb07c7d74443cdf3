package io.cairn.cli.backup;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;

/** The directory or key prefix with the shipped log of one cluster. Thread-safe. */
interface LogFolder {
    /** Has the folders of all clusters. */
    String ROOT = "log";

    /** Sees the names of files. */
    interface Visitor {
        /** Returns whether to go on. */
        boolean visit(String name) throws IOException;
    }

    /** Below the location of the backups. */
    static String path(long clusterId) {
        return ROOT + "/" + HexFormat.of().toHexDigits(clusterId) + "/";
    }

    /** A file as an operator names it. */
    String locate(String name);

    /** Passes on the names that sort after this text, in order, until the visitor returns false. */
    void scan(String after, Visitor visitor) throws IOException;

    /**
     * Empty if it is missing.
     *
     * @throws UnreadableFileException if only this file is affected
     */
    Optional<byte[]> read(String name) throws IOException;

    /** Atomic, and durable on return. */
    void write(String name, byte[] content) throws IOException;

    /** Ignores a missing file. */
    void delete(String name) throws IOException;
}
