package io.cairn.chaos.check;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchCreateRequest.FilterType;
import io.cairn.api.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * Checks a watch's responses against the event log. etcd guarantees that events are ordered, unique, reliable (no
 * gaps), atomic (a revision's events arrive together), bookmarkable (after a progress response, no older event arrives
 * or is missing), resumable (complete from the start revision), filtered as requested, and carry the correct previous
 * value.
 */
public final class WatchChecker {
    private final EventLog truth;
    private final LongUnaryOperator compactedBy;
    private final List<String> broken = new ArrayList<>();
    private WatchCreateRequest request = WatchCreateRequest.getDefaultInstance();
    /** The highest revision that may have been compacted when the current response arrived. */
    private long compacted;

    /** All matching events below this revision have been delivered. */
    private long next;

    private boolean ended;

    /** @param compacted the highest compacted revision. Older previous values may be missing. */
    public WatchChecker(EventLog truth, long compacted) {
        this(truth, at -> compacted);
    }

    /**
     * @param compactedBy maps a time to the highest revision that may have been compacted by then. Older previous
     *     values may be missing.
     */
    WatchChecker(EventLog truth, LongUnaryOperator compactedBy) {
        this.truth = truth;
        this.compactedBy = compactedBy;
    }

    /**
     * Returns the violations in a recording, if any.
     *
     * @param upTo the watch must have received everything up to this revision, unless it was cancelled
     */
    public List<String> check(Recording of, long upTo) {
        request = of.request();
        next = of.from();
        ended = false;
        broken.clear();
        List<WatchResponse> joined = joined(of.responses());
        List<Long> times = completionTimes(of);
        for (int i = 0; i < joined.size(); i++) {
            compacted = compactedBy.applyAsLong(times.get(i));
            check(joined.get(i));
        }
        if (!ended) {
            expectNothing(next, upTo, "reliable: at the end");
        }
        return List.copyOf(broken);
    }

    private List<WatchResponse> joined(List<WatchResponse> responses) {
        List<WatchResponse> joined = new ArrayList<>();
        if (join(responses, joined)) {
            broken.add("atomic: the last fragment is missing");
        }
        return joined;
    }

    /** Returns the time at which each response was complete, which is when its last fragment arrived. */
    private static List<Long> completionTimes(Recording of) {
        return IntStream.range(0, of.responses().size())
                .filter(i -> !of.responses().get(i).getFragment())
                .mapToObj(of.times()::get)
                .toList();
    }

    /** Reassembles fragmented responses. Returns true if the last fragment is missing. */
    static boolean join(List<WatchResponse> responses, List<WatchResponse> joined) {
        WatchResponse.Builder open = null;
        for (WatchResponse response : responses) {
            if (open == null) {
                open = response.toBuilder();
            } else {
                open.addAllEvents(response.getEventsList());
            }
            if (!response.getFragment()) {
                joined.add(open.build());
                open = null;
            }
        }
        return open != null;
    }

    private void check(WatchResponse response) {
        if (ended) {
            broken.add("canceled: " + response + " came after the end");
        } else if (response.getCompactRevision() != 0) {
            ended = true;
            if (response.getCompactRevision() <= next || response.getCompactRevision() > compacted) {
                broken.add(
                        "compacted: at " + response.getCompactRevision() + " of " + compacted + ", next was " + next);
            }
        } else if (response.getCanceled()) {
            ended = true;
        } else if (response.getEventsCount() == 0) {
            bookmark(response.getHeader().getRevision());
        } else {
            events(response);
        }
    }

    private void bookmark(long revision) {
        if (revision <= 0) {
            broken.add("bookmarkable: progress at no revision");
        }
        expectNothing(next, revision, "bookmarkable: by the progress response of " + revision);
        next = Math.max(next, revision + 1);
    }

    private void events(WatchResponse response) {
        List<Event> events = response.getEventsList();
        long last = 0;
        for (int i = 0; i < events.size(); ) {
            long revision = events.get(i).getKv().getModRevision();
            int end = i;
            while (end < events.size() && events.get(end).getKv().getModRevision() == revision) {
                end++;
            }
            revision(revision, last, events.subList(i, end));
            last = Math.max(last, revision);
            i = end;
        }
        if (response.getHeader().getRevision() < last) {
            broken.add("header: revision " + response.getHeader().getRevision() + " with events of " + last);
        }
    }

    private void revision(long revision, long lastOfResponse, List<Event> received) {
        if (revision < lastOfResponse) {
            broken.add("ordered: " + revision + " after " + lastOfResponse);
            return;
        }
        if (revision < next) {
            broken.add(
                    "unique: revision " + revision + " arrived after all revisions below " + next + " were delivered");
            return;
        }
        expectNothing(next, revision - 1, "reliable: before " + revision);
        next = revision + 1;
        List<Event> expected = wanted(revision);
        if (received.size() != expected.size()) {
            broken.add("atomic: revision " + revision + " arrived with " + received.size() + " events instead of "
                    + expected.size());
            return;
        }
        for (int i = 0; i < received.size(); i++) {
            compare(expected.get(i), received.get(i));
        }
    }

    private void compare(Event expected, Event received) {
        if (!received.toBuilder()
                .clearPrevKv()
                .build()
                .equals(expected.toBuilder().clearPrevKv().build())) {
            broken.add("content: " + received + " instead of " + expected);
        } else if (!request.getPrevKv() && received.hasPrevKv()) {
            broken.add("prev_kv: not requested in " + received);
        } else if (request.getPrevKv()) {
            boolean mayLack = received.getKv().getModRevision() - 1 < compacted;
            boolean lacks = expected.hasPrevKv() && !received.hasPrevKv() && mayLack;
            if (!lacks && !expected.getPrevKv().equals(received.getPrevKv())) {
                broken.add("prev_kv: " + received.getPrevKv() + " instead of " + expected.getPrevKv());
            }
        }
    }

    private void expectNothing(long from, long to, String where) {
        for (long revision : truth.between(from, to)) {
            if (!wanted(revision).isEmpty()) {
                broken.add(where + ", revision " + revision + " is missing");
                return;
            }
        }
    }

    private List<Event> wanted(long revision) {
        return truth.at(revision).stream()
                .filter(event -> wants(request, event))
                .toList();
    }

    static boolean wants(WatchCreateRequest request, Event event) {
        FilterType without = event.getType() == EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
        if (request.getFiltersList().contains(without)) {
            return false;
        }
        return new ModelRange(request.getKey(), request.getRangeEnd())
                .contains(event.getKv().getKey());
    }

    /**
     * Everything one watch received since its creation.
     *
     * @param from the first revision requested: the start revision, or the one after that of the created response
     * @param responses the watch's responses and its stream's progress responses, in order, excluding the created
     *     response
     * @param times the arrival time of each response
     */
    public record Recording(WatchCreateRequest request, long from, List<WatchResponse> responses, List<Long> times) {
        public Recording {
            responses = List.copyOf(responses);
            times = List.copyOf(times);
        }

        /** Creates a recording with unknown arrival times. */
        public Recording(WatchCreateRequest request, long from, List<WatchResponse> responses) {
            this(request, from, responses, Collections.nCopies(responses.size(), 0L));
        }
    }
}
