package io.cairn.chaos.check;

import io.cairn.chaos.history.Fact;
import io.cairn.chaos.history.Fact.Began;
import io.cairn.chaos.history.Fact.FirstState;
import io.cairn.chaos.history.Fact.Healed;
import io.cairn.chaos.history.Fact.InjectedFault;
import io.cairn.chaos.history.Fact.PeerHash;
import io.cairn.chaos.history.Fact.PeerSample;
import io.cairn.chaos.history.Fact.PeerStarted;
import io.cairn.chaos.history.Fact.Restored;
import io.cairn.chaos.history.Fact.WatchClosed;
import io.cairn.chaos.history.Fact.WatchOpened;
import io.cairn.chaos.history.Fact.WatchTold;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A run's history, split into timelines: one for each cluster that served the clients. A run without a restore has
 * one. They are numbered from 0.
 */
final class SplitHistory {
    private final List<Restored> restores;
    private final List<History> timelines;
    private final List<Evidence> evidence = new ArrayList<>();

    SplitHistory(History history) {
        restores = history.all(Restored.class);
        timelines = split(history);
        timelines.subList(0, restores.size()).forEach(destroyed -> evidence.add(Evidence.of(watchedPart(destroyed))));
        evidence.add(Evidence.of(timelines.get(restores.size())));
    }

    int size() {
        return timelines.size();
    }

    /** The timeline that was current at that time. */
    int at(long time) {
        return (int) restores.stream().filter(restored -> restored.at() <= time).count();
    }

    /** How a timeline other than the first began. */
    Restored restore(int timeline) {
        return restores.get(timeline - 1);
    }

    /** Everything that happened in a timeline. */
    History history(int timeline) {
        return timelines.get(timeline);
    }

    /** What can be checked of a timeline by itself. */
    Evidence evidence(int timeline) {
        return evidence.get(timeline);
    }

    private List<History> split(History history) {
        Map<Long, Long> opened = new HashMap<>();
        history.all(WatchOpened.class).forEach(watch -> opened.put(watch.stream(), watch.at()));
        List<List<Fact>> parts = new ArrayList<>();
        for (int i = 0; i <= restores.size(); i++) {
            parts.add(new ArrayList<>());
        }
        history.facts().forEach(fact -> parts.get(at(time(fact, opened))).add(fact));
        return parts.stream().map(History::of).toList();
    }

    /** Responses belong to the cluster that was asked, however late they are recorded. */
    private static long time(Fact fact, Map<Long, Long> opened) {
        if (fact instanceof Invocation operation) {
            return operation.called();
        } else if (fact instanceof WatchOpened watch) {
            return watch.at();
        } else if (fact instanceof WatchTold told) {
            return opened.getOrDefault(told.stream(), told.at());
        } else if (fact instanceof WatchClosed closed) {
            return opened.getOrDefault(closed.stream(), closed.at());
        } else if (fact instanceof PeerSample sample) {
            return sample.at();
        } else if (fact instanceof PeerStarted started) {
            return started.at();
        } else if (fact instanceof PeerHash hash) {
            return hash.at();
        } else if (fact instanceof Restored restored) {
            return restored.at();
        } else if (fact instanceof FirstState state) {
            return state.at();
        } else if (fact instanceof InjectedFault fault) {
            return fault.ended();
        } else if (fact instanceof Healed healed) {
            return healed.at();
        }
        return ((Began) fact).at();
    }

    /**
     * A cluster is destroyed before watches have delivered its last revisions, so there is nothing to compare responses
     * at those revisions with. They count as never received.
     */
    private static History watchedPart(History destroyed) {
        long last = lastWatched(destroyed);
        Set<Long> cutOff = new HashSet<>();
        List<Fact> facts = new ArrayList<>();
        for (Fact fact : destroyed.facts()) {
            if (fact instanceof WatchTold told && (cutOff.contains(told.stream()) || hasEventAfter(told, last))) {
                cutOff.add(told.stream());
            } else if (fact instanceof Invocation operation && isAnsweredAfter(operation, last)) {
                facts.add(unanswered(operation));
            } else {
                facts.add(fact);
            }
        }
        return History.of(facts);
    }

    /** The revision up to which watches delivered every revision. */
    private static long lastWatched(History history) {
        EventLog log = LogRebuild.of(List.of(), WatchStory.all(history));
        long last = Evidence.began(history);
        while (!log.at(last + 1).isEmpty()) {
            last++;
        }
        return last;
    }

    private static boolean hasEventAfter(WatchTold told, long revision) {
        return told.response().getEventsList().stream()
                .anyMatch(event -> event.getKv().getModRevision() > revision);
    }

    private static boolean isAnsweredAfter(Invocation operation, long revision) {
        return Answers.of(operation).map(Answers::revision).orElse(0L) > revision;
    }

    private static Invocation unanswered(Invocation op) {
        Completion unknown = new Completion.Unknown("OK", "answered at a revision that no watch delivered");
        return new Invocation(
                op.id(), op.client(), op.connection(), op.peer(), op.request(), op.called(), op.returned(), unknown);
    }
}
