package io.cairn.consensus.snapshot;

import io.cairn.common.snapshot.IncomingFiles;
import java.io.IOException;
import java.nio.file.Path;

/** A block check for files that are no database, or that fails in a given way. */
record ScriptedBlockCheck(IncomingFiles.FileCheck check) implements BlockCheck {
    static final BlockCheck NONE = new ScriptedBlockCheck(file -> {});

    @Override
    public void verifyFile(Path file) throws IOException {
        check.verify(file);
    }

    @Override
    public void verifyStructure(Path files) {}
}
