package io.cairn.store.keys;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Action;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.OnCorruption;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs one of two branches. All guards, including nested ones, see the state before the transaction. */
public record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
        implements Command, Operation {
    /** The traits that a transaction has if any of its operations has them. */
    private static final Set<Trait> INHERITED =
            EnumSet.of(Trait.CALLS_MACHINE, Trait.HAS_IDEMPOTENCY_KEY, Trait.AUDITED);

    /** The maximum number of operations that are described for each branch, which can have thousands. */
    private static final int OPERATIONS_SHOWN = 8;

    public Txn {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    static Txn read(CommandReader in) throws UnknownCommandException {
        List<Compare> compares = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            compares.add(Compare.read(in));
        }
        return new Txn(compares, in.readOperations(), in.readOperations());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(KeyTags.TXN).writeVarint(compares.size());
        compares.forEach(compare -> compare.write(out));
        out.writeOperations(success);
        out.writeOperations(failure);
    }

    @Override
    public Terms terms() {
        Terms then = termsOf(success);
        Terms otherwise = termsOf(failure);
        boolean commitsCursor = then.has(Trait.MOVES_CURSOR) && failure.stream().allMatch(Range.class::isInstance);
        Set<Trait> traits = EnumSet.copyOf(INHERITED);
        traits.removeIf(trait -> !then.has(trait) && !otherwise.has(trait));
        return new Terms(
                        Math.max(then.clusterVersion(), otherwise.clusterVersion()),
                        then.permission(),
                        Math.max(then.growthBytes(), otherwise.growthBytes()),
                        then.onCorruption() == STOPS ? STOPS : otherwise.onCorruption(),
                        traits)
                .withIf(commitsCursor, Trait.COMMITS_CURSOR);
    }

    @Override
    public String describe() {
        return "txn if " + compares.size() + " compares then " + describe(success) + " else " + describe(failure);
    }

    @Override
    public Outcome apply(Scope scope) {
        KeyOverlay keys = scope.get(KeyOverlay.class);
        TxnPlan plan = TxnPlan.of(keys, this, scope.budget()::examined);
        Reason reason = plan.rejection(keys);
        if (reason != null) {
            throw new CommandRejectedException(reason);
        }
        return plan.run(scope.ofTransaction());
    }

    /** Returns the terms of running all operations of a branch. */
    private Terms termsOf(List<Operation> branch) {
        int version = OLDEST;
        long growth = 0;
        OnCorruption onCorruption = RUNS;
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Operation operation : branch) {
            Terms terms = operation.terms();
            version = Math.max(version, terms.clusterVersion());
            growth += terms.growthBytes();
            onCorruption = terms.onCorruption() == STOPS ? STOPS : onCorruption;
            traits.addAll(terms.traits());
        }
        return new Terms(version, new RequiredPermission.Execute(this), growth, onCorruption, traits);
    }

    private static String describe(List<Operation> branch) {
        return branch.stream()
                .limit(OPERATIONS_SHOWN)
                .map(inner -> inner instanceof Txn ? "txn" : inner.describe())
                .collect(Collectors.joining("; ", "[", branch.size() > OPERATIONS_SHOWN ? "; ...]" : "]"));
    }

    /** Both branches need permission, because the outcome would otherwise leak information. */
    @Override
    public boolean isAllowed(Rights rights) {
        return compares.stream().map(Compare::range).allMatch(rights::mayRead)
                && !any(inner -> !inner.isAllowed(rights));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return compares.stream().map(Compare::range).anyMatch(ranges) || any(inner -> inner.touches(ranges));
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Txn.class;
    }

    @Override
    public boolean contains(Predicate<Action> matches) {
        return matches.test(this) || any(inner -> inner.contains(matches));
    }

    private boolean any(Predicate<Operation> matches) {
        return success.stream().anyMatch(matches) || failure.stream().anyMatch(matches);
    }

    @Override
    public void visit(Outcome outcome, BiConsumer<Action, Outcome> visitor) {
        if (outcome instanceof Outcome.Txn done) {
            List<Operation> branch = done.succeeded() ? success : failure;
            for (int i = 0; i < branch.size(); i++) {
                branch.get(i).visit(done.outcomes().get(i), visitor);
            }
        }
    }
}
