package io.cairn.cli.maintenance;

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
import io.cairn.client.admin.Snapshots.GapCount;
import io.cairn.client.admin.Snapshots.Snapshot;
import io.cairn.client.admin.Snapshots.SnapshotTaken;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "snapshot",
        description = "Creates and lists the snapshots of peers, and explains what their Raft logs still hold",
        subcommands = {SnapshotCommand.Create.class, SnapshotCommand.ListSnapshots.class, ExplainCommand.class})
public final class SnapshotCommand extends CommandGroup {
    @Command(name = "create", description = "Takes a snapshot on the connected peer and purges its Raft log")
    static final class Create extends ClientCommand {
        @Option(names = "--cluster", description = "snapshot every member in turn, the leader last")
        private boolean cluster;

        @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout per peer; default: 60s")
        private Duration timeout = Duration.ofSeconds(60);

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
        private final List<String> gapLines = new ArrayList<>();

        @Override
        protected int run(CairnClient client) {
            int exitCode = ExitCode.OK;
            for (Peer peer : leaderLast(client, Peers.chosen(client, cluster))) {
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
            } else if (!list.isEmpty()) {
                printColumns(table);
                if (globals().format() == Format.SIMPLE) {
                    gapLines.forEach(console()::line);
                }
            }
            return exitCode;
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
            gapLines.add(peer.label() + ": gaps between applies: " + gaps(taken.applyGaps()));
            list.add(json(peer, snapshot)
                    .put("took_micros", TimeUnit.MICROSECONDS.convert(taken.took()))
                    .put("max_apply_delay_micros", TimeUnit.MICROSECONDS.convert(taken.maxApplyDelay()))
                    .put(
                            "apply_gaps",
                            taken.applyGaps().stream()
                                    .map(SnapshotCommand::json)
                                    .toList())
                    .put("raft_log_before", ExplainCommand.json(taken.raftLogBefore()))
                    .put("raft_log_after", ExplainCommand.json(taken.raftLogAfter())));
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

    /** For example {@code 200 up to 1ms, 3 up to 2.5ms}; leaves out empty buckets. */
    private static String gaps(List<GapCount> gaps) {
        String counted = gaps.stream()
                .filter(gap -> gap.count() > 0)
                .map(gap -> gap.count()
                        + gap.upTo()
                                .map(upTo -> " up to " + GoDuration.format(upTo))
                                .orElse(" longer"))
                .collect(Collectors.joining(", "));
        return counted.isEmpty() ? "none, nothing was applied" : counted;
    }

    /** The last bucket has no {@code up_to_micros}. */
    private static Json json(GapCount gap) {
        long upTo = gap.upTo().map(TimeUnit.MICROSECONDS::convert).orElse(0L);
        return new Json().putUnlessEmpty("up_to_micros", upTo).put("count", gap.count());
    }
}
