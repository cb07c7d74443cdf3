package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandText;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.List;
import java.util.Map;

/** Adds keys of the state machine without calling it. It replaces no value, so repeating it is harmless. */
public record ImportKeys(List<Map.Entry<Bytes, Bytes>> keys) implements Command {
    public ImportKeys {
        keys = List.copyOf(keys);
    }

    static ImportKeys read(CommandReader in) {
        return new ImportKeys(in.readList(() -> Map.entry(in.readBytes(), in.readBytes())));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(MachineTags.IMPORT_KEYS).writeVarint(keys.size());
        keys.forEach(key -> out.writeBytes(key.getKey()).writeBytes(key.getValue()));
    }

    @Override
    public Terms terms() {
        long bytes = keys.stream()
                .mapToLong(key -> (long) key.getKey().length() + key.getValue().length())
                .sum();
        return new Terms(V2_1, ADMIN, Terms.WRITE_BYTES + bytes, STOPS);
    }

    @Override
    public String describe() {
        return "import-keys (" + keys.size() + " keys)";
    }

    @Override
    public Outcome apply(Scope scope) {
        CommandRejectedException.require(
                !scope.get(MachineRules.class).state().isDiverged(), Outcome.Reason.MACHINE_SUSPENDED);
        TableOverlay table = scope.rows().userData();
        for (Map.Entry<Bytes, Bytes> key : keys) {
            Bytes stored = new PrivateKeyReader(table).get(key.getKey());
            if (stored == null) {
                scope.budget()
                        .take(EntryBudget.changeOf(key.getKey())
                                + key.getValue().length());
                table.put(
                        UserDataRows.MACHINE_KEY.key(key.getKey()),
                        key.getValue().unsafeArray());
            } else if (!stored.equals(key.getValue())) {
                throw AbortException.rejecting("a key already has another value: " + CommandText.shown(key.getKey()));
            }
        }
        return new Outcome.Published(scope.revision());
    }
}
