package io.cairn.chaos.cluster;

import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Delays some system calls of a running peer with {@code strace}, until this object is closed. */
public final class DelayedCalls implements AutoCloseable {
    private static final Duration ATTACH_TIMEOUT = Duration.ofSeconds(30);

    /** The delay that blocks a system call indefinitely. It is longer than any fault lasts. */
    private static final Duration INDEFINITELY = Duration.ofMinutes(10);

    private final ChildProcess tracer = new ChildProcess("strace");

    private DelayedCalls(PeerUnderTest peer, String calls, Duration delay, List<String> filter) {
        List<String> command = new ArrayList<>(List.of("strace", "-f", "-qq", "-o", "/dev/null"));
        command.addAll(List.of("-p", Long.toString(peer.pid()), "-e", "trace=" + calls));
        command.addAll(List.of("-e", "inject=" + calls + ":delay_enter=" + delay.toMillis() + "ms"));
        command.addAll(filter);
        tracer.start(new ProcessBuilder(command), peer.log().resolveSibling(peer.name() + ".strace"));
        Path status = Path.of("/proc/" + peer.pid() + "/status");
        Await.until(
                "strace attaches to " + peer.name(),
                ATTACH_TIMEOUT,
                () -> Files.readAllLines(status).contains("TracerPid:\t" + tracer.pid()));
    }

    /** Returns whether strace is installed and may attach to a peer. The first call takes two seconds. */
    public static boolean isSupported() {
        return FailedSync.possible();
    }

    /** Makes every sync of the peer wait this long before it begins. */
    public static DelayedCalls slowSyncs(PeerUnderTest peer, Duration delay) {
        return new DelayedCalls(peer, "fsync,fdatasync", delay, List.of());
    }

    /** Blocks every thread of the peer that writes to this file. */
    public static DelayedCalls blockWrites(PeerUnderTest peer, Path file) {
        return new DelayedCalls(peer, "write,pwrite64", INDEFINITELY, List.of("-P", file.toString()));
    }

    /** Blocks every thread of the peer that reads, writes or syncs one of these files or directories. */
    public static DelayedCalls blockAccess(PeerUnderTest peer, List<Path> files) {
        List<String> filter =
                files.stream().flatMap(file -> Stream.of("-P", file.toString())).toList();
        return new DelayedCalls(peer, "read,pread64,write,pwrite64,fsync,fdatasync", INDEFINITELY, filter);
    }

    /** Stops delaying calls. The calls that are waiting proceed immediately. */
    @Override
    public void close() {
        tracer.kill();
    }
}
