package io.cairn.etcd.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.log.proto.HistoryHashResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HashComparisonTest {
    @Test
    void shouldBlameMembersOnlyIfAMajorityAgrees() {
        List<Long> unknown = List.of(HashComparison.UNKNOWN_MEMBER);

        assertEquals(List.of(), corrupt(3, 7));
        assertEquals(List.of(), corrupt(5, 7, 7));
        assertEquals(List.of(1L), corrupt(3, 8, 7, 7));
        assertEquals(List.of(2L, 5L), corrupt(5, 7, 8, 7, 7, 9));
        assertEquals(unknown, corrupt(3, 7, 8));
        assertEquals(unknown, corrupt(4, 7, 7, 8, 8));
        assertEquals(unknown, corrupt(5, 7, 7, 8));
    }

    /** The hashes are those of the members 1, 2, and so on; the others did not respond. */
    private static List<Long> corrupt(int members, int... hashes) {
        Map<Long, HistoryHashResponse> byMember = new HashMap<>();
        for (int hash : hashes) {
            byMember.put(
                    byMember.size() + 1L,
                    HistoryHashResponse.newBuilder().setHash(hash).build());
        }
        return new HashComparison("revision 1", byMember, members).corrupt();
    }
}
