package io.cairn.consensus.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.consensus.bootstrap.InitialCluster;
import io.cairn.consensus.restore.RestoredData.Contents;
import io.cairn.consensus.restore.RestoredData.Options;
import io.cairn.consensus.restore.RestoredInitialMembers.Candidate;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.RestoredCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RestoredInitialMembersTest {
    private static final long NOW = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();

    /** One day at 100,000 revisions per second. */
    private static final long BY_CLOCK = 8_640_000_000L;

    private static final long YEAR = Duration.ofDays(365).toMillis();
    private static final long UNUSED_ID = 99;
    private static final Options OPTIONS = options(OptionalLong.empty());
    private static final RestoredData DATA = new RestoredData(new Contents(5, 10, 20, 0xabc), OPTIONS, 20);
    private static final RestoredData OTHER_HASH = new RestoredData(new Contents(5, 10, 20, 0xdef), OPTIONS, 20);

    private static Options options(OptionalLong bump) {
        return new Options(new TreeMap<>(Map.of("n1", "h:1", "n2", "h:2", "n3", "[::1]:3")), bump, true);
    }

    private static RestoredInitialMembers seenBy(
            RestoredData own, @Nullable RestoredData n1, @Nullable RestoredData n2, @Nullable RestoredData n3) {
        return new RestoredInitialMembers(
                own,
                List.of(
                        new Candidate("n1", 1, n1, NOW),
                        new Candidate("n2", 2, n2, NOW),
                        new Candidate("n3", 3, n3, NOW)));
    }

    private static RestoredInitialMembers withClocks(long n1, long n2, long n3) {
        return new RestoredInitialMembers(
                DATA,
                List.of(
                        new Candidate("n1", 1, DATA, n1),
                        new Candidate("n2", 2, DATA, n2),
                        new Candidate("n3", 3, DATA, n3)));
    }

    private static long firstRevision(RestoredInitialMembers initialMembers) {
        return initialMembers.propose(() -> UNUSED_ID).getFirstRevision();
    }

    @Test
    void shouldLetTheMajorityBootstrapAndGiveTheOthersNoVote() {
        for (RestoredData odd : new RestoredData[] {OTHER_HASH, null}) {
            RestoredInitialMembers initialMembers = seenBy(DATA, odd, DATA, DATA);
            assertEquals(Optional.of("n2"), initialMembers.coordinator());
            assertEquals(
                    List.of(UNUSED_ID, 2L, 3L),
                    initialMembers.propose(() -> UNUSED_ID).getFoundersList().stream()
                            .map(InitialMember::getId)
                            .toList());
        }
        assertEquals(
                Optional.empty(), seenBy(OTHER_HASH, OTHER_HASH, DATA, DATA).coordinator());
    }

    @Test
    void shouldDescribeEachMembersDataIfThereIsNoMajority() {
        RestoredInitialMembers initialMembers = seenBy(DATA, DATA, OTHER_HASH, null);

        assertEquals(Optional.empty(), initialMembers.coordinator());
        assertEquals(
                "n1 has revision 20 of cluster 5 (entry 10, hash 00000abc); n2 has revision 20 of cluster 5 (entry 10,"
                        + " hash 00000def); n3 has an empty data directory",
                initialMembers.differences());
    }

    @Test
    void shouldDistinguishRestoresOfOneBackupByTheirOptions() {
        RestoredData exact = new RestoredData(DATA.contents(), options(OptionalLong.of(0)), 20);
        RestoredInitialMembers initialMembers = seenBy(DATA, DATA, exact, null);

        assertEquals(Optional.empty(), initialMembers.coordinator());
        assertTrue(
                initialMembers.differences().contains("n3=[::1]:3' --bump-revision=0;"), initialMembers.differences());
        assertEquals(20, firstRevision(seenBy(exact, exact, exact, exact)));
    }

    @Test
    void shouldBeginByTheClock() {
        assertEquals(BY_CLOCK, firstRevision(withClocks(NOW, NOW, NOW)));
        assertEquals(BY_CLOCK + 100_000, firstRevision(withClocks(NOW + 1000, NOW + 1000, NOW + 1000)));
    }

    @Test
    void shouldIgnoreAClockThatIsWrong() {
        assertEquals(BY_CLOCK, firstRevision(withClocks(NOW + YEAR, NOW, NOW)));
        assertEquals(BY_CLOCK, firstRevision(withClocks(0, NOW, NOW)));
        assertFalse(withClocks(0, NOW, NOW).clockIsBehind());
    }

    @Test
    void shouldRiseAboveEveryBackupThatAnyMemberSawIfTheClocksAreBehind() {
        RestoredData sawMore = new RestoredData(DATA.contents(), OPTIONS, BY_CLOCK + 7);
        RestoredInitialMembers initialMembers = seenBy(DATA, DATA, DATA, sawMore);

        assertTrue(initialMembers.clockIsBehind());
        assertEquals(BY_CLOCK + 1_000_000_007, firstRevision(initialMembers));
        assertEquals(1_000_000_020, firstRevision(withClocks(0, 0, 0)));
    }

    @Test
    void shouldDeriveTheClusterIdFromTheDataToo() {
        RestoredCluster cluster = seenBy(DATA, DATA, DATA, DATA).propose(() -> UNUSED_ID);
        RestoredCluster other = cluster.toBuilder()
                .setData(ByteString.copyFrom(OTHER_HASH.encode()))
                .build();

        assertNotEquals(InitialCluster.clusterId(cluster, "t"), InitialCluster.clusterId(other, "t"));
    }

    @Test
    void shouldReadTheDescriptionThatItWrote() throws Exception {
        RestoredData exact = new RestoredData(new Contents(-5, 10, 20, -1), options(OptionalLong.of(0)), 30);

        assertEquals(DATA, RestoredData.decode(DATA.encode()));
        assertEquals(exact, RestoredData.decode(exact.encode()));
    }
}
