package io.cairn.chaos.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes entries to a file, one JSON line each. Thread-safe. Lines are never interleaved. */
public final class HistoryWriter implements AutoCloseable {
    private final BufferedWriter lines;

    /**
     * Creates the file, replacing any existing file.
     *
     * @throws IOException if the file cannot be created
     */
    public HistoryWriter(Path file) throws IOException {
        lines = Files.newBufferedWriter(file);
    }

    /** @throws IOException if the write fails, which leaves the history incomplete */
    public void write(HistoryEntry entry) throws IOException {
        String line = HistoryJson.line(entry);
        synchronized (lines) {
            lines.write(line);
            lines.write('\n');
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (lines) {
            lines.close();
        }
    }
}
