package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.GoQuoted;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Header;
import io.cairn.client.Leases.Lease;
import io.cairn.client.Leases.LeaseInfo;
import io.cairn.client.Leases.LeaseList;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.tools.ToolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "lease",
        description = "Manages leases",
        subcommands = {
            LeaseCommand.Grant.class,
            LeaseCommand.Revoke.class,
            LeaseCommand.TimeToLive.class,
            LeaseCommand.ListLeases.class,
            LeaseCommand.KeepAlive.class
        })
public final class LeaseCommand extends CommandGroup {
    private static final int HEX = 16;

    /** A command about a given lease. */
    abstract static class OneLease extends ClientCommand {
        @Parameters(
                paramLabel = "LEASE-ID",
                hideParamSyntax = true,
                arity = "0..*",
                description = "lease ID in hexadecimal")
        private List<String> args = new ArrayList<>();

        private final String whenMissing;

        OneLease(String whenMissing) {
            this.whenMissing = whenMissing;
        }

        @Override
        protected void check() {
            id();
        }

        final long id() {
            if (args.size() != 1) {
                throw badArguments(whenMissing);
            }
            try {
                return Long.parseLong(args.get(0), HEX);
            } catch (NumberFormatException e) {
                throw badArguments("bad lease ID arg (strconv.ParseInt: parsing " + GoQuoted.quote(args.get(0))
                        + ": invalid syntax), expecting ID in Hex");
            }
        }
    }

    static String hex(long id) {
        return String.format("%016x", id);
    }

    @Command(name = "grant", description = "Creates a lease")
    static final class Grant extends ClientCommand {
        @Parameters(paramLabel = "TTL", hideParamSyntax = true, arity = "0..*", description = "time to live in seconds")
        private List<String> args = new ArrayList<>();

        @Override
        protected void check() {
            ttlSeconds();
        }

        private long ttlSeconds() {
            if (args.size() != 1) {
                throw badArguments("lease grant command needs TTL argument");
            }
            try {
                return Long.parseLong(args.get(0));
            } catch (NumberFormatException e) {
                throw badArguments(
                        "bad TTL (strconv.ParseInt: parsing " + GoQuoted.quote(args.get(0)) + ": invalid syntax)");
            }
        }

        @Override
        protected int run(CairnClient client) {
            Lease lease;
            try {
                lease = client.leases().grant(ttlSeconds());
            } catch (CairnException e) {
                throw new CliException("failed to grant lease (" + ToolException.describe(e) + ")");
            }
            output(
                    KvJson.header(lease.header())
                            .putId("ID", lease.id())
                            .put("TTL", lease.ttlSeconds())
                            .put("Error", ""),
                    "lease " + hex(lease.id()) + " granted with TTL(" + lease.ttlSeconds() + "s)");
            return ExitCode.OK;
        }
    }

    @Command(name = "revoke", description = "Revokes a lease and deletes its keys")
    static final class Revoke extends OneLease {
        Revoke() {
            super("lease revoke command needs 1 argument");
        }

        @Override
        protected int run(CairnClient client) {
            long id = id();
            Header header;
            try {
                header = client.leases().revoke(id);
            } catch (CairnException e) {
                throw new CliException("failed to revoke lease (" + ToolException.describe(e) + ")");
            }
            output(KvJson.withHeader(header), "lease " + hex(id) + " revoked");
            return ExitCode.OK;
        }
    }

    @Command(name = "timetolive", description = "Shows the granted and the remaining TTL of a lease")
    static final class TimeToLive extends OneLease {
        @Option(names = "--keys", description = "also show the keys that are attached to the lease")
        private boolean keys;

        TimeToLive() {
            super("lease timetolive command needs lease ID as argument");
        }

        @Override
        protected int run(CairnClient client) {
            LeaseInfo lease = client.leases().timeToLive(id(), keys);
            output(json(lease), line(lease));
            return ExitCode.OK;
        }

        private static Json json(LeaseInfo lease) {
            List<String> attached = lease.keys().stream()
                    .map(key -> Base64.getEncoder().encodeToString(key.toByteArray()))
                    .toList();
            return KvJson.header(lease.header())
                    .putId("id", lease.id())
                    .put("ttl", lease.ttlSeconds())
                    .put("granted-ttl", lease.grantedSeconds())
                    .putList("keys", attached);
        }

        private String line(LeaseInfo lease) {
            if (lease.grantedSeconds() == 0 && lease.ttlSeconds() < 0) {
                return "lease " + hex(lease.id()) + " already expired";
            }
            String attached = lease.keys().stream().map(Bytes::text).collect(Collectors.joining(" ", "[", "]"));
            return "lease " + hex(lease.id()) + " granted with TTL(" + lease.grantedSeconds() + "s), remaining("
                    + lease.ttlSeconds() + "s)" + (keys ? ", attached keys(" + attached + ")" : "");
        }
    }

    @Command(name = "list", description = "Lists all active leases")
    static final class ListLeases extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            LeaseList leases = client.leases().list();
            if (wantsJson()) {
                print(KvJson.header(leases.header())
                        .putList(
                                "leases",
                                leases.ids().stream()
                                        .map(id -> new Json().putId("id", id))
                                        .toList()));
            } else {
                console().line("found " + leases.ids().size() + " leases");
                leases.ids().forEach(id -> console().line(hex(id)));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "keep-alive", description = "Keeps a lease alive by renewing it periodically")
    static final class KeepAlive extends OneLease {
        /** The number of renewals per TTL, as in etcd's clients, so that two renewals may fail. */
        private static final int RENEWALS = 3;

        /** The pause between retries while the cluster is unavailable. */
        private static final Duration PAUSE = Duration.ofMillis(500);

        @Option(names = "--once", description = "renew once and exit")
        private boolean once;

        KeepAlive() {
            super("lease keep-alive command needs lease ID as argument");
        }

        @Override
        protected int run(CairnClient client) {
            long id = id();
            if (once) {
                return once(client, id);
            }
            try {
                CairnException why = keep(() -> client.leases().renew(id), this::show, Clock.SYSTEM);
                if (why.kind() != Kind.NOT_FOUND) {
                    throw why;
                }
                console().line("lease " + hex(id) + " expired or revoked.");
                return ExitCode.OK;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return ExitCode.ERROR;
            }
        }

        /**
         * Renews the lease until it is lost. Retries while the cluster is unavailable, but no longer than the lease
         * lives.
         *
         * @return the failure that ended the renewals
         */
        static CairnException keep(Supplier<Lease> renewal, Consumer<Lease> show, Clock clock)
                throws InterruptedException {
            long renewedAt = clock.nanoTime();
            long ttlNanos = 0;
            while (true) {
                long requestedAt = clock.nanoTime();
                try {
                    Lease lease = renewal.get();
                    renewedAt = requestedAt;
                    ttlNanos = TimeUnit.SECONDS.toNanos(lease.ttlSeconds());
                    show.accept(lease);
                    clock.sleep(Duration.ofNanos(ttlNanos / RENEWALS));
                } catch (CairnException e) {
                    if (!e.isTransient() || clock.nanoTime() - renewedAt >= ttlNanos) {
                        return e;
                    }
                    clock.sleep(PAUSE);
                }
            }
        }

        private int once(CairnClient client, long id) {
            try {
                show(client.leases().renew(id));
                return ExitCode.OK;
            } catch (CairnException e) {
                throw new CliException(ExitCode.BAD_CONNECTION, ToolException.describe(e));
            }
        }

        private void show(Lease lease) {
            output(
                    KvJson.header(lease.header()).putId("ID", lease.id()).put("TTL", lease.ttlSeconds()),
                    "lease " + hex(lease.id()) + " keepalived with TTL(" + lease.ttlSeconds() + ")");
            console().deliver();
        }
    }
}
