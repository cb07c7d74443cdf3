package io.cairn.tools.restore;

import io.cairn.common.Bytes;
import io.cairn.store.SpaceUsage;
import io.cairn.store.View;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Versions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a snapshot, a backup or a data directory contains.
 *
 * @param name the path or URL of the files
 * @param bytes their size on disk
 * @param index the last Raft log entry that they include
 * @param clusterId 0 for a snapshot file
 * @param code the most recently activated first
 * @param space the kinds of data that take any space, the largest first
 */
public record StoreReport(
        String name,
        OfflineStore.Kind kind,
        long bytes,
        long index,
        long term,
        Instant time,
        long revision,
        long clusterId,
        int clusterVersion,
        List<Member> members,
        List<Code> code,
        List<Space> space) {
    /** A member of the cluster. */
    public record Member(long id, String name, List<String> peerUrls, boolean isVoter) {}

    /**
     * @param checksum empty for an embedded state machine
     * @param index the entry that last activated stored code
     */
    public record Code(String name, int version, String checksum, long index, boolean isActive) {}

    /**
     * @param kind a {@link SpaceUsage.Kind} in lower case
     * @param items 0 if they are not counted
     * @param prefixes the largest first
     */
    public record Space(String kind, long items, long bytes, List<Prefix> prefixes) {}

    /** The names of one kind that have a prefix. */
    public record Prefix(Bytes prefix, long items, long bytes) {}

    static StoreReport of(OfflineStore.Origin origin, long bytes, View view, SpaceUsage usage) {
        return new StoreReport(
                origin.name(),
                origin.kind(),
                bytes,
                view.lastEntry().index(),
                view.lastEntry().term(),
                Instant.ofEpochMilli(view.timeMillis()),
                view.revision(),
                origin.clusterId(),
                view.versions().cluster(),
                view.members().stream()
                        .map(member -> new Member(member.id(), member.name(), member.peerUrls(), member.voter()))
                        .toList(),
                code(view),
                usage.kinds().stream()
                        .map(kind -> space(usage, kind.getKey(), kind.getValue()))
                        .toList());
    }

    private static List<Code> code(View view) {
        Versions.Machine machine = view.versions().machine();
        MachineState state = view.machineState();
        Stream<Code> embedded = machine != null && state.source() == MachineState.Source.PEERS
                ? Stream.of(new Code(machine.name(), machine.version(), "", 0, true))
                : Stream.empty();
        Stream<Code> stored = state.kept().stream()
                .map(kept -> new Code(
                        kept.code().name(),
                        kept.code().version(),
                        kept.code().checksum(),
                        kept.index(),
                        kept.code().equals(state.active())));
        return Stream.concat(embedded, stored).toList();
    }

    private static Space space(SpaceUsage usage, SpaceUsage.Kind kind, SpaceUsage.Amount total) {
        return new Space(
                kind.name().toLowerCase(Locale.ROOT),
                total.items(),
                total.bytes(),
                usage.prefixes(kind).stream()
                        .map(prefix -> new Prefix(
                                prefix.getKey(),
                                prefix.getValue().items(),
                                prefix.getValue().bytes()))
                        .toList());
    }
}
