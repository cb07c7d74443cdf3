package io.cairn.chaos.cluster;

import io.cairn.testkit.Await;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Fails a single fsync of one file with an I/O error, like a disk that lost data and reports it only once.
 * {@code strace} stays attached to the process until the error has been injected.
 */
public final class FailedSync {
    private static final String SYNCS = "fdatasync,fsync";

    /** How strace marks an injected result. */
    private static final String INJECTED = "(INJECTED)";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(10);

    private FailedSync() {}

    private static String command(long pid, String calls, String more) {
        return "strace -f -qq -p " + pid + " -e trace=" + calls + " -e inject=" + calls + ":error=EIO:when=1 " + more;
    }

    /**
     * Returns whether strace is installed and may attach to a process it did not start. The first call takes two
     * seconds.
     */
    public static boolean possible() {
        return Here.POSSIBLE;
    }

    /** Probes lazily, on first use. */
    private static final class Here {
        private static final boolean POSSIBLE = Shell.isRoot()
                && Shell.tryRun("sleep 2 & strace -qq -o /dev/null -p $! -e trace=" + SYNCS + " -e inject=" + SYNCS
                                + ":error=EIO:when=1")
                        .succeeded();
    }

    /**
     * Fails the process's next fsync of the file, and waits for that to happen.
     *
     * @param file a file that the process has open
     * @return whether an fsync failed. If none did, no later fsync fails because of this call.
     */
    public static boolean once(PeerUnderTest peer, Path file, Duration timeout) {
        return once(peer, SYNCS, file, timeout);
    }

    /** Like {@link #once(PeerUnderTest, Path, Duration)}, but fails the next attempt to open the file. */
    public static boolean failOpen(PeerUnderTest peer, Path file, Duration timeout) {
        return once(peer, "openat", file, timeout);
    }

    private static boolean once(PeerUnderTest peer, String calls, Path file, Duration timeout) {
        try {
            Path output = Files.createTempFile("cairn-chaos", ".strace");
            try {
                String command = command(peer.pid(), calls, "-P '" + file + "' -o '" + output + "'");
                Process tracer = new ProcessBuilder("sh", "-c", "exec " + command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
                boolean failed;
                try {
                    failed = awaitError(tracer, output, timeout);
                } finally {
                    detach(tracer);
                }
                // strace may have injected the error just before detaching.
                return failed || Files.readString(output).contains(INJECTED);
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean awaitError(Process tracer, Path output, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        // strace exits with the process, which the injected error may have stopped.
        boolean ended = false;
        while (!ended && System.nanoTime() - deadline < 0) {
            ended = !tracer.isAlive();
            if (Files.readString(output).contains(INJECTED)) {
                return true;
            }
            Await.pause(POLL_INTERVAL);
        }
        return false;
    }

    /** Detaches strace. The traced process continues normally. */
    private static void detach(Process tracer) {
        tracer.destroy();
        try {
            if (!tracer.waitFor(DETACH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                tracer.destroyForcibly();
            }
        } catch (InterruptedException e) {
            tracer.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether strace is attached to the peer. */
    public static boolean isAttached(PeerUnderTest peer) throws IOException {
        return !Files.readAllLines(Path.of("/proc/" + peer.pid() + "/status")).contains("TracerPid:\t0");
    }
}
