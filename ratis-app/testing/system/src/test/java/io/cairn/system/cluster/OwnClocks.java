package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.Ports;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives each peer an independent wall clock with libfaketime. */
final class OwnClocks {
    /** The tolerated error of a clock offset. It can be generous, because the tests move clocks by much more. */
    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    private OwnClocks() {}

    /** Skips the test if libfaketime is missing. */
    static ServerAddress address(Path directory, String name) throws IOException {
        Optional<Path> library = Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib/" + machine + "-linux-gnu/faketime/libfaketime.so.1"))
                .filter(Files::isReadable)
                .findFirst();
        assumeTrue(library.isPresent(), "needs libfaketime");
        List<String> prefix = List.of(
                "env",
                "LD_PRELOAD=" + library.orElseThrow(),
                "FAKETIME_TIMESTAMP_FILE=" + Files.writeString(directory.resolve(name + ".clock"), "+0\n"),
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "FAKETIME_DONT_FAKE_MONOTONIC=1");
        return new ServerAddress(prefix, "127.0.0.1", Ports.free(), Ports.free(), Ports.free(), false);
    }

    /** Sets the peer's clock ahead, and returns once the peer's metrics show the offset. */
    static void set(Path directory, PeerProcess peer, Duration ahead) throws IOException {
        Files.writeString(directory.resolve(peer.name() + ".clock"), String.format("%+d%n", ahead.toSeconds()));
        Await.until(
                peer.name() + " notices",
                () -> peer.page("/metrics")
                        .lines()
                        .filter(line -> line.startsWith("cairn_clock_skew_seconds "))
                        .anyMatch(line ->
                                isNear(ahead, Duration.ofSeconds((long) Double.parseDouble(line.split(" ", -1)[1])))));
    }

    static boolean isNear(Duration expected, Duration actual) {
        return expected.minus(actual).abs().compareTo(TOLERANCE) < 0;
    }
}
