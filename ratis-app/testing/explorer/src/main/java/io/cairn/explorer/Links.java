package io.cairn.explorer;

import io.cairn.store.model.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a message between two peers arrives. A partition (a "cut") buffers messages until it is healed, as TCP
 * does. Thread-safe.
 */
final class Links {
    /** The one-way delay of a slow link. At this latency a leader keeps the maximum number of entries in flight. */
    private static final Duration DELAY = Duration.ofMillis(16);

    private record Held(String from, String to, CompletableFuture<Void> arrival) {}

    /**
     * A planned fault in which the next joint (or final) configuration reaches only the receiver. Then the leader that
     * sent it is cut off.
     */
    private record Interruption(boolean joint, String receiver) {}

    private final Set<String> cut = new HashSet<>();
    private final Set<String> delayed = new HashSet<>();
    private final Set<String> withoutEntries = new HashSet<>();
    private final List<Held> held = new ArrayList<>();
    private @Nullable Interruption interruption;
    private boolean sawJoint;
    /**
     * The two peers of a planned split, or an empty list. As soon as the first peer becomes the leader, both are
     * partitioned from the other peers, but not from each other.
     */
    private List<String> plannedSplit = List.of();

    private List<String> split = List.of();

    synchronized void cut(String peer) {
        cut.add(peer);
    }

    synchronized boolean isCut(String peer) {
        return cut.contains(peer);
    }

    synchronized Set<String> cutPeers() {
        return Set.copyOf(cut);
    }

    synchronized boolean separates(String from, String to) {
        return (isCut(from) || isCut(to)) && !(split.contains(from) && split.contains(to));
    }

    synchronized void splitWhenElected(String leader, String follower) {
        plannedSplit = List.of(leader, follower);
    }

    /** Begins a split that is planned for this leader. Call before delivering each request of a leader. */
    synchronized void leads(String peer) {
        if (plannedSplit.indexOf(peer) == 0) {
            split = plannedSplit;
            plannedSplit = List.of();
            cut.addAll(split);
        }
    }

    synchronized void delay(String peer) {
        delayed.add(peer);
    }

    /** Withholds this leader's entries. Its heartbeats are delivered, so that it remains the leader. */
    synchronized void withholdEntries(String leader) {
        withoutEntries.add(leader);
    }

    synchronized void interrupt(boolean joint, String receiver) {
        interruption = new Interruption(joint, receiver);
        sawJoint = false;
    }

    synchronized boolean awaitsInterruption() {
        return interruption != null;
    }

    synchronized void cancelInterruption() {
        interruption = null;
        List.copyOf(withoutEntries).stream().filter(peer -> !isCut(peer)).forEach(peer -> heal(peer, true));
    }

    /**
     * Heals all links of the peer.
     *
     * @param deliver whether the buffered messages arrive now, or fail
     */
    synchronized void heal(String peer, boolean deliver) {
        cut.remove(peer);
        split = split.contains(peer) ? List.of() : split;
        plannedSplit = plannedSplit.contains(peer) ? List.of() : plannedSplit;
        delayed.remove(peer);
        withoutEntries.remove(peer);
        List<Held> released = held.stream()
                .filter(message -> message.from().equals(peer) || message.to().equals(peer))
                .filter(message -> !deliver || !separates(message.from(), message.to()))
                .toList();
        held.removeAll(Set.copyOf(released));
        for (Held message : released) {
            if (deliver) {
                message.arrival().complete(null);
            } else {
                message.arrival().completeExceptionally(new IOException("lost in a partition"));
            }
        }
    }

    /**
     * Returns a future that completes when the message arrives. Delays are timed on the given thread, so that delayed
     * messages stay in order.
     */
    synchronized CompletableFuture<Void> carry(String from, String to, ScheduledExecutorService timer) {
        if (separates(from, to)) {
            return hold(from, to);
        }
        if (!delayed.contains(from) && !delayed.contains(to)) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.runAsync(
                () -> {}, task -> timer.schedule(task, DELAY.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Like {@link #carry}, for a request with entries. */
    synchronized CompletableFuture<Void> carryEntries(
            String from, String to, List<ObservedRaftLog.Sent> entries, ScheduledExecutorService timer) {
        Interruption planned = interruption;
        if (planned != null && !isCut(from) && hasConfiguration(entries, planned.joint())) {
            withholdEntries(from);
            boolean arrives = to.equals(planned.receiver());
            // An unplanned election may have made the receiver the leader, which already has the configuration.
            if (arrives || from.equals(planned.receiver())) {
                interruption = null;
                cut(from);
            }
            return arrives ? CompletableFuture.completedFuture(null) : hold(from, to);
        }
        return planned == null && withoutEntries.contains(from) ? hold(from, to) : carry(from, to, timer);
    }

    /**
     * Returns whether the entries include a joint (or final) configuration. Each new leader also writes a stable
     * configuration, so only a stable configuration that follows a joint configuration counts as final.
     */
    private boolean hasConfiguration(List<ObservedRaftLog.Sent> entries, boolean joint) {
        for (ObservedRaftLog.Sent entry : entries) {
            Configuration configuration = entry.configuration();
            if (configuration != null) {
                sawJoint |= !configuration.isStable();
                if (sawJoint && configuration.isStable() != joint) {
                    return true;
                }
            }
        }
        return false;
    }

    private CompletableFuture<Void> hold(String from, String to) {
        Held message = new Held(from, to, new CompletableFuture<>());
        held.add(message);
        return message.arrival();
    }
}
