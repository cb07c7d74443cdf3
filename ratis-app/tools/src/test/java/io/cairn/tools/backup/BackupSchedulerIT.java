package io.cairn.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.Staging;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSchedulerIT {
    @TempDir
    Path directory;

    /** Runs a schedule for a cluster that does not exist. The schedule retries forever. */
    static final class Schedule {
        private Schedule() {}

        public static void main(String[] args) throws Exception {
            try (CairnClient client = CairnClient.connect("127.0.0.1:1")) {
                BackupSaver saver =
                        new BackupSaver(client, Await.LONG, new Staging(Path.of(args[0])), ToolListener.NONE);
                BackupSchedule schedule = new BackupSchedule(Duration.ofHours(1), new RetentionRule(1, 0, 0));
                new BackupScheduler(saver, args[0], schedule, saved -> {}).run();
            }
        }
    }

    /** The JVM also lacks the S3 client, which a directory of backups must not need. */
    @Test
    void shouldStopImmediatelyIfRocksDbCannotBeLoaded() throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("rocksdbjni") && !entry.contains("awssdk"))
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path output = directory.resolve("output");

        try (ChildProcess schedule = new ChildProcess("the schedule")) {
            String location = directory.resolve("backups").toString();
            schedule.start(new ProcessBuilder(java, "-cp", classPath, Schedule.class.getName(), location), output);
            assertThat(schedule.exitCode(Await.LONG)).isOne();
        }

        assertThat(Files.readString(output)).contains("ToolException: cannot load RocksDB, which verifies backups");
    }
}
