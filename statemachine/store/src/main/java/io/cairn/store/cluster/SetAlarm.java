package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Raises or clears an alarm. Idempotent.
 *
 * @param active false to clear. A peer's own monitoring cannot clear an alarm that an operator raised
 */
public record SetAlarm(Alarm alarm, boolean active) implements Command {
    private static final int ACTIVE = 1;
    private static final int AUTOMATIC = 2;

    static SetAlarm read(CommandReader in) throws UnknownCommandException {
        long member = in.readFixed64();
        Alarm.Type type = in.readConstant(Alarm.Type.values());
        int flags = in.readFlags(ACTIVE | AUTOMATIC);
        return new SetAlarm(new Alarm(member, type, (flags & AUTOMATIC) != 0), (flags & ACTIVE) != 0);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.SET_ALARM)
                .writeFixed64(alarm.member())
                .writeByte(alarm.type().ordinal());
        out.writeByte((active ? ACTIVE : 0) | (alarm.automatic() ? AUTOMATIC : 0));
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, alarm.automatic() ? PEER_OR_ADMIN : ADMIN, 0, RUNS, Trait.URGENT);
    }

    @Override
    public String describe() {
        return "set-alarm " + alarm.type() + (active ? " on" : " off");
    }

    @Override
    public Outcome apply(Scope scope) {
        List<Alarm> alarms =
                new ArrayList<>(scope.get(ClusterOverlay.class).metadata().alarms());
        Alarm old = alarms.stream()
                .filter(one -> one.is(alarm.member(), alarm.type()))
                .findFirst()
                .orElse(null);
        List<Alarm> named;
        if (active) {
            named = List.of(old == null ? alarm : old);
            if (old == null) {
                alarms.add(alarm);
            }
        } else {
            named = old != null && (old.automatic() || !alarm.automatic()) ? List.of(old) : List.of();
            alarms.removeAll(named);
        }
        ClusterOverlay.change(scope, before -> before.withAlarms(alarms));
        return new Outcome.Alarms(scope.revision(), named);
    }
}
