package io.cairn.cli.security;

import static io.cairn.cli.command.CliCommand.SYNOPSIS;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.InputLines;
import io.cairn.cli.text.PasswordPrompt;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Auth.NameList;
import io.cairn.common.Literals;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "user",
        description = "Manages users and their roles",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.Delete.class,
            UserCommand.Get.class,
            UserCommand.ListUsers.class,
            UserCommand.Passwd.class,
            UserCommand.GrantRole.class,
            UserCommand.RevokeRole.class
        })
public final class UserCommand extends CommandGroup {
    /** A command that sets the password of one user. */
    abstract static class SetsPassword extends AuthSubcommand {
        @Option(
                names = "--interactive",
                negatable = true,
                defaultValue = "true",
                fallbackValue = "true",
                description =
                        "prompt for the password on the terminal. If false, read it from one line of standard input"
                                + " (default: true)")
        private boolean interactive;

        SetsPassword(String whenWrong) {
            super(1, 1, whenWrong);
        }

        /** Prompts for a password on a terminal, otherwise reads one line of standard input. */
        final String readPassword(String user) {
            Optional<String> first = interactive && !console().hasInput()
                    ? PasswordPrompt.read("Password of " + user + ": ")
                    : Optional.empty();
            if (first.isEmpty()) {
                return new InputLines(console())
                        .nextVerbatim()
                        .filter(line -> !line.isEmpty())
                        .orElseThrow(() ->
                                new CliException(ExitCode.INVALID_INPUT, "there is no password on standard input"));
            }
            if (first.get().isEmpty()) {
                throw badArguments("empty password");
            }
            if (!first.equals(PasswordPrompt.read("Type password of " + user + " again for confirmation: "))) {
                throw badArguments("given passwords are different.");
            }
            return first.get();
        }
    }

    @Command(name = "add", customSynopsis = SYNOPSIS + "USER[:PASSWORD]", description = "Adds a new user")
    static final class Add extends SetsPassword {
        @Option(
                names = "--no-password",
                description = "create a user without a password, who can authenticate only with a certificate")
        private boolean noPassword;

        @Option(
                names = "--new-user-password",
                paramLabel = "PASSWORD",
                description = "password of the new user, instead of prompting for it")
        private String given = "";

        Add() {
            super("user add command requires user name as its argument");
        }

        @Override
        protected void check() {
            super.check();
            Literals.fileMark(arg(0)).ifPresent(mark -> {
                throw badArguments("the argument " + mark);
            });
            if (noPassword && !given.isEmpty()) {
                throw badArguments("--no-password cannot be combined with --new-user-password");
            }
        }

        @Override
        protected int run(CairnClient client) {
            int colon = noPassword || !given.isEmpty() ? -1 : arg(0).indexOf(':');
            String name = colon < 0 ? arg(0) : arg(0).substring(0, colon);
            if (name.isEmpty()) {
                throw badArguments("empty user name is not allowed");
            }
            String created = "User " + name + " created";
            if (noPassword) {
                return done(client.auth().addUserWithoutPassword(name), created);
            }
            return done(client.auth().addUser(name, password(name, colon)), created);
        }

        private String password(String name, int colon) {
            if (!given.isEmpty()) {
                return given;
            }
            return colon < 0 ? readPassword(name) : arg(0).substring(colon + 1);
        }
    }

    @Command(name = "delete", customSynopsis = SYNOPSIS + "USER", description = "Deletes a user")
    static final class Delete extends AuthSubcommand {
        Delete() {
            super(1, 1, "user delete command requires user name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().deleteUser(arg(0)), "User " + arg(0) + " deleted");
        }
    }

    @Command(name = "get", customSynopsis = SYNOPSIS + "USER", description = "Shows the roles of a user")
    static final class Get extends AuthSubcommand {
        @Option(names = "--detail", description = "also show the permissions of the roles")
        private boolean detail;

        Get() {
            super(1, 1, "user get command requires user name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            NameList roles = client.auth().rolesOf(arg(0));
            if (wantsJson()) {
                return show(roles, "roles");
            }
            console().line("User: " + arg(0));
            if (detail) {
                for (String role : roles.names()) {
                    console().line("");
                    RoleCommand.print(console(), role, client.auth().permissionsOf(role));
                }
            } else {
                console().line("Roles:" + (roles.names().isEmpty() ? "" : " " + String.join(" ", roles.names())));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists all users")
    static final class ListUsers extends AuthSubcommand {
        ListUsers() {
            super(0, 0, "user list command requires no arguments");
        }

        @Override
        protected int run(CairnClient client) {
            return show(client.auth().users(), "users");
        }
    }

    @Command(name = "passwd", customSynopsis = SYNOPSIS + "USER", description = "Changes the password of a user")
    static final class Passwd extends SetsPassword {

        Passwd() {
            super("user passwd command requires user name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            String password = readPassword(arg(0));
            return done(client.auth().changePassword(arg(0), password), "Password updated");
        }
    }

    @Command(name = "grant-role", customSynopsis = SYNOPSIS + "USER ROLE", description = "Grants a role to a user")
    static final class GrantRole extends AuthSubcommand {
        GrantRole() {
            super(2, 2, "user grant command requires user name and role name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().grantRole(arg(0), arg(1)), "Role " + arg(1) + " is granted to user " + arg(0));
        }
    }

    @Command(name = "revoke-role", customSynopsis = SYNOPSIS + "USER ROLE", description = "Revokes a role from a user")
    static final class RevokeRole extends AuthSubcommand {
        RevokeRole() {
            super(2, 2, "user revoke-role requires user name and role name as its argument");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().revokeRole(arg(0), arg(1)), "Role " + arg(1) + " is revoked from user " + arg(0));
        }
    }
}
