package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrowthTest {
    private static final Put PUT = Put.of(Bytes.utf8("ab"), Bytes.utf8("cde"));

    @Test
    void shouldCountKeysAndValues() {
        assertEquals(261, PUT.terms().growthBytes());
        assertEquals(0, new DeleteRange(KeyRange.all(), false).terms().growthBytes());
        assertEquals(0, new Compact(1).terms().growthBytes());
        assertEquals(64, new LeaseGrant(5, 60).terms().growthBytes());
        assertEquals(0, new LeaseRevoke(5).terms().growthBytes());
    }

    @Test
    void shouldCountTheLargerBranch() {
        Txn inner = new Txn(List.of(), List.of(PUT, PUT), List.of(PUT));
        assertEquals(522, inner.terms().growthBytes());
        assertEquals(
                783,
                new Txn(List.of(), List.of(PUT), List.of(inner, PUT)).terms().growthBytes());
        assertEquals(
                0,
                new Txn(List.of(), List.of(new DeleteRange(KeyRange.all(), true)), List.of())
                        .terms()
                        .growthBytes());
    }
}
