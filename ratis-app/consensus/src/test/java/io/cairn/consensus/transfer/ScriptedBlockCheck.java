package io.cairn.consensus.transfer;

import io.cairn.common.snapshot.IncomingFiles;
import java.io.IOException;
import java.nio.file.Path;

/** A fake block check that either accepts files that are not a database or fails in a given way. */
record ScriptedBlockCheck(IncomingFiles.FileCheck check) implements BlockCheck {
    static final BlockCheck NONE = new ScriptedBlockCheck(file -> {});

    @Override
    public void verifyFile(Path file) throws IOException {
        check.verify(file);
    }

    @Override
    public void verifyStructure(Path files) {}
}
