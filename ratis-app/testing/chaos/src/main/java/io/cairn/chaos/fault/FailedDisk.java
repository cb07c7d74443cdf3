package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.DelayedCalls;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Impairment.Need;
import io.cairn.chaos.fault.MemberFault.LeaderTransfers;
import io.cairn.testkit.Await;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads block as well as writes and syncs, as on a device that has failed. The victim is restarted first, so that its
 * caches are empty and the next read of a client needs the disk.
 */
record FailedDisk() implements Impairment {
    @Override
    public Set<Need> needs() {
        return Set.of(Need.STRACE);
    }

    /** A peer that blocks in a client's read no longer responds to clients, which is a finding without a rule. */
    @Override
    public Set<String> findings() {
        return Set.of("disk_stalled", "");
    }

    @Override
    public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
        PeerUnderTest victim = victims.get(0);
        boolean led = context.cluster().awaitLeader() == victim;
        context.clients().get().pause(true);
        try {
            victim.terminate();
            Await.until(victim.name() + " has stopped", () -> !victim.alive());
            victim.start();
            context.cluster().awaitFaultTolerant();
            if (led) {
                LeaderTransfers.transfer(context, context.cluster().awaitLeader(), victim);
            }
            repairs.accept(DelayedCalls.blockAccess(victim, files(victim))::close);
        } finally {
            context.clients().get().pause(false);
        }
    }

    /** A running peer may delete a file during the walk, so the walk is repeated until it succeeds. */
    private static List<Path> files(PeerUnderTest peer) {
        List<Path> found = new ArrayList<>();
        Await.until("the files of " + peer.name() + " are listed", () -> {
            try (Stream<Path> files = Files.walk(peer.data())) {
                return found.addAll(files.toList());
            } catch (UncheckedIOException deleted) {
                return false;
            }
        });
        return found;
    }
}
