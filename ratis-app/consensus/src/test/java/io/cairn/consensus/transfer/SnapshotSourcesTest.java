package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotSourcesTest {
    /** Peer 1 fetches, and peer 2 leads. The zones are those of the peers 2, 3 and 4. */
    private static List<Long> order(String ownZone, String... zones) {
        Configuration members = new Configuration(
                LongStream.rangeClosed(1, 4)
                        .mapToObj(id -> new Participant(id, Long.toString(id), true))
                        .toList(),
                List.of());
        PeerCalls calls = new PeerCalls(
                (address, request, timeout, quick) -> {
                    PeerResponse.Builder response = PeerResponse.newBuilder().setResponder(Long.parseLong(address));
                    response.getPingBuilder().setZone(zones[Integer.parseInt(address) - 2]);
                    return CompletableFuture.completedFuture(response.build().toByteArray());
                },
                1,
                () -> 0,
                Long::toString);
        return new SnapshotSources(1, ownZone).inOrder(2, members, calls);
    }

    @Test
    void shouldPreferItsZoneAndThenFollowers() {
        assertEquals(List.of(4L, 3L, 2L), order("", "", "", "a"));
        assertEquals(List.of(3L, 4L, 2L), order("a", "b", "a", "c"));
        assertEquals(List.of(2L, 4L, 3L), order("a", "a", "b", "c"));
        assertEquals(List.of(3L, 2L, 4L), order("a", "a", "a", "c"));
    }
}
