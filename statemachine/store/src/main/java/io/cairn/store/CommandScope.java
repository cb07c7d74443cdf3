package io.cairn.store;

import io.cairn.store.command.Command;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Sender;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.RowOverlay;
import java.util.List;
import java.util.function.Consumer;

/**
 * The {@link Scope} of one command.
 *
 * @param partCheck throws if a part of the command that needs this permission must not run
 */
record CommandScope(
        Execution.Context entry,
        EntryRules rules,
        List<Object> features,
        AtomicSteps steps,
        Sender sender,
        Consumer<RequiredPermission> partCheck,
        boolean inTransaction)
        implements Scope {
    @Override
    public <T> T get(Class<T> feature) {
        for (Object candidate : features) {
            if (feature.isInstance(candidate)) {
                return feature.cast(candidate);
            }
        }
        throw new FaultException("an entry has no " + feature.getSimpleName());
    }

    @Override
    public RowOverlay rows() {
        return rules.state().rows();
    }

    @Override
    public EntryBudget budget() {
        return rules.budget();
    }

    @Override
    public EntryId entryId() {
        return entry.metadata().lastEntry();
    }

    @Override
    public long timeMillis() {
        return entry.metadata().timeMillis();
    }

    @Override
    public long revision() {
        return rules.state().keys().revision();
    }

    @Override
    public Scope ofTransaction() {
        return new CommandScope(entry, rules, features, steps, sender, partCheck, true);
    }

    @Override
    public Outcome applyPart(Command part) {
        return steps.run(part, sender.tenant(), () -> {
            partCheck.accept(part.terms().permission());
            return part.apply(this);
        });
    }

    @Override
    public boolean hasReachedTarget() {
        return entry.isLast().test(rules.state().state());
    }
}
