package io.cairn.chaos.check;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Mutations that make watch responses differ from what happened. */
final class WatchMutations {
    private WatchMutations() {}

    static Map<String, MutatedHistory.Mutation> all() {
        Map<String, MutatedHistory.Mutation> all = new LinkedHashMap<>();
        all.put("dropped watch response", m -> followed(m).map(received -> m.with(received)));
        all.put("dropped watch event", WatchMutations::droppedEvent);
        all.put("duplicated watch response", m -> followed(m).map(received -> m.with(received, received, received)));
        all.put("reordered watch responses", WatchMutations::reordered);
        all.put("late watch event", WatchMutations::late);
        all.put("split atomic group", WatchMutations::split);
        all.put("early progress", WatchMutations::earlyProgress);
        all.put("progress at no revision", WatchMutations::progressAtNone);
        all.put("wrong previous value in an event", WatchMutations::wrongPrevious);
        all.put("missing previous value in an event", WatchMutations::missingPrevious);
        all.put("creation reported as a change", WatchMutations::notCreated);
        all.put("event of another value", WatchMutations::otherValue);
        all.put("header behind its events", WatchMutations::headerBehind);
        all.put("events after the end", WatchMutations::afterEnd);
        all.put("ended as compacted too early", WatchMutations::endedEarly);
        all.put("revision that no watch received", WatchMutations::hole);
        all.put("revision without a writer", WatchMutations::invented);
        return all;
    }

    /** Returns an unfragmented response with events that is followed by another such response on the same stream. */
    private static Optional<WatchReceived> followed(MutatedHistory mutant) {
        return mutant.any(
                WatchReceived.class,
                received -> isWhole(mutant, received)
                        && mutant.after(received)
                                .filter(next -> isWhole(mutant, next))
                                .isPresent());
    }

    /** Whether the response has events and is not part of a fragmented response. */
    private static boolean isWhole(MutatedHistory mutant, WatchReceived received) {
        if (received.response().getEventsCount() == 0 || received.response().getFragment()) {
            return false;
        }
        WatchReceived before = null;
        for (WatchReceived other : mutant.history().all(WatchReceived.class)) {
            if (other == received) {
                return before == null || !before.response().getFragment();
            } else if (other.stream() == received.stream()) {
                before = other;
            }
        }
        return true;
    }

    private static Optional<History> droppedEvent(MutatedHistory mutant) {
        return followed(mutant)
                .map(received -> mutant.with(
                        received,
                        MutatedHistory.received(
                                received,
                                received.response().toBuilder()
                                        .removeEvents(mutant.random.nextInt(
                                                received.response().getEventsCount())))));
    }

    private static Optional<History> reordered(MutatedHistory mutant) {
        return followed(mutant).map(received -> {
            WatchReceived next = mutant.after(received).orElseThrow();
            return mutant.map(f -> f == received ? next : f == next ? received : f);
        });
    }

    /** Delivers an event after a progress response that covers it. */
    private static Optional<History> late(MutatedHistory mutant) {
        return followed(mutant).map(received -> {
            long covered = received.response().getEvents(0).getKv().getModRevision();
            return mutant.with(received, progress(received, covered), received);
        });
    }

    private static WatchReceived progress(WatchReceived received, long revision) {
        return MutatedHistory.received(
                received,
                WatchResponse.newBuilder()
                        .setWatchId(received.response().getWatchId())
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision)));
    }

    private static Optional<History> split(MutatedHistory mutant) {
        return mutant.any(WatchReceived.class, received -> isWhole(mutant, received) && cut(received.response()) > 0)
                .map(received -> {
                    List<Event> events = received.response().getEventsList();
                    int cut = cut(received.response());
                    return mutant.with(
                            received,
                            MutatedHistory.received(
                                    received,
                                    received.response().toBuilder()
                                            .clearEvents()
                                            .addAllEvents(events.subList(0, cut))),
                            MutatedHistory.received(
                                    received,
                                    received.response().toBuilder()
                                            .clearEvents()
                                            .addAllEvents(events.subList(cut, events.size()))));
                });
    }

    /** An index between two events of the same revision, or 0 if there is none. */
    private static int cut(WatchResponse response) {
        for (int i = 1; i < response.getEventsCount(); i++) {
            if (response.getEvents(i).getKv().getModRevision()
                    == response.getEvents(i - 1).getKv().getModRevision()) {
                return i;
            }
        }
        return 0;
    }

    private static Optional<History> earlyProgress(MutatedHistory mutant) {
        return followed(mutant).map(received -> {
            List<Event> next = mutant.after(received).orElseThrow().response().getEventsList();
            long ahead = next.get(next.size() - 1).getKv().getModRevision();
            return mutant.with(received, received, progress(received, ahead));
        });
    }

    private static Optional<History> progressAtNone(MutatedHistory mutant) {
        return followed(mutant).map(received -> mutant.with(received, received, progress(received, 0)));
    }

    private interface Change {
        Event.Builder on(Event.Builder event);
    }

    /** Changes one event that matches the predicate. */
    private static Optional<History> event(MutatedHistory mutant, Predicate<Event> fits, Change change) {
        return mutant.anyTold(r -> r.getEventsList().stream().anyMatch(fits)).map(received -> {
            List<Event> events = new ArrayList<>(received.response().getEventsList());
            int at = 0;
            while (!fits.test(events.get(at))) {
                at++;
            }
            events.set(at, change.on(events.get(at).toBuilder()).build());
            return mutant.with(
                    received,
                    MutatedHistory.received(
                            received,
                            received.response().toBuilder().clearEvents().addAllEvents(events)));
        });
    }

    private static Optional<History> wrongPrevious(MutatedHistory mutant) {
        return event(mutant, Event::hasPrevKv, e -> {
            e.getPrevKvBuilder().setVersion(e.getPrevKv().getVersion() + 1);
            return e;
        });
    }

    private static Optional<History> missingPrevious(MutatedHistory mutant) {
        return mutant.any(
                        WatchReceived.class,
                        received -> received.response().getEventsList().stream()
                                .anyMatch(e -> hasPreviousForSure(mutant, received, e)))
                .map(received -> {
                    WatchResponse.Builder response = received.response().toBuilder();
                    for (Event.Builder event : response.getEventsBuilderList()) {
                        if (hasPreviousForSure(mutant, received, event.build())) {
                            event.clearPrevKv();
                        }
                    }
                    return mutant.with(received, MutatedHistory.received(received, response));
                });
    }

    /** Whether the event has a previous value that cannot have been compacted before delivery. */
    private static boolean hasPreviousForSure(MutatedHistory mutant, WatchReceived received, Event event) {
        return event.hasPrevKv()
                && mutant.history().operations().stream()
                        .filter(op -> op.called() <= received.at())
                        .noneMatch(op -> op.request() instanceof CompactionRequest compaction
                                && compaction.getRevision() >= event.getKv().getModRevision());
    }

    private static Optional<History> notCreated(MutatedHistory mutant) {
        return event(
                mutant, e -> e.getType() == Event.EventType.PUT && e.getKv().getVersion() == 1, e -> {
                    e.getKvBuilder().setCreateRevision(e.getKv().getCreateRevision() - 1);
                    return e;
                });
    }

    private static Optional<History> otherValue(MutatedHistory mutant) {
        return event(mutant, e -> e.getType() == Event.EventType.PUT, e -> {
            e.getKvBuilder().setValue(e.getKv().getValue().substring(1));
            return e;
        });
    }

    private static Optional<History> headerBehind(MutatedHistory mutant) {
        return mutant.any(WatchReceived.class, received -> isWhole(mutant, received))
                .map(received -> {
                    long first = received.response().getEvents(0).getKv().getModRevision();
                    ResponseHeader behind =
                            ResponseHeader.newBuilder().setRevision(first - 1).build();
                    return mutant.with(
                            received,
                            MutatedHistory.received(
                                    received, received.response().toBuilder().setHeader(behind)));
                });
    }

    private static Optional<History> afterEnd(MutatedHistory mutant) {
        return followed(mutant).map(received -> {
            WatchResponse.Builder end =
                    progress(received, 0).response().toBuilder().setCanceled(true);
            return mutant.with(received, MutatedHistory.received(received, end), received);
        });
    }

    /** Cancels a watch for a compaction that has not happened yet. */
    private static Optional<History> endedEarly(MutatedHistory mutant) {
        long compacted = mutant.evidence.compacted();
        long first = mutant.history().operations().stream()
                .filter(op -> op.request() instanceof CompactionRequest c && c.getRevision() == compacted)
                .mapToLong(Invocation::called)
                .min()
                .orElse(Long.MIN_VALUE);
        return mutant.any(
                        WatchReceived.class,
                        received -> received.at() < first
                                && isWhole(mutant, received)
                                && received.response().getEvents(0).getKv().getModRevision() < compacted)
                .map(received -> {
                    WatchResponse.Builder end = progress(received, 0).response().toBuilder()
                            .setCanceled(true)
                            .setCompactRevision(compacted);
                    return without(mutant.with(received, MutatedHistory.received(received, end)), received);
                });
    }

    /** Removes the responses that follow {@code last} on its stream. */
    private static History without(History history, WatchReceived last) {
        return History.of(history.entries().stream()
                .filter(f -> !(f instanceof WatchReceived received
                        && received.stream() == last.stream()
                        && received.at() > last.at()))
                .toList());
    }

    private static Optional<History> hole(MutatedHistory mutant) {
        long began = mutant.evidence.began();
        long hole =
                began + 1 + mutant.random.nextInt((int) (mutant.evidence.log().last() - began));
        return Optional.of(mutant.map(entry -> {
            if (!(entry instanceof WatchReceived received)) {
                return entry;
            }
            List<Event> left = received.response().getEventsList().stream()
                    .filter(e -> e.getKv().getModRevision() != hole)
                    .toList();
            return MutatedHistory.received(
                    received, received.response().toBuilder().clearEvents().addAllEvents(left));
        }));
    }

    /** Repeats the latest change as a new revision and delivers it to every all-keys watch. */
    private static Optional<History> invented(MutatedHistory mutant) {
        EventLog log = mutant.evidence.log();
        long revision = log.last() + 1;
        Event again = log.at(log.last()).get(0);
        Event.Builder event = again.toBuilder().setPrevKv(again.getKv());
        event.getKvBuilder().setModRevision(revision).setVersion(again.getKv().getVersion() + 1);
        List<HistoryEntry> entries = new ArrayList<>(mutant.history().entries());
        for (WatchHistory recorded : mutant.evidence.watches()) {
            if (!recorded.closed() && recorded.coversAllKeys()) {
                WatchResponse response = WatchResponse.newBuilder()
                        .setWatchId(recorded.opened().watch())
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                        .addEvents(event)
                        .build();
                entries.add(new WatchReceived(recorded.opened().stream(), response, Long.MAX_VALUE));
            }
        }
        return Optional.of(History.of(entries));
    }
}
