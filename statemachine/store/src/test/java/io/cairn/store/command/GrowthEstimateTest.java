package io.cairn.store.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Txn;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrowthEstimateTest {
    private static final Put PUT = Put.of(Bytes.utf8("ab"), Bytes.utf8("cde"));

    @Test
    void shouldCountKeysAndValues() {
        assertEquals(261, GrowthEstimate.of(PUT));
        assertEquals(0, GrowthEstimate.of(new DeleteRange(KeyRange.all(), false)));
        assertEquals(0, GrowthEstimate.of(new Compact(1)));
        assertEquals(64, GrowthEstimate.of(new LeaseGrant(5, 60)));
        assertEquals(0, GrowthEstimate.of(new LeaseRevoke(5)));
    }

    @Test
    void shouldCountTheLargerBranch() {
        Txn inner = new Txn(List.of(), List.of(PUT, PUT), List.of(PUT));
        assertEquals(522, GrowthEstimate.of(inner));
        assertEquals(783, GrowthEstimate.of(new Txn(List.of(), List.of(PUT), List.of(inner, PUT))));
        assertEquals(
                0, GrowthEstimate.of(new Txn(List.of(), List.of(new DeleteRange(KeyRange.all(), true)), List.of())));
    }
}
