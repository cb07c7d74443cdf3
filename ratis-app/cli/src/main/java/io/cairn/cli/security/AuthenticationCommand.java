package io.cairn.cli.security;

import io.cairn.api.error.ApiError;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.status.OpenPeerPorts;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Header;
import io.cairn.client.admin.Auth.AuthStatus;
import picocli.CommandLine.Command;

@Command(
        name = "auth",
        description = "Enables or disables authentication",
        subcommands = {
            AuthenticationCommand.Enable.class,
            AuthenticationCommand.Disable.class,
            AuthenticationCommand.Status.class
        })
public final class AuthenticationCommand extends CommandGroup {
    private static final String ROOT = "root";

    @Command(name = "enable", description = "Enables authentication")
    static final class Enable extends AuthSubcommand {
        private static final String NO_ROOT_ROLE = ApiError.ROOT_WITHOUT_ROLE.text();

        Enable() {
            super(0, 0, "auth enable command does not accept any arguments");
        }

        @Override
        protected int run(CairnClient client) {
            // Listing the members needs a login afterwards.
            OpenPeerPorts open = OpenPeerPorts.of(client);
            Header enabled = enable(client);
            open.warning().ifPresent(console()::error);
            return done(enabled, "Authentication Enabled");
        }

        /** Like etcdctl, grants the root role to the root user if needed. */
        private static Header enable(CairnClient client) {
            try {
                return client.auth().enable();
            } catch (CairnException missing) {
                if (!String.valueOf(missing.getMessage()).contains(NO_ROOT_ROLE)) {
                    throw missing;
                }
                client.auth().grantRole(ROOT, ROOT);
                return client.auth().enable();
            }
        }
    }

    @Command(name = "disable", description = "Disables authentication")
    static final class Disable extends AuthSubcommand {
        Disable() {
            super(0, 0, "auth disable command does not accept any arguments");
        }

        @Override
        protected int run(CairnClient client) {
            return done(client.auth().disable(), "Authentication Disabled");
        }
    }

    @Command(name = "status", description = "Shows whether authentication is enabled")
    static final class Status extends AuthSubcommand {
        Status() {
            super(0, 0, "auth status command does not accept any arguments");
        }

        @Override
        protected int run(CairnClient client) {
            AuthStatus status = client.auth().status();
            output(
                    KvJson.withHeader(status.header())
                            .putUnlessEmpty("enabled", status.enabled())
                            .putUnlessEmpty("authRevision", status.revision()),
                    "Authentication Status: " + status.enabled(),
                    "AuthRevision: " + status.revision());
            return 0;
        }
    }
}
