package io.cairn.store.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.FrozenBytes;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.OnCorruption;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.ClusterVersion;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Raft logs that any release has written must stay readable, and a command must keep its rules. */
class FrozenCommandsTest {
    /** The header of a batch with one command. */
    private static final String HEADER = "01" + "0000000000000001" + "02" + "0000000000000003" + "04" + "01";

    /** Range reads occur only in transactions. */
    private static final int RANGE = 3;

    /** The tags that version 2.0.0 reads. */
    private static final Set<Integer> RELEASED_TAGS = Set.of(
            1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 20, 21, 22, 23, 24, 25, 26, 27, 28, 30, 31, 32, 33, 34, 35, 37,
            38, 40, 41, 50, 51, 52, 53, 60, 61, 62, 63, 64, 65, 66, 67, 68, 69, 70, 71, 72, 73, 74, 75, 76, 80, 81, 82,
            83, 84, 85, 86, 87, 90, 91, 92, 93, 94, 95, 96, 97, 98, 99, 100, 101, 102, 103);

    private static final Map<RequiredPermission, String> PERMISSIONS = Map.of(
            RequiredPermission.USER,
            "AnyUser",
            RequiredPermission.ADMIN,
            "Admin",
            RequiredPermission.PEER_OR_ADMIN,
            "PeerOrAdmin");

    static List<FrozenBytes> commands() throws IOException {
        return FrozenBytes.read("frozen-commands.txt");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldReadAndWriteTheFrozenBytes(FrozenBytes frozen) throws MalformedBatchException {
        Batch batch = BatchCodec.decode(HexFormat.of().parseHex(HEADER + frozen.hex()));
        Envelope sent = batch.commands().get(0);

        assertEquals(
                frozen.lines(),
                List.of(sent.command().toString(), rules(sent), sent.command().describe()));
        assertEquals(HEADER + frozen.hex(), HexFormat.of().formatHex(BatchCodec.encode(batch)));
        assertTrue(BatchCodec.size(sent) > frozen.bytes().length);
    }

    /** The tags 11, 51 and 52 belong to the envelope, so no command may have them. */
    @Test
    void shouldFreezeEveryTag() throws IOException {
        Set<Integer> frozen = new TreeSet<>(Set.of(RANGE));
        commands().forEach(command -> frozen.add(command.bytes()[0] & 0xFF));
        assertTrue(frozen.removeAll(Set.of(11, 51, 52)));

        assertEquals(new TreeSet<>(BatchCodec.TAGS.numbers()), frozen);
    }

    /** A peer of the last release cannot read a new tag, so the command must wait for the next cluster version. */
    @ParameterizedTest
    @MethodSource("commands")
    void shouldNameANewClusterVersionForANewTag(FrozenBytes frozen) throws MalformedBatchException {
        Envelope sent = BatchCodec.decode(HexFormat.of().parseHex(HEADER + frozen.hex()))
                .commands()
                .get(0);

        assertTrue(RELEASED_TAGS.contains(frozen.bytes()[0] & 0xFF) || sent.clusterVersion() > ClusterVersion.V2_0);
    }

    private static String rules(Envelope sent) {
        Terms terms = sent.command().terms();
        boolean fenced = sent.command() instanceof Operation operation && operation.touches(range -> true);
        return "v" + sent.clusterVersion() + " "
                + PERMISSIONS.getOrDefault(
                        terms.permission(), terms.permission().getClass().getSimpleName()) + " +" + terms.growthBytes()
                + (terms.onCorruption() == OnCorruption.STOPS ? " stopped-by-corruption" : "")
                + (fenced ? " fenced" : "")
                + (terms.has(Trait.CALLS_MACHINE) ? " calls-machine" : "")
                + (terms.has(Trait.HAS_IDEMPOTENCY_KEY) ? " idempotency-key" : "")
                + (terms.has(Trait.COMMITS_CURSOR) ? " cursor-commit" : "");
    }
}
