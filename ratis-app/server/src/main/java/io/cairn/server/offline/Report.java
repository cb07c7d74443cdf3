package io.cairn.server.offline;

import io.cairn.etcd.snapshotfile.ImportListener;
import java.io.PrintStream;

/** Output for the parent process: one {@code name<TAB>value} line per field. */
public final class Report implements ImportListener {
    private static final char SEPARATOR = '\t';

    private static final String PROGRESS = "progress";
    private static final String WARNING = "warning";

    private final PrintStream out;

    public Report(PrintStream out) {
        this.out = out;
    }

    /** Begins a new object. */
    public void next() {
        out.println();
    }

    public void put(String name, Object value) {
        out.println(name + SEPARATOR + String.valueOf(value).replaceAll("[\\t\\r\\n]+", " "));
    }

    /** Not part of the result. */
    @Override
    public void warn(String text) {
        put(WARNING, text);
    }

    /** Reports progress. Flushed immediately, and not part of the result. */
    @Override
    public void progress(String what, long done, long total) {
        out.println(PROGRESS + SEPARATOR + what + SEPARATOR + done + SEPARATOR + total);
        out.flush();
    }
}
