package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.Fixture;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.users.AddRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RunningChecksumTest {
    @TempDir
    Path directory;

    private Fixture upgraded(String name) throws IOException {
        return new Fixture(directory.resolve(name));
    }

    private static OptionalInt last(Fixture peer) {
        return peer.store.checksums().after(peer.index);
    }

    static Stream<Arguments> differences() {
        return Stream.of(
                Arguments.of(Fixture.put("k", "a"), Fixture.put("k", "b")),
                Arguments.of(Fixture.put("ab", "c"), Fixture.put("a", "bc")),
                Arguments.of(Fixture.append("log", 0, "a"), Fixture.append("log", 0, "b")),
                Arguments.of(new LeaseGrant(1, 10), new LeaseGrant(1, 20)),
                Arguments.of(new AddRole("a"), new AddRole("b")));
    }

    @ParameterizedTest
    @MethodSource("differences")
    void shouldDifferForGoodAfterOneEntryDiffered(Command here, Command there) throws IOException {
        try (Fixture one = upgraded("one");
                Fixture other = upgraded("other")) {
            assertEquals(last(one).orElseThrow(), last(other).orElseThrow());
            one.apply(here);
            other.apply(there);
            for (Fixture peer : List.of(one, other)) {
                peer.apply(Fixture.put("later", "same"));
                peer.store.applyConfiguration(peer.next(), Fixture.configuration(Fixture.ORIGIN, 2));
            }

            assertNotEquals(last(one).orElseThrow(), last(other).orElseThrow());
        }
    }

    @Test
    void shouldContinueAfterARestartAnInstallAndGarbageCollection() throws IOException {
        try (Fixture steady = upgraded("steady");
                Fixture installed = new Fixture(directory.resolve("installed"))) {
            try (Fixture before = upgraded("restarted")) {
                for (Fixture peer : List.of(steady, before)) {
                    peer.apply(Fixture.put("k", "1"), Fixture.put("k", "2"), Fixture.delete("k"));
                }
                steady.compactedAndCollected(4);
                before.apply(new Compact(4));
            }
            steady.store.writeCheckpoint(directory.resolve("snapshot"));
            installed.store.install(directory.resolve("snapshot"));
            installed.index = steady.index;
            installed.sequence = steady.sequence;
            try (Fixture restarted = new Fixture(directory.resolve("restarted"))) {
                for (int entry = 0; entry < 2; entry++) {
                    assertEquals(last(steady).orElseThrow(), last(restarted).orElseThrow());
                    assertEquals(last(steady).orElseThrow(), last(installed).orElseThrow());
                    List.of(steady, restarted, installed).forEach(peer -> peer.apply(Fixture.put("k", "3")));
                }
            }
        }
    }

    @Test
    void shouldNotMistakeAnotherEntryInTheSameSlot() throws IOException {
        try (Fixture peer = upgraded("peer")) {
            long first = peer.index;
            assertTrue(
                    peer.store.checksums().after(first + RecentChecksums.KEPT).isEmpty());

            peer.index += RecentChecksums.KEPT - 1;
            peer.apply(Fixture.put("k", "v"));

            assertTrue(peer.store.checksums().after(first).isEmpty());
            assertTrue(peer.store.checksums().after(-1).isEmpty());
            assertTrue(last(peer).isPresent());
        }
    }
}
