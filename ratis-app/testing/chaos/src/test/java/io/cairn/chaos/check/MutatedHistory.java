package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A legal history that is about to be made illegal in one place. */
final class MutatedHistory {
    /** Corrupts the history; empty if there is no place where the change is certain to be illegal. */
    interface Mutation {
        Optional<History> of(MutatedHistory mutant);
    }

    final Evidence evidence;
    final Random random;

    /** @param evidence the evidence of a legal history */
    MutatedHistory(Evidence evidence, long seed) {
        this.evidence = evidence;
        random = new Random(seed);
    }

    History history() {
        return evidence.history();
    }

    /** A random entry of the given kind that matches the predicate. */
    <F extends HistoryEntry> Optional<F> any(Class<F> kind, Predicate<F> fits) {
        return any(history().all(kind).stream().filter(fits).toList());
    }

    <T> Optional<T> any(List<T> of) {
        return of.isEmpty() ? Optional.empty() : Optional.of(of.get(random.nextInt(of.size())));
    }

    Optional<Invocation> anyAcknowledged(Predicate<Invocation> fits) {
        return any(Invocation.class, op -> Responses.of(op).isPresent() && fits.test(op));
    }

    Optional<WatchReceived> anyTold(Predicate<WatchResponse> fits) {
        return any(WatchReceived.class, received -> fits.test(received.response()));
    }

    /** Returns the history with one entry replaced by the given entries. */
    History with(HistoryEntry old, HistoryEntry... instead) {
        List<HistoryEntry> entries = new ArrayList<>();
        for (HistoryEntry entry : history().entries()) {
            if (entry == old) {
                entries.addAll(List.of(instead));
            } else {
                entries.add(entry);
            }
        }
        return History.of(entries);
    }

    History map(UnaryOperator<HistoryEntry> change) {
        return History.of(history().entries().stream().map(change).toList());
    }

    /** The next message with events on the same stream. */
    Optional<WatchReceived> after(WatchReceived received) {
        return history().all(WatchReceived.class).stream()
                .filter(t -> t.stream() == received.stream() && t.response().getEventsCount() > 0)
                .dropWhile(t -> t != received)
                .skip(1)
                .findFirst();
    }

    static Invocation withResponse(Invocation op, Message response) {
        return timed(op, new Completion.Acknowledged(response), op.called(), op.returned());
    }

    static Invocation timed(Invocation op, Completion outcome, long called, long returned) {
        return new Invocation(
                op.id(), op.client(), op.connection(), op.peer(), op.request(), called, returned, outcome);
    }

    static WatchReceived received(WatchReceived old, WatchResponse.Builder response) {
        return new WatchReceived(old.stream(), response.build(), old.at());
    }

    static long revision(Invocation op) {
        return Responses.of(op).map(Revisions::of).orElseThrow();
    }
}
