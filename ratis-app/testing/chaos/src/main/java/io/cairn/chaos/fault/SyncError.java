package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.FailedSync;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A single fsync of one peer's Raft log fails. The next would succeed, but the first one's data may be lost, so the
 * peer must exit rather than retry.
 */
record SyncError(Target target) implements Fault {
    /** The timeout per attempt. After this time, the peer may be writing to another Raft log segment. */
    private static final Duration EACH = Duration.ofSeconds(5);

    private static final Duration SYNCS_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    @Override
    public boolean isSupported() {
        return FailedSync.possible();
    }

    @Override
    public void inject(FaultContext context) {
        PeerUnderTest victim = context.peer(target);
        context.allowExit(victim);
        Await.until("a sync of the log of " + victim.name() + " fails", SYNCS_TIMEOUT, () -> {
            Optional<Path> log = new RaftLogDirectory(victim).openSegment();
            return log.isPresent() && FailedSync.once(victim, log.get(), EACH);
        });
        context.log("one sync of the log of " + victim.name() + " failed");
        if (!victim.exited(EXIT_TIMEOUT)) {
            throw new IllegalStateException(victim.name() + " is still running although a sync of its log failed");
        }
        context.log(victim.name() + " exited; exit codes so far: " + victim.exits());
        victim.start();
    }
}
