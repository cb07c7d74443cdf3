package io.cairn.chaos.fault;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.FileFault.BitFlip;
import io.cairn.chaos.fault.FileFault.TornEntry;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Handles a peer with corrupt files as an operator would. It lets the peer try to start, and wipes the peer if startup
 * fails.
 */
final class CorruptionRecovery {
    /**
     * The number of attempts to start the peer. The second attempt mimics a supervisor. A corrupt table may have been
     * dropped or fetched again by then.
     */
    private static final int STARTS = 2;

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(12);

    private static final RangeRequest EVERYTHING = RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();

    private CorruptionRecovery() {}

    /** Returns the peer's non-empty files. The peer must be stopped or paused, or files may vanish during the scan. */
    static List<Path> files(PeerUnderTest peer, BitFlip.Where where) {
        try (Stream<Path> all = Files.walk(peer.data())) {
            return all.filter(where::holds)
                    .filter(Files::isRegularFile)
                    .filter(file -> TornEntry.used(file) > 0)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void recover(FaultContext context, PeerUnderTest victim) {
        for (int start = 1; start <= STARTS; start++) {
            if (becomesReady(victim) && readsAll(victim)) {
                context.log(victim.name() + " is running despite the corruption");
                return;
            }
            if (victim.alive()) {
                context.log(victim.name() + " is running but not ready");
                victim.kill();
            }
            context.log(victim.name() + " failed to start from its files; exit codes so far: " + victim.exits());
            if (start < STARTS) {
                victim.start();
            }
        }
        victim.wipe();
        victim.start();
        context.log(victim.name() + " starts with an empty disk");
    }

    private static boolean becomesReady(PeerUnderTest victim) {
        try {
            Await.until(
                    victim.name() + " is ready or has exited", START_TIMEOUT, () -> !victim.alive() || victim.ready());
        } catch (Await.Overdue e) {
            return false;
        }
        return victim.alive();
    }

    /**
     * Reads the peer's history and current state, which requires it to apply the entries it missed. A peer that detects
     * corruption while doing so exits or returns an error.
     */
    private static boolean readsAll(PeerUnderTest victim) {
        try {
            victim.client().maintenance(CALL_TIMEOUT).hashKV(HashKVRequest.getDefaultInstance());
            victim.client().kv(CALL_TIMEOUT).range(EVERYTHING);
            return true;
        } catch (StatusRuntimeException e) {
            victim.exited(CALL_TIMEOUT);
            return false;
        }
    }
}
