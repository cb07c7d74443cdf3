package io.cairn.common;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.function.Executable;

/** Observes the fsync calls of Java code with the flight recorder. It does not see those of RocksDB. */
public final class Fsyncs {
    private Fsyncs() {}

    /** Returns the files and directories that any thread synced while the action ran, in the order of the calls. */
    public static List<Path> during(Executable action) throws Throwable {
        Path events = Files.createTempFile("fsyncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            action.execute();
            recording.stop();
            recording.dump(events);
            return RecordingFile.readAllEvents(events).stream()
                    .filter(event -> event.hasField("path"))
                    .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                    .map(event -> Path.of(event.getString("path")))
                    .toList();
        } finally {
            Files.delete(events);
        }
    }
}
