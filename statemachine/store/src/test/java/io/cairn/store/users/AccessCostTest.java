package io.cairn.store.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessCostTest {
    /** A lease may have millions of keys and a transaction thousands of puts. The check blocks writes on every peer. */
    @Test
    void shouldCheckTheKeysOfALeaseOncePerCommand(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(
                    new AddUser("root", true, PasswordHash.NONE),
                    new GrantRole("root", "root"),
                    new AddUser("ana", true, PasswordHash.NONE),
                    new AddRole("a"),
                    new GrantRole("ana", "a"),
                    new GrantPermission("a", new Permission(Permission.Type.WRITE, Bytes.utf8("a"), Bytes.EMPTY)),
                    new EnableAuth(new TokenKey(Bytes.utf8("key"))));
            try (PinnedView view = (PinnedView) fixture.store.view()) {
                ScannedLeases leases = new ScannedLeases(view.rows().meta(), new ArrayList<>());
                Access access = Access.of(leases.meta(), view.versions());
                Principal ana = new Principal("ana", 0);
                Txn many = new Txn(List.of(), Collections.nCopies(100, put(7)), List.of(put(7), put(8)));

                assertNull(access.denial(
                        leases,
                        ana,
                        new Txn(List.of(), List.of(many, many), List.of())
                                .terms()
                                .permission()));
                assertEquals(2, leases.scans().size());
                assertNull(access.denial(leases, ana, put(7).terms().permission()));
                assertEquals(3, leases.scans().size(), "keys may have come since");
            }
        }
    }

    private static Put put(long lease) {
        return new Put(Bytes.utf8("a"), Bytes.EMPTY, lease, false, false, false);
    }

    /** An empty table of leases that records its scans. */
    private record ScannedLeases(RowTable meta, List<KeyRange> scans) implements RowTables, RowTable {
        @Override
        public RowTable userData() {
            return this;
        }

        @Override
        public RowTable leases() {
            return this;
        }

        @Override
        public byte[] row(Bytes key) {
            return null;
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            scans.add(range);
        }
    }
}
