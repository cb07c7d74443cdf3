package io.cairn.cli.maintenance;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.GlobalOptions.Format;
import io.cairn.cli.command.PeerQueryCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.RaftLogExtent;
import io.cairn.client.admin.Snapshots.GapCount;
import io.cairn.client.admin.Snapshots.Snapshot;
import io.cairn.client.admin.Snapshots.SnapshotTaken;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Unmatched;

@Command(
        name = "snapshot",
        description = "Manages snapshots and explains Raft log retention",
        subcommands = {
            SnapshotCommand.Create.class,
            SnapshotCommand.ListSnapshots.class,
            InspectCommand.class,
            ExplainCommand.class,
            SnapshotCommand.Save.class,
            SnapshotCommand.Restore.class
        })
public final class SnapshotCommand extends CommandGroup {
    @Command(
            name = "create",
            description = {
                "Takes a snapshot and purges the Raft log",
                "",
                "The members take their snapshots one at a time, and the leader goes last. A snapshot stays"
                        + " on its peer. To copy the data out of the cluster, use 'cairn backup save'."
            })
    static final class Create extends ClientCommand {

        @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout per peer (default: 60s)")
        private Duration timeout = Duration.ofSeconds(60);

        @Parameters(paramLabel = "MEMBER", description = "names or IDs of the members (default: all members)")
        private List<String> names = new ArrayList<>();

        private final Table table = new Table(
                "name",
                "index",
                "term",
                "revision",
                "size",
                "took",
                "max apply delay",
                "Raft log before",
                "Raft log after");
        private final List<Json> list = new ArrayList<>();

        @Override
        protected int run(CairnClient client) {
            int exitCode = ExitCode.OK;
            for (Peer peer : leaderLast(client, members(client))) {
                Response<SnapshotTaken> response = Peers.query(
                        peer.endpoint(), endpoint -> client.snapshots().async().create(endpoint, timeout));
                if (response instanceof Response.Success<SnapshotTaken> given) {
                    add(peer, given.value());
                } else {
                    console().error("Error: " + peer.label() + ": " + response.error());
                    exitCode = ExitCode.ERROR;
                }
            }
            if (wantsJson()) {
                print(list);
            } else if (globals().format() == Format.TABLE) {
                print(table);
            }
            return exitCode;
        }

        /** Returns the named members. If none is named, returns all members whose peers have started at least once. */
        private List<Peer> members(CairnClient client) {
            Set<Long> named =
                    names.stream().map(name -> Peers.memberId(client, name)).collect(Collectors.toSet());
            List<Peer> chosen = Peers.all(client).stream()
                    .filter(peer -> named.isEmpty() ? peer.started() : named.contains(peer.id()))
                    .toList();
            if (chosen.size() < named.size()) {
                throw badArguments("at least one of these is not a member: " + String.join(", ", names));
            }
            return chosen;
        }

        /** Orders the leader last, because taking a snapshot costs disk bandwidth. */
        private static List<Peer> leaderLast(CairnClient client, List<Peer> peers) {
            if (peers.size() < 2) {
                return peers;
            }
            long leader = Peers.leader(client, client.endpoints());
            return peers.stream()
                    .sorted(Comparator.comparing(peer -> peer.id() == leader))
                    .toList();
        }

        private void add(Peer peer, SnapshotTaken taken) {
            Snapshot snapshot = taken.snapshot();
            table.row(
                    peer.label(),
                    snapshot.index(),
                    snapshot.term(),
                    snapshot.revision(),
                    ByteSize.format(snapshot.bytes()),
                    GoDuration.format(taken.took()),
                    GoDuration.format(taken.maxApplyDelay()),
                    ExplainCommand.extent(taken.raftLogBefore()),
                    ExplainCommand.extent(taken.raftLogAfter()));
            if (globals().format() == Format.SIMPLE) {
                console().line(peer.label() + ": " + summary(taken));
                console().flush();
            }
            list.add(json(peer, snapshot)
                    .put("took_micros", TimeUnit.MICROSECONDS.convert(taken.took()))
                    .put("max_apply_delay_micros", TimeUnit.MICROSECONDS.convert(taken.maxApplyDelay()))
                    .put(
                            "apply_gaps",
                            taken.applyGaps().stream()
                                    .map(SnapshotCommand::json)
                                    .toList())
                    .put("raft_log_before", ExplainCommand.json(taken.raftLogBefore()))
                    .put("raft_log_after", ExplainCommand.json(taken.raftLogAfter()))
                    .putUnlessEmpty("held_by", taken.heldBy()));
        }
    }

    @Command(name = "save", hidden = true)
    static final class Save extends RenamedCommand {
        Save() {
            super("snapshots are local to each peer. To save a copy of the data, run 'cairn backup save"
                    + " DIRECTORY' or 'etcdctl snapshot save FILE'");
        }
    }

    @Command(name = "restore", hidden = true)
    static final class Restore extends RenamedCommand {
        Restore() {
            super("to restore a backup, run 'cairn backup restore DIRECTORY'; for the file of 'etcdctl snapshot save',"
                    + " run 'cairn import etcd FILE'");
        }
    }

    /** A command of etcd's tools that has a different name in Cairn. It fails and prints the Cairn command to use. */
    abstract static class RenamedCommand extends CliCommand {
        private final String advice;

        @Unmatched
        @SuppressWarnings("unused") // It makes picocli accept etcd's flags.
        private List<String> flags = new ArrayList<>();

        RenamedCommand(String advice) {
            this.advice = advice;
        }

        @Override
        protected int run() {
            throw badArguments(advice);
        }
    }

    @Command(name = "list", description = "Lists the snapshots of the connected peer, newest first")
    static final class ListSnapshots extends PeerQueryCommand<List<Snapshot>> {
        ListSnapshots() {
            super("name", "index", "term", "revision", "size", "created");
        }

        @Override
        protected Function<String, CompletableFuture<List<Snapshot>>> call(CairnClient client) {
            return client.snapshots().async()::list;
        }

        @Override
        protected void add(Peer peer, List<Snapshot> snapshots, Table rows, List<Json> objects) {
            for (Snapshot snapshot : snapshots) {
                rows.row(
                        peer.label(),
                        snapshot.index(),
                        snapshot.term(),
                        snapshot.revision(),
                        ByteSize.format(snapshot.bytes()),
                        snapshot.created());
                objects.add(json(peer, snapshot));
            }
        }
    }

    private static Json json(Peer peer, Snapshot snapshot) {
        return new Json()
                .put("name", peer.name())
                .put("endpoint", peer.endpoint())
                .put("term", snapshot.term())
                .put("index", snapshot.index())
                .put("revision", snapshot.revision())
                .put("bytes", snapshot.bytes())
                .put("created", snapshot.created().toString());
    }

    private static String summary(SnapshotTaken taken) {
        RaftLogExtent before = taken.raftLogBefore();
        RaftLogExtent after = taken.raftLogAfter();
        String snapshot = "snapshot at entry " + taken.snapshot().index() + " ("
                + ByteSize.format(taken.snapshot().bytes()) + "); ";
        if (taken.heldBy().isEmpty()) {
            return snapshot + "freed " + entries(before) + " of the Raft log";
        }
        return snapshot + "kept " + entries(after) + " of the Raft log: " + taken.heldBy();
    }

    private static String entries(RaftLogExtent extent) {
        long count = extent.firstIndex() == 0 ? 0 : extent.lastIndex() - extent.firstIndex() + 1;
        return count + (count == 1 ? " entry (" : " entries (") + ByteSize.format(extent.bytes()) + ")";
    }

    /** Formats one histogram bucket. The last bucket is unbounded and has no {@code up_to_micros}. */
    private static Json json(GapCount gap) {
        long upTo = gap.upTo().map(TimeUnit.MICROSECONDS::convert).orElse(0L);
        return new Json().putUnlessEmpty("up_to_micros", upTo).put("count", gap.count());
    }
}
