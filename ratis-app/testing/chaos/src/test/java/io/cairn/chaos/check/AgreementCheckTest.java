package io.cairn.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Diverging histories are detected even in an unfinished run. */
class AgreementCheckTest {
    private static final int HISTORIES = 40;
    private static final int LEAST = 20;
    private static final Set<String> AGREEMENT = Set.of("agreement");

    /** Runs that were cut short before any final comparison. */
    private static List<Evidence> begun() {
        return LongStream.range(20_000, 20_000 + HISTORIES)
                .mapToObj(seed -> {
                    List<HistoryEntry> entries = Simulation.legal(seed).entries();
                    return Evidence.of(History.of(entries.subList(0, entries.size() * 3 / 4)));
                })
                .toList();
    }

    private static Set<String> promises(History history) {
        return Checks.checkUnfinished(history, LegalHistoriesTest.BOUNDS).stream()
                .map(Violation::guarantee)
                .filter(AGREEMENT::contains)
                .collect(Collectors.toSet());
    }

    private static void expectCaught(MutatedHistory.Mutation mutation) {
        int made = 0;
        for (Evidence legal : begun()) {
            assertEquals(Set.of(), promises(legal.history()));
            Optional<History> broken = mutation.of(new MutatedHistory(legal, made));
            if (broken.isPresent()) {
                made++;
                assertEquals(AGREEMENT, promises(broken.get()), "mutation " + made);
            }
        }
        assertTrue(made >= LEAST, "made only " + made);
    }

    @Test
    void shouldFindARevisionAcknowledgedToTwoWrites() {
        expectCaught(mutant -> {
            Optional<Invocation> one = mutant.anyAcknowledged(AgreementCheckTest::isPut);
            Optional<Invocation> other = mutant.anyAcknowledged(op -> isPut(op) && op != one.orElse(null));
            return other.map(second -> {
                PutResponse same = ((PutResponse) Responses.of(second).orElseThrow())
                        .toBuilder()
                                .setHeader(SimRequests.header(MutatedHistory.revision(one.orElseThrow())))
                                .build();
                return mutant.with(second, MutatedHistory.withResponse(second, same));
            });
        });
    }

    private static boolean isPut(Invocation op) {
        return Responses.of(op).filter(PutResponse.class::isInstance).isPresent();
    }

    @Test
    void shouldFindTwoWatchesThatReceivedDifferentEvents() {
        expectCaught(mutant -> toldTwice(mutant).map(received -> {
            WatchResponse.Builder other = received.response().toBuilder();
            other.getEventsBuilder(0).getKvBuilder().setKey(ByteString.copyFromUtf8("elsewhere"));
            return mutant.with(received, MutatedHistory.received(received, other));
        }));
    }

    /** Returns a response to an all-keys watch. Another all-keys watch also received that response's first revision. */
    private static Optional<WatchReceived> toldTwice(MutatedHistory mutant) {
        Set<Long> everything = mutant.evidence.watches().stream()
                .filter(WatchHistory::coversAllKeys)
                .map(recorded -> recorded.opened().stream())
                .collect(Collectors.toSet());
        List<WatchReceived> received = mutant.history().all(WatchReceived.class).stream()
                .filter(t -> everything.contains(t.stream()) && t.response().getEventsCount() > 0)
                .filter(t -> !t.response().getFragment())
                .toList();
        return mutant.any(received.stream()
                .filter(one ->
                        received.stream().anyMatch(other -> other.stream() != one.stream() && has(other, first(one))))
                .toList());
    }

    private static long first(WatchReceived received) {
        return received.response().getEvents(0).getKv().getModRevision();
    }

    private static boolean has(WatchReceived received, long revision) {
        return received.response().getEventsList().stream()
                .map(Event::getKv)
                .anyMatch(kv -> kv.getModRevision() == revision);
    }
}
