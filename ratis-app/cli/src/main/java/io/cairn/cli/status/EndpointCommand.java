package io.cairn.cli.status;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Maintenance.Alarm;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Status.EtcdStatus;
import io.cairn.client.admin.Status.KvHash;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

@Command(
        name = "endpoint",
        description = "Shows the status, health or hash of individual endpoints",
        subcommands = {EndpointCommand.Status.class, EndpointCommand.Health.class, EndpointCommand.HashKv.class})
public final class EndpointCommand extends CommandGroup {
    @Option(
            names = "--cluster",
            scope = ScopeType.INHERIT,
            description = "use all endpoints from the cluster member list")
    private boolean cluster;

    private List<String> endpoints(CairnClient client, Consumer<String> skipped) {
        if (!cluster) {
            return client.endpoints();
        }
        List<Member> members = Peers.lastKnownMembers(client)
                .orElseGet(() -> client.members().list())
                .members();
        return Peers.clientUrls(members, skipped);
    }

    /** A command that queries each endpoint. */
    abstract static class EachEndpoint extends ClientCommand {
        @ParentCommand
        @SuppressWarnings("NullAway.Init") // picocli sets it before it calls anything
        private EndpointCommand group;

        abstract int run(CairnClient client, List<String> endpoints);

        @Override
        protected final int run(CairnClient client) {
            List<String> skipped = new ArrayList<>();
            List<String> endpoints = group.endpoints(client, skipped::add);
            skipped.forEach(console()::error);
            int exitCode = run(client, endpoints);
            return skipped.isEmpty() ? exitCode : ExitCode.ERROR;
        }
    }

    @Command(name = "status", description = "Prints the status of each endpoint in --endpoints")
    static final class Status extends EachEndpoint {
        private final Table table = new Table(
                "endpoint",
                "id",
                "version",
                "storage version",
                "db size",
                "in use",
                "percentage not in use",
                "quota",
                "is leader",
                "is learner",
                "raft term",
                "raft index",
                "raft applied index",
                "errors",
                "downgrade target version",
                "downgrade enabled");
        private final List<Json> list = new ArrayList<>();

        @Override
        int run(CairnClient client, List<String> endpoints) {
            int exitCode = ExitCode.OK;
            List<Response<EtcdStatus>> responses =
                    Peers.query(endpoints, client.status().async()::etcd);
            for (int i = 0; i < endpoints.size(); i++) {
                String endpoint = endpoints.get(i);
                if (responses.get(i) instanceof Response.Success<EtcdStatus> given) {
                    add(endpoint, given.value());
                } else {
                    String why = responses.get(i).error();
                    console().error("Failed to get the status of endpoint " + endpoint + " (" + why + ")");
                    exitCode = ExitCode.ERROR;
                }
            }
            output(() -> list, () -> print(table));
            return exitCode;
        }

        private void add(String endpoint, EtcdStatus status) {
            table.row(
                    endpoint,
                    Long.toHexString(status.header().memberId()),
                    status.version(),
                    status.storageVersion(),
                    ByteSize.format(status.dbSize()),
                    ByteSize.format(status.dbSizeInUse()),
                    percentageNotInUse(status) + "%",
                    ByteSize.format(status.dbSizeQuota()),
                    status.leader() == status.header().memberId(),
                    status.learner(),
                    status.raftTerm(),
                    status.raftIndex(),
                    status.raftAppliedIndex(),
                    String.join(", ", status.errors()),
                    status.downgrade().target(),
                    status.downgrade().enabled());
            list.add(new Json().put("Endpoint", endpoint).put("Status", json(status)));
        }

        private static long percentageNotInUse(EtcdStatus status) {
            return status.dbSize() == 0 ? 0 : 100 - status.dbSizeInUse() * 100 / status.dbSize();
        }

        private static Json json(EtcdStatus status) {
            return KvJson.withHeader(status.header())
                    .putUnlessEmpty("version", status.version())
                    .putUnlessEmpty("dbSize", status.dbSize())
                    .putId("leader", status.leader())
                    .putUnlessEmpty("raftIndex", status.raftIndex())
                    .putUnlessEmpty("raftTerm", status.raftTerm())
                    .putUnlessEmpty("raftAppliedIndex", status.raftAppliedIndex())
                    .putUnlessEmpty("errors", status.errors())
                    .putUnlessEmpty("dbSizeInUse", status.dbSizeInUse())
                    .putUnlessEmpty("isLearner", status.learner())
                    .putUnlessEmpty("storageVersion", status.storageVersion())
                    .putUnlessEmpty("dbSizeQuota", status.dbSizeQuota())
                    .put(
                            "downgradeInfo",
                            new Json()
                                    .putUnlessEmpty(
                                            "enabled", status.downgrade().enabled())
                                    .putUnlessEmpty(
                                            "targetVersion", status.downgrade().target()));
        }
    }

    @Command(name = "health", description = "Checks the health of each endpoint in --endpoints")
    static final class Health extends EachEndpoint {
        private final Table table = new Table("endpoint", "health", "took", "error");
        private final List<Json> list = new ArrayList<>();
        private final List<Runnable> lines = new ArrayList<>();
        private boolean healthy = true;

        @Override
        int run(CairnClient client, List<String> endpoints) {
            long start = System.nanoTime();
            List<Response<Duration>> responses =
                    Peers.query(endpoints, client.status().async()::health);
            String alarms = responses.stream().anyMatch(Response::isSuccess) ? alarms(client) : "";
            for (int i = 0; i < endpoints.size(); i++) {
                String endpoint = endpoints.get(i);
                if (responses.get(i) instanceof Response.Success<Duration> given) {
                    add(endpoint, given.value(), alarms);
                } else {
                    String why = responses.get(i).error();
                    add(endpoint, Duration.ofNanos(System.nanoTime() - start), why);
                }
            }
            switch (globals().format()) {
                case SIMPLE -> lines.forEach(Runnable::run);
                case TABLE -> print(table);
                case JSON -> print(list);
            }
            if (!healthy) {
                throw new CliException("unhealthy cluster");
            }
            return ExitCode.OK;
        }

        /** Returns etcdctl's error text for the active alarms, or an empty string if there are none. */
        private static String alarms(CairnClient client) {
            try {
                List<Alarm> alarms = client.maintenance().alarms().alarms();
                return alarms.isEmpty()
                        ? ""
                        : alarms.stream()
                                .map(alarm -> alarm.type() + " ")
                                .collect(Collectors.joining("", "Active Alarm(s): ", ""));
            } catch (CairnException unknown) {
                return "Unable to fetch the alarm list";
            }
        }

        private void add(String endpoint, Duration took, String error) {
            boolean ok = error.isEmpty();
            healthy &= ok;
            String time = GoDuration.format(took);
            lines.add(
                    ok
                            ? () -> console()
                                    .line(endpoint + " is healthy: successfully committed proposal: took = " + time)
                            : () -> console().error(endpoint + " is unhealthy: failed to commit proposal: " + error));
            table.row(endpoint, ok, time, error);
            list.add(new Json()
                    .put("endpoint", endpoint)
                    .put("health", ok)
                    .put("took", time)
                    .putUnlessEmpty("error", error));
        }
    }

    @Command(name = "hashkv", description = "Prints the KV history hash for each endpoint in --endpoints")
    static final class HashKv extends EachEndpoint {
        @Option(
                names = "--rev",
                paramLabel = "REVISION",
                description = "hash up to this revision, or 0 for the current revision")
        private long revision;

        @Override
        int run(CairnClient client, List<String> endpoints) {
            Table table = new Table("endpoint", "hash", "hash revision");
            List<Json> list = new ArrayList<>();

            List<Response<KvHash>> responses =
                    Peers.query(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
            String failed = "";
            for (int i = 0; i < endpoints.size(); i++) {
                String endpoint = endpoints.get(i);
                if (responses.get(i) instanceof Response.Success<KvHash> given) {
                    KvHash hash = given.value();
                    table.row(endpoint, hash.hash(), hash.hashRevision());
                    list.add(new Json().put("Endpoint", endpoint).put("HashKV", json(hash)));
                } else {
                    failed = responses.get(i).error();
                    console().error("Failed to get the hash of endpoint " + endpoint + " (" + failed + ")");
                }
            }
            output(() -> list, () -> print(table));
            if (!failed.isEmpty()) {
                throw new CliException(failed);
            }
            return ExitCode.OK;
        }

        private static Json json(KvHash hash) {
            return KvJson.withHeader(hash.header())
                    .putUnlessEmpty("hash", hash.hash())
                    .putUnlessEmpty("compact_revision", hash.compactRevision())
                    .putUnlessEmpty("hash_revision", hash.hashRevision());
        }
    }
}
