package io.cairn.store.machine;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Sender;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.KeyedWrite;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client's command for the {@link io.cairn.statemachine.StateMachine}. If the state machine throws, the whole
 * command fails, including any enclosing transaction.
 *
 * @param key the idempotency key; empty for none
 */
public record Submit(Bytes body, String key) implements Command, Operation, KeyedWrite {
    public Submit(Bytes body) {
        this(body, "");
    }

    static Submit read(CommandReader in) {
        return new Submit(in.readBytes(), in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        if (key.isEmpty()) {
            out.tag(MachineTags.SUBMIT).writeBytes(body);
        } else {
            out.tag(MachineTags.SUBMIT_WITH_KEY).writeBytes(body).writeText(key);
        }
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS, Trait.CALLS_MACHINE)
                .withIf(!key.isEmpty(), Trait.HAS_IDEMPOTENCY_KEY);
    }

    @Override
    public Bytes machineCommand() {
        return body;
    }

    @Override
    public String describe() {
        return "submit " + (key.isEmpty() ? "" : "--idempotency-key=" + shown(key) + " ") + shown(body);
    }

    @Override
    public Outcome apply(Scope scope) {
        require(scope.get(MachineRules.class).versions().machine() != null, Reason.NO_STATE_MACHINE);
        Sender sender = scope.sender();
        return scope.get(MachineRunner.class)
                .apply(
                        this,
                        new MachineRunner.Origin(
                                sender.user(), sender.writable(), sender.hasSpace(), scope.inTransaction()));
    }

    @Override
    public @Nullable Outcome firstOutcome(IdempotencyKeys keys, String user, long revision) {
        IdempotencyKeys.First first = key.isEmpty() ? null : keys.first(IdempotencyKeys.Use.ofCommand(user, key, body));
        if (IdempotencyKeys.First.FORGOTTEN.equals(first)) {
            return new Outcome.AlreadyApplied(revision);
        }
        return first == null ? null : new Outcome.MachineResult(revision, first.result(), first.sequence());
    }

    /** Records the outcome, if this command has an idempotency key. */
    void remember(IdempotencyKeys keys, String user, Outcome.MachineResult outcome, long nowMillis) {
        if (!key.isEmpty()) {
            keys.remember(
                    IdempotencyKeys.Use.ofCommand(user, key, body),
                    new IdempotencyKeys.First(outcome.result(), outcome.sequence()),
                    nowMillis);
        }
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return MachinePermissions.allowsAnyCommand(rights);
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return false;
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.MachineResult.class;
    }
}
