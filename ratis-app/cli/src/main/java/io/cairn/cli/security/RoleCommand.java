package io.cairn.cli.security;

import static io.cairn.cli.command.CliCommand.SYNOPSIS;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.KeyRange;
import io.cairn.client.admin.Auth.Permission;
import io.cairn.client.admin.Auth.PermissionList;
import io.cairn.common.Bytes;
import io.cairn.common.ShellWord;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "role",
        description = "Manages roles and their permissions",
        subcommands = {
            RoleCommand.Add.class,
            RoleCommand.Delete.class,
            RoleCommand.Get.class,
            RoleCommand.ListRoles.class,
            RoleCommand.Grant.class,
            RoleCommand.Revoke.class
        })
public final class RoleCommand extends CommandGroup {
    @Command(name = "add", customSynopsis = SYNOPSIS + "ROLE", description = "Adds a new role")
    static final class Add extends AuthSubcommand {
        Add() {
            super(1, 1, "role add command requires role name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().addRole(arg(0)), "Role " + arg(0) + " created");
        }
    }

    @Command(name = "delete", customSynopsis = SYNOPSIS + "ROLE", description = "Deletes a role")
    static final class Delete extends AuthSubcommand {
        Delete() {
            super(1, 1, "role delete command requires role name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().deleteRole(arg(0)), "Role " + arg(0) + " deleted");
        }
    }

    @Command(name = "get", customSynopsis = SYNOPSIS + "ROLE", description = "Shows the permissions of a role")
    static final class Get extends AuthSubcommand {
        Get() {
            super(1, 1, "role get command requires role name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            PermissionList list = client.auth().permissionsOf(arg(0));
            output(() -> json(list), () -> RoleCommand.print(console(), arg(0), list));
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists all roles")
    static final class ListRoles extends AuthSubcommand {
        ListRoles() {
            super(0, 0, "role list command requires no arguments");
        }

        @Override
        protected int run(CairnClient client) {
            return show(client.auth().roles(), "roles");
        }
    }

    /** A command about the permissions of a role. */
    abstract static class OfKeys extends AuthSubcommand {
        @Option(names = "--prefix", description = "apply to all keys with the prefix KEY")
        private boolean prefix;

        @Option(names = "--from-key", description = "apply to all keys greater than or equal to KEY")
        private boolean fromKey;

        OfKeys(int argsMin, int argsMax, String whenWrong) {
            super(argsMin, argsMax, whenWrong);
        }

        /** Returns the range that the last one or two arguments specify. */
        final KeyRange range(int firstArg) {
            List<String> keys = args().subList(firstArg, args().size());
            if (prefix && fromKey) {
                throw badArguments("--from-key and --prefix flags are mutually exclusive");
            }
            if (keys.size() > 1 && (prefix || fromKey)) {
                throw badArguments("unexpected endkey argument with " + (prefix ? "--prefix" : "--from-key") + " flag");
            }
            Bytes key = Bytes.utf8(keys.get(0));
            if (keys.size() > 1) {
                return KeyRange.between(key, Bytes.utf8(keys.get(1)));
            }
            if (prefix) {
                return KeyRange.prefix(key);
            }
            return fromKey ? KeyRange.from(key) : KeyRange.key(key);
        }
    }

    @Command(
            name = "grant-permission",
            customSynopsis = SYNOPSIS + "ROLE read|write|readwrite KEY [RANGE_END]",
            description = {
                "Grants a role access to a key or a range of keys",
                "",
                "Example:",
                "  cairn role grant-permission app readwrite /app/ --prefix"
            })
    static final class Grant extends OfKeys {
        private static final int KEYS_FROM = 2;

        Grant() {
            super(
                    KEYS_FROM + 1,
                    KEYS_FROM + 2,
                    "role grant command requires role name, permission type, and key [endkey] as its argument");
        }

        @Override
        protected void check() {
            super.check();
            if (args().size() == KEYS_FROM + 1 && arg(KEYS_FROM).endsWith("*")) {
                throw badArguments(
                        "a key is not a pattern; give --prefix and the key without the asterisk. For keys that"
                                + " really begin with " + ShellWord.of(arg(KEYS_FROM)) + ", give RANGE_END");
            }
        }

        @Override
        protected int run(CairnClient client) {
            Permission permission = new Permission(kind(), range(KEYS_FROM));
            return done(client.auth().grantPermission(arg(0), permission), "Role " + arg(0) + " updated");
        }

        private Permission.Kind kind() {
            return switch (arg(1)) {
                case "read" -> Permission.Kind.READ;
                case "write" -> Permission.Kind.WRITE;
                case "readwrite" -> Permission.Kind.READ_WRITE;
                default -> throw badArguments("invalid permission type: " + arg(1));
            };
        }
    }

    @Command(
            name = "revoke-permission",
            customSynopsis = SYNOPSIS + "ROLE KEY [RANGE_END]",
            description = "Revokes a role's access to a key or a range of keys")
    static final class Revoke extends OfKeys {
        private static final int KEYS_FROM = 1;

        Revoke() {
            super(
                    KEYS_FROM + 1,
                    KEYS_FROM + 2,
                    "role revoke-permission command requires role name and key [endkey] as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            KeyRange range = range(KEYS_FROM);
            String what = range.end().isEmpty() ? "key " : "range ";
            return done(
                    client.auth().revokePermission(arg(0), range),
                    "Permission of " + what + RoleCommand.text(range) + " is revoked from role " + arg(0));
        }
    }

    private static final Bytes OPEN = Bytes.copyOf((byte) 0);

    static void print(Console console, String role, PermissionList list) {
        console.line("Role " + role);
        print(console, "KV Read:", list, Permission.Kind.READ);
        print(console, "KV Write:", list, Permission.Kind.WRITE);
    }

    private static void print(Console console, String title, PermissionList list, Permission.Kind kind) {
        console.line(title);
        for (Permission permission : list.permissions()) {
            if (permission.kind() == kind || permission.kind() == Permission.Kind.READ_WRITE) {
                console.line("\t" + withPrefix(permission.range()));
            }
        }
    }

    private static String withPrefix(KeyRange range) {
        boolean prefix = !range.start().isEmpty()
                && !range.start().equals(OPEN)
                && KeyRange.prefix(range.start()).equals(range);
        return text(range) + (prefix ? " (prefix " + range.start().text() + ")" : "");
    }

    /** Formats a range, for example as {@code key} or {@code [start, end)}. */
    static String text(KeyRange range) {
        if (range.end().isEmpty()) {
            return range.start().text();
        }
        return "[" + range.start().text() + ", "
                + (range.end().equals(OPEN) ? "<open ended>" : range.end().text() + ")");
    }

    static Json json(PermissionList list) {
        return KvJson.withHeader(list.header())
                .putUnlessEmpty(
                        "perm",
                        list.permissions().stream().map(RoleCommand::json).toList());
    }

    private static Json json(Permission permission) {
        return new Json()
                .putUnlessEmpty("permType", permission.kind().ordinal())
                .putBytes("key", permission.range().start().toByteArray())
                .putBytes("range_end", permission.range().end().toByteArray());
    }
}
