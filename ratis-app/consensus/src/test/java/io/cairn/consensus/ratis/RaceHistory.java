package io.cairn.consensus.ratis;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Records the messages that one of three voters sent in a {@link Race}, and checks them against the rules of Raft.
 * Thread-safe.
 */
final class RaceHistory {
    sealed interface Event {}

    /** A message from the peer. The peer must have persisted the term before it sends the message. */
    sealed interface Message extends Event {
        long term();
    }

    /** @param term the term of the leader that sent the entry */
    record Acknowledged(long term, TermIndex entry) implements Message {}

    record Voted(long term, long candidate, TermIndex lastEntry) implements Message {}

    /** The peer requested a vote. One granted vote and the peer's own vote form a majority. */
    record Asked(long term, TermIndex lastEntry, boolean granted) implements Message {}

    /** The peer sent entries or a heartbeat. */
    record Led(long term) implements Message {}

    /** The term in the file that is authoritative at startup. */
    record Stored(long term) implements Event {}

    record Stopped(String reason) implements Event {}

    private final List<Event> events = new ArrayList<>();

    /** Ignores events after a fail-stop, which would have terminated the process. */
    synchronized void add(Event event) {
        boolean repeated = events.contains(event) && (event instanceof Message || event.equals(new Stored(stored())));
        if (!repeated && all(Stopped.class).findAny().isEmpty()) {
            events.add(event);
        }
    }

    synchronized List<String> violations() {
        List<String> found = new ArrayList<>();
        all(Voted.class).forEach(vote -> checkVote(vote, found));
        all(Led.class).forEach(led -> checkLeader(led.term(), found));
        checkDisk(found);
        return found;
    }

    private void checkVote(Voted vote, List<String> found) {
        if (lacksAcknowledged(vote.term(), vote.lastEntry())) {
            found.add("it voted for a log that lacks an entry which it acknowledged");
        }
        if (all(Voted.class).anyMatch(other -> other.term() == vote.term() && other.candidate() != vote.candidate())) {
            found.add("it voted for two others in one term");
        }
    }

    /**
     * Checks a term in which the peer led. No other peer counts a candidate's vote for itself, so that vote is
     * considered cast only when the candidate becomes leader.
     */
    private void checkLeader(long term, List<String> found) {
        List<Asked> requests = all(Asked.class).filter(a -> a.term() == term).toList();
        if (requests.stream().noneMatch(Asked::granted)) {
            found.add("it led a term without a majority");
        }
        if (requests.stream().anyMatch(asked -> lacksAcknowledged(term, asked.lastEntry()))) {
            found.add("it was elected without an entry which it acknowledged");
        }
        if (hasVoted(term)) {
            found.add("it led a term in which it voted for another");
        }
    }

    private void checkDisk(List<String> found) {
        long stored = 0;
        for (Event event : events) {
            if (event instanceof Stored now) {
                if (now.term() < stored) {
                    found.add("the term on its disk went back");
                }
                stored = now.term();
            } else if (event instanceof Message message && message.term() > stored && !isInLog(message)) {
                found.add("it sent a term that was not on its disk");
            }
        }
    }

    /** At startup, a peer raises its term to the term of its last entry. */
    private static boolean isInLog(Message message) {
        return message instanceof Acknowledged reply && reply.entry().getTerm() == reply.term();
    }

    /**
     * Returns events that are safe but worth counting: the race's progress, fail-stops, and requests that standard Raft
     * would not send.
     */
    synchronized Set<String> observations() {
        Set<String> seen = new TreeSet<>();
        all(Acknowledged.class).forEach(any -> seen.add("acknowledged an entry"));
        all(Voted.class).forEach(any -> seen.add("voted"));
        all(Led.class).forEach(any -> seen.add("led"));
        all(Stopped.class).forEach(stop -> seen.add("stopped: " + stop.reason().replaceAll("\\d+", "N")));
        if (all(Asked.class).anyMatch(asked -> lacksAcknowledged(asked.term(), asked.lastEntry()))) {
            seen.add("asked for votes without an entry which it acknowledged");
        }
        if (all(Asked.class).anyMatch(asked -> hasVoted(asked.term()))) {
            seen.add("asked for votes in a term in which it voted for another");
        }
        return seen;
    }

    private boolean lacksAcknowledged(long term, TermIndex lastEntry) {
        return all(Acknowledged.class)
                .anyMatch(reply -> reply.term() < term && reply.entry().compareTo(lastEntry) > 0);
    }

    private boolean hasVoted(long term) {
        return all(Voted.class).anyMatch(vote -> vote.term() == term);
    }

    private long stored() {
        return all(Stored.class)
                .reduce((earlier, later) -> later)
                .map(Stored::term)
                .orElse(0L);
    }

    private <T extends Event> Stream<T> all(Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    @Override
    public synchronized String toString() {
        return events.toString();
    }
}
