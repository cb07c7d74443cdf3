package io.cairn.cli.maintenance;

import io.cairn.cli.command.PeerQueryCommand;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.RaftLogExtent;
import io.cairn.client.admin.Status.RaftLogExplanation;
import io.cairn.client.admin.Status.RaftLogPart;
import io.cairn.common.ByteSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Command;

@Command(name = "explain", description = "Explains why a peer has not purged each part of its Raft log")
final class ExplainCommand extends PeerQueryCommand<RaftLogExplanation> {
    ExplainCommand() {
        super("name", "entries", "size", "held by", "why");
    }

    @Override
    protected Function<String, CompletableFuture<RaftLogExplanation>> call(CairnClient client) {
        return client.status().async()::explainRaftLog;
    }

    @Override
    protected void add(Peer peer, RaftLogExplanation explanation, Table rows, List<Json> objects) {
        explanation.parts().forEach(part -> addRow(rows, peer, part));
        objects.add(json(peer, explanation));
    }

    private static void addRow(Table table, Peer peer, RaftLogPart part) {
        table.row(
                peer.label(),
                entries(part.extent()),
                ByteSize.format(part.extent().bytes()),
                part.heldBy(),
                part.reason());
    }

    private static Json json(Peer peer, RaftLogExplanation explanation) {
        List<Json> parts = explanation.parts().stream()
                .map(part -> json(part.extent()).put("held_by", part.heldBy()).put("why", part.reason()))
                .toList();
        return new Json()
                .put("name", peer.name())
                .put("endpoint", peer.endpoint())
                .put("max_bytes", explanation.maxBytes())
                .put("parts", parts);
    }

    /** Formats an extent, for example as {@code 12-400 (8.4 MB)}, or as {@code empty (0 B)} if it has no entries. */
    static String extent(RaftLogExtent extent) {
        String size = ByteSize.format(extent.bytes());
        return extent.lastIndex() < extent.firstIndex() ? "empty (" + size + ")" : entries(extent) + " (" + size + ")";
    }

    private static String entries(RaftLogExtent extent) {
        return extent.firstIndex() + "-" + extent.lastIndex();
    }

    static Json json(RaftLogExtent extent) {
        return new Json()
                .put("first_index", extent.firstIndex())
                .put("last_index", extent.lastIndex())
                .put("bytes", extent.bytes());
    }
}
