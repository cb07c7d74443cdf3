package io.cairn.chaos.check;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.Fact;
import io.cairn.chaos.history.Fact.WatchTold;
import io.cairn.chaos.history.History;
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
        all.put("dropped watch response", m -> followed(m).map(told -> m.with(told)));
        all.put("dropped watch event", WatchMutations::droppedEvent);
        all.put("duplicated watch response", m -> followed(m).map(told -> m.with(told, told, told)));
        all.put("reordered watch responses", WatchMutations::reordered);
        all.put("late watch event", WatchMutations::late);
        all.put("split atomic group", WatchMutations::split);
        all.put("early progress", WatchMutations::earlyProgress);
        all.put("progress at no revision", WatchMutations::progressAtNone);
        all.put("wrong previous value in an event", WatchMutations::wrongPrevious);
        all.put("missing previous value in an event", WatchMutations::missingPrevious);
        all.put("creation told as a change", WatchMutations::notCreated);
        all.put("event of another value", WatchMutations::otherValue);
        all.put("header behind its events", WatchMutations::headerBehind);
        all.put("events after the end", WatchMutations::afterEnd);
        all.put("ended as compacted too early", WatchMutations::endedEarly);
        all.put("revision that no watch was told of", WatchMutations::hole);
        all.put("revision that nobody wrote", WatchMutations::invented);
        return all;
    }

    /** An unfragmented response with events that is not its stream's last: the client noticed nothing at the time. */
    private static Optional<WatchTold> followed(MutatedHistory mutant) {
        return mutant.any(
                WatchTold.class,
                told -> isWhole(mutant, told)
                        && mutant.after(told)
                                .filter(next -> isWhole(mutant, next))
                                .isPresent());
    }

    /** Whether the response has events and is not part of a fragmented response. */
    private static boolean isWhole(MutatedHistory mutant, WatchTold told) {
        if (told.response().getEventsCount() == 0 || told.response().getFragment()) {
            return false;
        }
        WatchTold before = null;
        for (WatchTold other : mutant.history().all(WatchTold.class)) {
            if (other == told) {
                return before == null || !before.response().getFragment();
            } else if (other.stream() == told.stream()) {
                before = other;
            }
        }
        return true;
    }

    private static Optional<History> droppedEvent(MutatedHistory mutant) {
        return followed(mutant)
                .map(told -> mutant.with(
                        told,
                        MutatedHistory.told(
                                told,
                                told.response().toBuilder()
                                        .removeEvents(mutant.random.nextInt(
                                                told.response().getEventsCount())))));
    }

    private static Optional<History> reordered(MutatedHistory mutant) {
        return followed(mutant).map(told -> {
            WatchTold next = mutant.after(told).orElseThrow();
            return mutant.map(f -> f == told ? next : f == next ? told : f);
        });
    }

    /** Delivers an event after a progress response that covers it. */
    private static Optional<History> late(MutatedHistory mutant) {
        return followed(mutant).map(told -> {
            long covered = told.response().getEvents(0).getKv().getModRevision();
            return mutant.with(told, progress(told, covered), told);
        });
    }

    private static WatchTold progress(WatchTold told, long revision) {
        return MutatedHistory.told(
                told,
                WatchResponse.newBuilder()
                        .setWatchId(told.response().getWatchId())
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision)));
    }

    private static Optional<History> split(MutatedHistory mutant) {
        return mutant.any(WatchTold.class, told -> isWhole(mutant, told) && cut(told.response()) > 0)
                .map(told -> {
                    List<Event> events = told.response().getEventsList();
                    int cut = cut(told.response());
                    return mutant.with(
                            told,
                            MutatedHistory.told(
                                    told,
                                    told.response().toBuilder().clearEvents().addAllEvents(events.subList(0, cut))),
                            MutatedHistory.told(
                                    told,
                                    told.response().toBuilder()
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
        return followed(mutant).map(told -> {
            List<Event> next = mutant.after(told).orElseThrow().response().getEventsList();
            long ahead = next.get(next.size() - 1).getKv().getModRevision();
            return mutant.with(told, told, progress(told, ahead));
        });
    }

    private static Optional<History> progressAtNone(MutatedHistory mutant) {
        return followed(mutant).map(told -> mutant.with(told, told, progress(told, 0)));
    }

    private interface Change {
        Event.Builder on(Event.Builder event);
    }

    /** Changes one event that matches the predicate. */
    private static Optional<History> event(MutatedHistory mutant, Predicate<Event> fits, Change change) {
        return mutant.anyTold(r -> r.getEventsList().stream().anyMatch(fits)).map(told -> {
            List<Event> events = new ArrayList<>(told.response().getEventsList());
            int at = 0;
            while (!fits.test(events.get(at))) {
                at++;
            }
            events.set(at, change.on(events.get(at).toBuilder()).build());
            return mutant.with(
                    told,
                    MutatedHistory.told(
                            told, told.response().toBuilder().clearEvents().addAllEvents(events)));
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
                        WatchTold.class,
                        told -> told.response().getEventsList().stream()
                                .anyMatch(e -> hasPreviousForSure(mutant, told, e)))
                .map(told -> {
                    WatchResponse.Builder response = told.response().toBuilder();
                    for (Event.Builder event : response.getEventsBuilderList()) {
                        if (hasPreviousForSure(mutant, told, event.build())) {
                            event.clearPrevKv();
                        }
                    }
                    return mutant.with(told, MutatedHistory.told(told, response));
                });
    }

    /** Whether the event has a previous value that cannot have been compacted before delivery. */
    private static boolean hasPreviousForSure(MutatedHistory mutant, WatchTold told, Event event) {
        return event.hasPrevKv()
                && mutant.history().operations().stream()
                        .filter(op -> op.called() <= told.at())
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
        return mutant.any(WatchTold.class, told -> isWhole(mutant, told)).map(told -> {
            long first = told.response().getEvents(0).getKv().getModRevision();
            ResponseHeader behind =
                    ResponseHeader.newBuilder().setRevision(first - 1).build();
            return mutant.with(
                    told, MutatedHistory.told(told, told.response().toBuilder().setHeader(behind)));
        });
    }

    private static Optional<History> afterEnd(MutatedHistory mutant) {
        return followed(mutant).map(told -> {
            WatchResponse.Builder end = progress(told, 0).response().toBuilder().setCanceled(true);
            return mutant.with(told, MutatedHistory.told(told, end), told);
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
                        WatchTold.class,
                        told -> told.at() < first
                                && isWhole(mutant, told)
                                && told.response().getEvents(0).getKv().getModRevision() < compacted)
                .map(told -> {
                    WatchResponse.Builder end = progress(told, 0).response().toBuilder()
                            .setCanceled(true)
                            .setCompactRevision(compacted);
                    return without(mutant.with(told, MutatedHistory.told(told, end)), told);
                });
    }

    /** Removes the responses that follow {@code last} on its stream. */
    private static History without(History history, WatchTold last) {
        return History.of(history.facts().stream()
                .filter(f -> !(f instanceof WatchTold told && told.stream() == last.stream() && told.at() > last.at()))
                .toList());
    }

    private static Optional<History> hole(MutatedHistory mutant) {
        long began = mutant.evidence.began();
        long hole =
                began + 1 + mutant.random.nextInt((int) (mutant.evidence.log().last() - began));
        return Optional.of(mutant.map(fact -> {
            if (!(fact instanceof WatchTold told)) {
                return fact;
            }
            List<Event> left = told.response().getEventsList().stream()
                    .filter(e -> e.getKv().getModRevision() != hole)
                    .toList();
            return MutatedHistory.told(
                    told, told.response().toBuilder().clearEvents().addAllEvents(left));
        }));
    }

    /** Repeats the latest change as a new revision and delivers it to every all-keys watch. */
    private static Optional<History> invented(MutatedHistory mutant) {
        EventLog log = mutant.evidence.log();
        long revision = log.last() + 1;
        Event again = log.at(log.last()).get(0);
        Event.Builder event = again.toBuilder().setPrevKv(again.getKv());
        event.getKvBuilder().setModRevision(revision).setVersion(again.getKv().getVersion() + 1);
        List<Fact> facts = new ArrayList<>(mutant.history().facts());
        for (WatchStory story : mutant.evidence.watches()) {
            if (!story.closed() && story.isOfEverything()) {
                WatchResponse response = WatchResponse.newBuilder()
                        .setWatchId(story.opened().watch())
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                        .addEvents(event)
                        .build();
                facts.add(new WatchTold(story.opened().stream(), response, Long.MAX_VALUE));
            }
        }
        return Optional.of(History.of(facts));
    }
}
