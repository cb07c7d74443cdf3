package io.cairn.store.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.auth.UserRights.KeySet;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.engine.State.LeaseTable;
import io.cairn.store.model.Lease;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class UserRightsTest {
    /** A lease may have millions of keys and a transaction thousands of puts. The check blocks writes on every peer. */
    @Test
    void shouldCheckTheKeysOfALeaseOncePerCommand() {
        KeySet all = new KeySet();
        all.add(KeyRange.all());
        List<Long> looked = new ArrayList<>();
        LeaseTable leases = new LeaseTable() {
            @Override
            public Lease get(long id) {
                return new Lease(id, 60, 1);
            }

            @Override
            public boolean keys(long id, Predicate<Bytes> wanted) {
                looked.add(id);
                return wanted.test(Bytes.utf8("k"));
            }
        };
        Txn many = new Txn(List.of(), Collections.nCopies(100, put(7)), List.of(put(7), put(8)));
        UserRights rights = new UserRights(0, false, all, all);
        assertTrue(rights.allow(new Txn(List.of(), List.of(many, many), List.of()), leases));
        assertEquals(List.of(7L, 8L), looked);
        assertTrue(rights.allow(put(7), leases));
        assertEquals(List.of(7L, 8L, 7L), looked, "keys may have come since");
    }

    private static Put put(long lease) {
        return new Put(Bytes.utf8("a"), Bytes.EMPTY, lease, false, false, false);
    }
}
