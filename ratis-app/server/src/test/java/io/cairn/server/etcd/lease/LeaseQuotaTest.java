package io.cairn.server.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.Requester;
import io.cairn.server.etcd.watch.LiveStore;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
        quota = new LeaseQuota(3, live::view);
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

    @Test
    void shouldGiveEachUserAShareAndReserveLeasesForAdministrators() {
        quota = new LeaseQuota(16, live::view);
        PasswordHash hash = new PasswordHash(Bytes.utf8("hash"));
        List<String> users = List.of("ana", "bob", "root");
        users.forEach(user -> apply(new AddUser(user, false, hash)));
        apply(
                new Upgrade(ClusterVersion.V1_1, null),
                new GrantRole("root", "root"),
                new EnableAuth(new TokenKey(Bytes.utf8("key"))));
        List<Integer> granted = new ArrayList<>();

        for (String user : users) {
            int count = 0;
            for (Envelope grant;
                    count < 20
                            && admits(
                                    grant = Envelope.of(grant(100L * granted.size() + count + 1))
                                            .with(new Principal(user, hash.id())));
                    count++) {
                applied(live.apply(grant));
            }
            granted.add(count);
        }

        assertEquals(List.of(11, 3, 2), granted);
    }

    private static Command grant(long id) {
        return new LeaseGrant(id, 60);
    }

    private void apply(Command... commands) {
        applied(live.apply(commands));
    }

    private void applied(List<Outcome> outcomes) {
        BatchResult executed = new BatchResult.Executed(outcomes);
        quota.applied(live.store.lastEntry().index(), List.of(executed));
    }

    private boolean admits(Command command) {
        return admits(Envelope.of(command));
    }

    private boolean admits(Envelope sent) {
        return !quota.before((_, _) -> new CompletableFuture<>())
                .propose(sent, Requester.LOCAL)
                .isCompletedExceptionally();
    }
}
