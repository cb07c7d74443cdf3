package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.Fact;
import io.cairn.chaos.history.Fact.WatchTold;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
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

    /** @param evidence of a legal history */
    MutatedHistory(Evidence evidence, long seed) {
        this.evidence = evidence;
        random = new Random(seed);
    }

    History history() {
        return evidence.history();
    }

    /** A random fact of the given kind that matches the predicate. */
    <F extends Fact> Optional<F> any(Class<F> kind, Predicate<F> fits) {
        return any(history().all(kind).stream().filter(fits).toList());
    }

    <T> Optional<T> any(List<T> of) {
        return of.isEmpty() ? Optional.empty() : Optional.of(of.get(random.nextInt(of.size())));
    }

    Optional<Invocation> anyAcknowledged(Predicate<Invocation> fits) {
        return any(Invocation.class, op -> Answers.of(op).isPresent() && fits.test(op));
    }

    Optional<WatchTold> anyTold(Predicate<WatchResponse> fits) {
        return any(WatchTold.class, told -> fits.test(told.response()));
    }

    /** The history with other facts in place of one. */
    History with(Fact old, Fact... instead) {
        List<Fact> facts = new ArrayList<>();
        for (Fact fact : history().facts()) {
            if (fact == old) {
                facts.addAll(List.of(instead));
            } else {
                facts.add(fact);
            }
        }
        return History.of(facts);
    }

    History map(UnaryOperator<Fact> change) {
        return History.of(history().facts().stream().map(change).toList());
    }

    /** The next message with events on the same stream. */
    Optional<WatchTold> after(WatchTold told) {
        return history().all(WatchTold.class).stream()
                .filter(t -> t.stream() == told.stream() && t.response().getEventsCount() > 0)
                .dropWhile(t -> t != told)
                .skip(1)
                .findFirst();
    }

    static Invocation answered(Invocation op, Message response) {
        return timed(op, new Completion.Acknowledged(response), op.called(), op.returned());
    }

    static Invocation timed(Invocation op, Completion outcome, long called, long returned) {
        return new Invocation(
                op.id(), op.client(), op.connection(), op.peer(), op.request(), called, returned, outcome);
    }

    static WatchTold told(WatchTold old, WatchResponse.Builder response) {
        return new WatchTold(old.stream(), response.build(), old.at());
    }

    static long revision(Invocation op) {
        return Answers.of(op).map(Answers::revision).orElseThrow();
    }
}
