package io.cairn.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import org.junit.jupiter.api.Test;

class WatchdogTest {
    @Test
    void shouldKillACommandWhoseIdItHasNotLearnedYet() throws Exception {
        String mark = ProcessHandle.current().pid() + "-1";
        Process starting = marked(mark);
        Process other = marked(ProcessHandle.current().pid() + "-2");
        try {
            Process watchdog = new ProcessBuilder("/bin/sh", "-c", Watchdog.SCRIPT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (Writer changes = watchdog.outputWriter()) {
                changes.write("? " + mark + "\n");
            }
            watchdog.waitFor();

            assertEquals(128 + 9, starting.waitFor());
            assertTrue(other.isAlive());
        } finally {
            starting.destroyForcibly();
            other.destroyForcibly();
        }
    }

    private static Process marked(String mark) throws IOException {
        ProcessBuilder command = new ProcessBuilder("sleep", "60");
        command.environment().put("_CAIRN_COMMAND", mark);
        return command.start();
    }
}
