package io.cairn.store.sessions;

import static io.cairn.store.command.OnCorruption.STOPS;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Action;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies independent writes of one client in order, under one request ID. Each write has its own permission check,
 * revision and outcome, so this operation cannot be part of a transaction.
 *
 * @param parts atomic operations
 */
public record WriteAll(List<Command> parts) implements Command, Operation {
    /**
     * The rejections before which the batch ends. The write might succeed as a command of its own, or get a better
     * explanation, and later writes must not overtake it.
     */
    private static final Set<Reason> ENDING =
            EnumSet.of(Reason.ENTRY_FULL, Reason.NO_SPACE, Reason.NO_STATE_MACHINE, Reason.MACHINE_SUSPENDED);

    public WriteAll {
        parts = List.copyOf(parts);
        for (Command part : parts) {
            if (!(part instanceof Operation operation && operation.isAtomic())) {
                throw new IllegalArgumentException(
                        "not an atomic operation: " + part.getClass().getSimpleName());
            }
        }
    }

    static WriteAll read(CommandReader in) throws UnknownCommandException {
        List<Command> parts = new ArrayList<>();
        for (Operation operation : in.readOperations()) {
            if (!(operation instanceof Command part)) {
                throw new UnknownCommandException("a read in a batch of writes");
            }
            parts.add(part);
        }
        return new WriteAll(parts);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(SessionTags.WRITE_ALL).writeOperations(operations().toList());
    }

    private Stream<Operation> operations() {
        return parts.stream().map(Operation.class::cast);
    }

    /** The parts do not pass on {@link Trait#COMMITS_CURSOR}, which would let the other parts use its reserve. */
    @Override
    public Terms terms() {
        int version = ClusterVersion.V2_0;
        long growth = 0;
        boolean callsMachine = false;
        boolean hasKey = false;
        for (Command part : parts) {
            Terms terms = part.terms();
            version = Math.max(version, terms.clusterVersion());
            growth += terms.growthBytes();
            callsMachine |= terms.has(Trait.CALLS_MACHINE);
            hasKey |= terms.has(Trait.HAS_IDEMPOTENCY_KEY);
        }
        return new Terms(version, RequiredPermission.USER, growth, STOPS, Trait.COMBINES_REQUESTS)
                .withIf(callsMachine, Trait.CALLS_MACHINE)
                .withIf(hasKey, Trait.HAS_IDEMPOTENCY_KEY);
    }

    @Override
    public String describe() {
        return "write-all";
    }

    @Override
    public Outcome apply(Scope scope) {
        List<Outcome> outcomes = new ArrayList<>(parts.size());
        for (Command part : parts) {
            if (scope.hasReachedTarget()) {
                break;
            }
            Outcome outcome = scope.applyPart(part);
            if (outcome instanceof Outcome.Rejected rejected && ENDING.contains(rejected.reason())) {
                break;
            }
            outcomes.add(outcome);
        }
        return new Outcome.Submitted(scope.revision(), outcomes);
    }

    @Override
    public boolean contains(Predicate<Action> matches) {
        return matches.test(this) || parts.stream().anyMatch(part -> part.contains(matches));
    }

    @Override
    public boolean isAtomic() {
        return false;
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return operations().allMatch(part -> part.isAllowed(rights));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return operations().anyMatch(part -> part.touches(ranges));
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Submitted.class;
    }
}
