package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** A process fault: a kill, pause, restart or clock jump. */
sealed interface ProcessFault extends Fault {

    /** Sends SIGKILL, and after a while starts a new process on the same data. */
    record Kill(Target target, Duration down) implements ProcessFault {
        @Override
        public void inject(FaultContext context) {
            List<PeerUnderTest> victims = context.peers(target);
            victims.parallelStream().forEach(PeerUnderTest::kill);
            context.log("killed " + victims.stream().map(PeerUnderTest::name).toList());
            Await.pause(down);
            victims.forEach(PeerUnderTest::start);
        }
    }

    /** Sends SIGSTOP, and then SIGCONT after a while. The peer resumes unaware that it was paused. */
    record Pause(Target target, Duration length) implements ProcessFault {
        @Override
        public void inject(FaultContext context) {
            List<PeerUnderTest> victims = context.peers(target);
            victims.forEach(PeerUnderTest::pause);
            context.log("paused " + victims.stream().map(PeerUnderTest::name).toList());
            Await.pause(length);
            victims.forEach(PeerUnderTest::resume);
        }
    }

    /** Sends SIGTERM and starts a new process, for one peer or for each peer in sequence, as in an upgrade. */
    record RollingRestart(Target target) implements ProcessFault {
        /** How long to wait for a peer to exit. A clean stop hands over leadership and takes a snapshot. */
        private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(40);

        @Override
        public void inject(FaultContext context) {
            List<PeerUnderTest> order = new ArrayList<>(context.peers(target));
            Collections.shuffle(order, context.random());
            for (PeerUnderTest peer : order) {
                context.log("restarting " + peer.name());
                peer.terminate();
                if (!peer.exited(EXIT_TIMEOUT)) {
                    throw new IllegalStateException(
                            peer.name() + " did not stop within " + EXIT_TIMEOUT.toSeconds() + " s");
                }
                peer.start();
                ClusterUnderTest.awaitReady(peer);
            }
        }
    }

    /** One peer's wall clock jumps and is later restored. The monotonic clock, which leases must use, is unaffected. */
    record ClockJump(Target target, int seconds, Duration length) implements ProcessFault {
        /** Where Debian installs libfaketime, per architecture. */
        private static final List<String> DIRECTORIES =
                List.of("/usr/lib/x86_64-linux-gnu/faketime", "/usr/lib/aarch64-linux-gnu/faketime");

        private static final String LIBRARY = "libfaketime.so.1";
        private static final String NO_OFFSET = "+0";
        private static final String CACHE_SECONDS = "1";

        static Optional<Path> library() {
            return DIRECTORIES.stream()
                    .map(directory -> Path.of(directory, LIBRARY))
                    .filter(Files::isReadable)
                    .findFirst();
        }

        @Override
        public boolean isSupported() {
            return library().isPresent();
        }

        @Override
        public boolean isClockJump() {
            return true;
        }

        private static Path file(PeerUnderTest peer) {
            return peer.data().resolveSibling(peer.name() + ".clock");
        }

        @Override
        public void prepare(FaultContext context) {
            for (PeerUnderTest peer : context.cluster().peers()) {
                set(peer, NO_OFFSET);
                peer.environment("LD_PRELOAD", library().orElseThrow().toString());
                peer.environment("FAKETIME_TIMESTAMP_FILE", file(peer).toString());
                // Reading the file on every clock access would slow peers to a crawl.
                peer.environment("FAKETIME_CACHE_DURATION", CACHE_SECONDS);
                // This libfaketime workaround is not needed, because the monotonic clock is not faked.
                peer.environment("FAKETIME_FORCE_MONOTONIC_FIX", "0");
                peer.environment("FAKETIME_DONT_FAKE_MONOTONIC", "1");
            }
        }

        @Override
        public boolean canInject(ClusterUnderTest running) {
            return false;
        }

        private static void set(PeerUnderTest peer, String offset) {
            try {
                Files.writeString(file(peer), offset + "\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(target);
            set(victim, String.format("%+d", seconds));
            context.log("the clock of " + victim.name() + " jumps by " + seconds + " s");
            Await.pause(length);
            set(victim, NO_OFFSET);
        }
    }
}
