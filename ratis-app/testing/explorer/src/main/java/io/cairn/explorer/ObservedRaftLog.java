package io.cairn.explorer;

import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The single Raft log that all peers must agree on, reconstructed from their messages. It checks Raft's election
 * safety, log matching, leader completeness and state machine safety. Indices are Cairn's, which begin at 1.
 * Thread-safe.
 */
final class ObservedRaftLog {
    /**
     * An entry that a leader has sent.
     *
     * @param content a hash of the entry
     * @param configuration the entry's configuration, or null unless the entry is a configuration entry
     */
    record Sent(EntryId entryId, int content, @Nullable Configuration configuration) {}

    /** An AppendEntries request. Its previous entry is {@link EntryId#START} if it begins the Raft log. */
    record Append(String leader, long term, EntryId previous, List<Sent> entries, long commit) {}

    private record Linked(EntryId previous, int content) {}

    /**
     * A committed entry.
     *
     * @param knownInTerm a term by which the entry was committed. Leaders of earlier terms need not have the entry.
     */
    private record Committed(long term, long knownInTerm) {}

    private final Observations observations;
    private final Map<Long, String> leaders = new HashMap<>();
    private final Map<EntryId, Linked> entries = new HashMap<>();
    private final Map<EntryId, Configuration> configurations = new HashMap<>();
    private final TreeMap<Long, Committed> committed = new TreeMap<>();

    ObservedRaftLog(Observations observations) {
        this.observations = observations;
    }

    synchronized void sent(Append append) {
        String other = leaders.putIfAbsent(append.term(), append.leader());
        if (other == null) {
            observations.count("leaders elected");
        } else if (!other.equals(append.leader())) {
            observations.violation("two leaders: " + other + " and " + append.leader() + " in term " + append.term());
        }
        EntryId previous = predecessor(append);
        for (Sent entry : append.entries()) {
            record(append.leader(), previous, entry);
            Committed known = committed.get(entry.entryId().index());
            if (known != null && known.knownInTerm() <= append.term()) {
                compare(append.leader() + " sends", entry.entryId(), known);
            }
            previous = entry.entryId();
        }
    }

    /**
     * Returns the entry that precedes the request's entries. A leader omits the previous entry if it has purged that
     * entry and the follower's snapshot ends with it. The entries must then follow the committed entry at that index,
     * if it is known.
     */
    private EntryId predecessor(Append append) {
        EntryId first = append.entries().isEmpty()
                ? EntryId.START
                : append.entries().get(0).entryId();
        if (!append.previous().equals(EntryId.START) || first.index() <= 1) {
            return append.previous();
        }
        observations.count("appends that continue a snapshot");
        Committed known = committed.get(first.index() - 1);
        if (known != null) {
            return new EntryId(known.term(), first.index() - 1);
        }
        Linked sent = entries.get(first);
        return sent == null ? EntryId.START : sent.previous();
    }

    private void record(String leader, EntryId previous, Sent entry) {
        Linked linked = new Linked(previous, entry.content());
        if (!entries.computeIfAbsent(entry.entryId(), first -> linked).equals(linked)) {
            observations.violation(
                    "logs differ: " + leader + " sends " + entry.entryId() + " with another content or predecessor");
        }
        if (entry.configuration() != null) {
            configurations.put(entry.entryId(), entry.configuration());
        }
    }

    /**
     * Records the entries that an accepted request commits. A commit index counts only once a follower has accepted it,
     * because the leader may offer a distant follower an index that is not committed yet (see {@code EarlyCommit}).
     */
    synchronized void accepted(Append append) {
        List<Sent> sent = append.entries();
        EntryId at =
                sent.isEmpty() ? append.previous() : sent.get(sent.size() - 1).entryId();
        while (at.index() > 0) {
            if (at.index() <= append.commit()) {
                Committed known = committed.putIfAbsent(at.index(), new Committed(at.term(), append.term()));
                if (known != null) {
                    compare(append.leader() + " commits", at, known);
                    return;
                }
            }
            Linked linked = entries.get(at);
            at = linked == null ? EntryId.START : linked.previous();
        }
    }

    /** Checks the Raft log files of a stopped peer, including the entries that its snapshots cover. */
    synchronized void checkFiles(String peer, RaftLogContents files, long applied) {
        if (files.corruption() != null) {
            observations.violation("logs differ: the Raft log of " + peer + " is unreadable: " + files.corruption());
        }
        // An install or a purge may have deleted applied entries, but those that remain must be the committed ones.
        for (long index = files.first(); index <= Math.min(applied, files.last().index()); index++) {
            Committed known = committed.get(index);
            if (known != null) {
                compare(peer + " keeps", new EntryId(files.term(index), index), known);
                observations.count("entries compared on disk");
            }
        }
    }

    private void compare(String who, EntryId entry, Committed known) {
        if (entry.term() != known.term()) {
            observations.violation("logs differ: " + who + " " + entry + ", but "
                    + new EntryId(known.term(), entry.index()) + " was committed");
        }
    }

    /** Checks that Raft does not use an older configuration than the peer's store has applied. */
    synchronized void checkConfiguration(String peer, Configuration raft, Configuration stored, long applied) {
        if (isSame(raft, stored)) {
            return;
        }
        boolean earlier = configurations(at -> at.index() <= applied).anyMatch(old -> isSame(old, raft));
        boolean current = Stream.concat(Stream.of(stored), configurations(at -> at.index() > applied))
                .anyMatch(later -> isSame(later, raft) || follows(raft, later));
        if (earlier && !current) {
            observations.violation("old configuration: " + peer + " works with " + describe(raft) + ", but has applied "
                    + describe(stored));
        }
    }

    private static String describe(Configuration configuration) {
        String current = describe(configuration.current());
        return configuration.isStable() ? current : describe(configuration.previous()) + " -> " + current;
    }

    private static String describe(List<Participant> group) {
        long voters = group.stream().filter(Participant::voter).count();
        return voters + " voters of "
                + group.stream().map(Participant::address).sorted().toList();
    }

    private Stream<Configuration> configurations(Predicate<EntryId> where) {
        return configurations.entrySet().stream()
                .filter(entry -> where.test(entry.getKey()))
                .map(Map.Entry::getValue);
    }

    private static boolean isSame(Configuration one, Configuration other) {
        return isSame(one.current(), other.current()) && isSame(one.previous(), other.previous());
    }

    private static boolean isSame(List<Participant> one, List<Participant> other) {
        return Set.copyOf(one).equals(Set.copyOf(other));
    }

    /**
     * Returns whether {@code next} directly succeeds {@code before}. A leader uses its next configuration before it has
     * sent it to anyone.
     */
    private static boolean follows(Configuration next, Configuration before) {
        return next.isStable() != before.isStable()
                && isSame(next.isStable() ? next.current() : next.previous(), before.current());
    }

    /**
     * Returns the last committed configuration, and then those that may still be committed. Empty before the first
     * commit.
     */
    synchronized List<Configuration> configurationsInForce() {
        Optional<EntryId> last =
                configurations.keySet().stream().filter(this::isCommitted).max(Comparator.naturalOrder());
        if (last.isEmpty()) {
            return List.of();
        }
        Map.Entry<Long, Committed> end = committed.lastEntry();
        return Stream.concat(
                        configurations(last.get()::equals),
                        configurations(at -> at.index() > end.getKey()
                                && at.term() >= end.getValue().term()))
                .toList();
    }

    private boolean isCommitted(EntryId entryId) {
        Committed known = committed.get(entryId.index());
        return known != null && known.term() == entryId.term();
    }
}
