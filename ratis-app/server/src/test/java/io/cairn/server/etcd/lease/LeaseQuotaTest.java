package io.cairn.server.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.etcd.watch.LiveStore;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quota of three leases, over a real store. */
class LeaseQuotaTest {
    @TempDir
    Path directory;

    private LiveStore live;
    private LeaseQuota quota;

    @BeforeEach
    void open() throws IOException {
        live = new LiveStore(directory.resolve("store"));
        quota = new LeaseQuota(3, live::view, (command, requester) -> new CompletableFuture<>());
    }

    @AfterEach
    void close() {
        live.close();
    }

    @Test
    void shouldRejectOnlyGrantsAndOnlyUntilALeaseEnds() {
        apply(grant(1));
        apply(grant(2), grant(2));
        assertTrue(admits(grant(3)));

        apply(grant(3));
        assertFalse(admits(grant(4)));
        assertTrue(admits(new LeaseRevoke(1)));

        apply(new LeaseRevoke(1));
        assertTrue(admits(grant(4)));
    }

    @Test
    void shouldCountLeasesThatItDidNotSeeGranted() {
        apply(grant(1));
        live.apply(grant(2), grant(3), grant(4));

        apply(new LeaseRevoke(1));

        assertFalse(admits(grant(5)));
    }

    private static Command grant(long id) {
        return new LeaseGrant(id, 60);
    }

    private void apply(Command... commands) {
        BatchResult executed = new BatchResult.Executed(live.apply(commands));
        quota.applied(live.store.lastEntry().index(), List.of(executed));
    }

    private boolean admits(Command command) {
        return !quota.propose(command).isCompletedExceptionally();
    }
}
