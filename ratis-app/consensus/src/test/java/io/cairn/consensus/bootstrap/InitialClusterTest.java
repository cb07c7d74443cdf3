package io.cairn.consensus.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.protocol.InitialMember;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InitialClusterTest {
    private static final InitialMember A = initialMember("a", 1, "h:1");
    private static final InitialMember B = initialMember("b", 2, "h:2");

    private static InitialMember initialMember(String name, long id, String url) {
        return InitialMember.newBuilder()
                .setName(name)
                .setId(id)
                .setPeerUrl(url)
                .build();
    }

    @Test
    void shouldBeTheSameNumberForTheSameListInAnyOrder() {
        assertEquals(InitialCluster.clusterId(List.of(A, B), "t"), InitialCluster.clusterId(List.of(B, A), "t"));
        assertNotEquals(0, InitialCluster.clusterId(List.of(A, B), "t"));
    }

    /**
     * A wiped initial member gets a new id, so peers that know the old id cannot mix with peers that know the new one.
     */
    @Test
    void shouldBeAnotherNumberForAnyOtherList() {
        Set<Long> ids = new HashSet<>();
        ids.add(InitialCluster.clusterId(List.of(A, B), "t"));
        ids.add(InitialCluster.clusterId(List.of(A, B), "u"));
        ids.add(InitialCluster.clusterId(List.of(A), "t"));
        ids.add(InitialCluster.clusterId(List.of(A, initialMember("b", 3, "h:2")), "t"));
        ids.add(InitialCluster.clusterId(List.of(A, initialMember("c", 2, "h:2")), "t"));
        ids.add(InitialCluster.clusterId(List.of(A, initialMember("b", 2, "h:3")), "t"));
        ids.add(InitialCluster.clusterId(List.of(initialMember("a", 2, "h:1"), initialMember("b", 1, "h:2")), "t"));
        assertEquals(7, ids.size());
    }

    @Test
    void shouldIdentifyAnInitialMemberByNameAndIdOnly() {
        assertTrue(InitialCluster.includes(List.of(A, B), initialMember("a", 1, "moved:1")));
        assertFalse(InitialCluster.includes(List.of(A, B), initialMember("a", 9, "h:1")), "the same name, wiped");
        assertFalse(InitialCluster.includes(List.of(A, B), initialMember("c", 1, "h:1")));
    }
}
