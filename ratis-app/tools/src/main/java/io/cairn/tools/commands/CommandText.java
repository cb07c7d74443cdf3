package io.cairn.tools.commands;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.AuthCommand;
import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.Command;
import io.cairn.store.command.MachineControl;
import io.cairn.store.command.Operation;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Describes a command in one line. Each printed field is selected explicitly, so that no secret is printed by accident.
 */
final class CommandText {
    /**
     * The maximum number of bytes that are shown of a key, value or command. It is enough for the JSON of a typical
     * command.
     */
    private static final int BYTES_SHOWN = 400;

    /** The maximum number of operations that are shown for each branch of a transaction, which can have thousands. */
    private static final int OPERATIONS_SHOWN = 8;

    private CommandText() {}

    static String of(Command command) {
        if (command instanceof Operation operation) {
            return operation(operation);
        }
        if (command instanceof Command.MachineCommand own) {
            return "submit " + shown(own.body());
        }
        return (name(command) + " " + arguments(command)).strip();
    }

    private static String operation(Operation operation) {
        if (operation instanceof Operation.Submit submit) {
            return "submit " + (submit.key().isEmpty() ? "" : "--idempotency-key=" + shown(submit.key()) + " ")
                    + shown(submit.body());
        }
        if (operation instanceof Operation.Put put) {
            return "put " + shown(put.key()) + " " + shown(put.value());
        }
        if (operation instanceof Operation.DeleteRange delete) {
            return "del " + shown(delete.range());
        }
        if (operation instanceof Operation.Range range) {
            return "get " + shown(range.range());
        }
        if (operation instanceof Operation.Txn txn) {
            return "txn if " + txn.compares().size() + " compares then " + branch(txn.success()) + " else "
                    + branch(txn.failure());
        }
        if (operation instanceof Operation.Append append) {
            return "append " + shown(append.log()) + " (" + append.records().count() + " records)";
        }
        if (operation instanceof Operation.Trim trim) {
            return "trim " + shown(trim.log()) + " " + trim.before();
        }
        if (operation instanceof Operation.CursorWrite write) {
            return cursor(write);
        }
        if (operation instanceof Operation.DeleteLog delete && delete.forced()) {
            return "delete-log --force " + shown(delete.log());
        }
        return operation instanceof Operation.LogWrite write ? name(write) + " " + shown(write.log()) : name(operation);
    }

    private static String cursor(Operation.CursorWrite write) {
        String cursor = " " + shown(write.cursor().logs().toString()) + " "
                + shown(write.cursor().name());
        if (write instanceof Operation.AcquireCursor acquire
                && acquire.resetAfter().isPresent()) {
            return "reset-cursor" + cursor + " " + acquire.resetAfter().getAsLong();
        }
        if (write instanceof Operation.ClaimCursor claim) {
            return name(write) + cursor + " " + claim.step().name().toLowerCase(Locale.ROOT);
        }
        return name(write) + cursor + (write instanceof Operation.MoveCursor move ? " " + move.after() : "");
    }

    private static String branch(List<Operation> operations) {
        return operations.stream()
                .limit(OPERATIONS_SHOWN)
                .map(inner -> inner instanceof Operation.Txn ? "txn" : operation(inner))
                .collect(Collectors.joining("; ", "[", operations.size() > OPERATIONS_SHOWN ? "; ...]" : "]"));
    }

    private static String arguments(Command command) {
        if (command instanceof AuthCommand auth) {
            return names(auth).stream().map(CommandText::shown).collect(Collectors.joining(" "));
        }
        if (command instanceof MachineControl.ActivateCode activate) {
            return shown(activate.code().toString());
        }
        if (command instanceof Command.Compact compact) {
            return Long.toString(compact.revision());
        }
        if (command instanceof Command.LeaseGrant grant) {
            return Long.toHexString(grant.id()) + " " + grant.ttlSeconds() + "s";
        }
        if (command instanceof Command.LeaseRevoke revoke) {
            return Long.toHexString(revoke.id());
        }
        if (command instanceof Command.LeaseExpire expire) {
            return Long.toHexString(expire.id());
        }
        if (command instanceof ClusterCommand.SetAlarm set) {
            return set.alarm().type() + (set.active() ? " on" : " off");
        }
        return command instanceof Command.PublishMember member ? shown(member.name()) : "";
    }

    private static List<String> names(AuthCommand command) {
        if (command instanceof AuthCommand.AddUser add) {
            return List.of(add.name());
        }
        if (command instanceof AuthCommand.DeleteUser delete) {
            return List.of(delete.name());
        }
        if (command instanceof AuthCommand.ChangePassword change) {
            return List.of(change.user());
        }
        if (command instanceof AuthCommand.GrantRole grant) {
            return List.of(grant.user(), grant.role());
        }
        if (command instanceof AuthCommand.RevokeRole revoke) {
            return List.of(revoke.user(), revoke.role());
        }
        if (command instanceof AuthCommand.AddRole add) {
            return List.of(add.name());
        }
        if (command instanceof AuthCommand.DeleteRole delete) {
            return List.of(delete.name());
        }
        if (command instanceof AuthCommand.GrantPermission grant) {
            return List.of(grant.role());
        }
        return command instanceof AuthCommand.RevokePermission revoke ? List.of(revoke.role()) : List.of();
    }

    /** Turns AddUser into add-user. */
    private static String name(Object command) {
        return command.getClass()
                .getSimpleName()
                .replaceAll("(?<=.)[A-Z]", "-$0")
                .toLowerCase(Locale.ROOT);
    }

    private static String shown(KeyRange range) {
        Bytes end = range.end();
        return shown(range.start()) + (range.isSingle() ? "" : " to " + (end == null ? "the end" : shown(end)));
    }

    static String shown(String text) {
        return shown(Bytes.utf8(text));
    }

    /** Escapes what a terminal would interpret, since clients choose these bytes. */
    private static String shown(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte b : Arrays.copyOf(bytes.unsafeArray(), Math.min(bytes.length(), BYTES_SHOWN))) {
            text.append(
                    b >= ' ' && b <= '~'
                            ? String.valueOf((char) b)
                            : "\\x" + HexFormat.of().toHexDigits(b));
        }
        return bytes.length() > BYTES_SHOWN ? text + "... (" + bytes.length() + " bytes)" : text.toString();
    }
}
