package io.cairn.store.keys;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Deletes the live keys of a range in one revision; with {@code prevKv}, returns the deleted key-values. */
public record DeleteRange(KeyRange range, boolean prevKv) implements Command, Operation {
    static DeleteRange read(CommandReader in) throws UnknownCommandException {
        boolean prevKv = in.readFlag();
        return new DeleteRange(RangeCodec.read(in), prevKv);
    }

    @Override
    public void write(CommandWriter out) {
        RangeCodec.write(out.tag(KeyTags.DELETE_RANGE).writeFlag(prevKv), range);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS);
    }

    @Override
    public String describe() {
        return "del " + shown(range);
    }

    @Override
    public Outcome apply(Scope scope) {
        KeyOverlay keys = scope.get(KeyOverlay.class);
        List<KeyValue> previous = new ArrayList<>();
        long count = 0;
        if (range.isSingle()) {
            KeyValue kv = keys.current(range.start(), prevKv);
            if (kv != null) {
                delete(keys, kv, scope.budget(), previous);
                count++;
            }
        } else {
            try (KeyState.Cursor cursor = keys.cursor(range, keys.revision())) {
                while (cursor.next()) {
                    KeyValue kv = cursor.current(prevKv);
                    scope.budget().take(EntryBudget.changeOf(kv.key()));
                    delete(keys, kv, scope.budget(), previous);
                    count++;
                }
            }
        }
        return new Outcome.Deleted(keys.revision(), count, previous);
    }

    private void delete(KeyOverlay keys, KeyValue kv, EntryBudget budget, List<KeyValue> previous) {
        if (prevKv) {
            budget.take(kv);
            previous.add(kv);
        }
        keys.delete(kv.key(), kv.lease());
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return rights.mayWrite(range) && (!prevKv || rights.mayRead(range));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(range);
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Deleted.class;
    }
}
