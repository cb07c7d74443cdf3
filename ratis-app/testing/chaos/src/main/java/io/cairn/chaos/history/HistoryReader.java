package io.cairn.chaos.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads what {@link HistoryWriter} wrote. */
public final class HistoryReader {
    private HistoryReader() {}

    /** @throws IOException if the file cannot be read or has an invalid line, which the message identifies */
    public static History read(Path file) throws IOException {
        List<HistoryEntry> entries = new ArrayList<>();
        try (var lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                try {
                    entries.add(HistoryJson.entry(line));
                } catch (IllegalArgumentException e) {
                    throw new IOException(file + ", line " + (entries.size() + 1) + ": " + e.getMessage(), e);
                }
            }
        }
        return History.of(entries);
    }
}
