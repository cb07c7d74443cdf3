package io.cairn.server.budget;

import java.nio.file.Path;

/** Spools that never need a file. */
public final class MemorySpools {
    private MemorySpools() {}

    public static Spool create() {
        return new Spools(new Budget("responses", 1L << 30), new SpoolDisk(Path.of("unused"), _ -> 0)).create();
    }
}
