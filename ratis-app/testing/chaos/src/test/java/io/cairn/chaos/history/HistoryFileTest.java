package io.cairn.chaos.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.HistoryEntry.Began;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Healed;
import io.cairn.chaos.history.HistoryEntry.InjectedFault;
import io.cairn.chaos.history.HistoryEntry.PeerHash;
import io.cairn.chaos.history.HistoryEntry.PeerSample;
import io.cairn.chaos.history.HistoryEntry.PeerStarted;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.HistoryEntry.WatchClosed;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.client.CairnException.Applied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[] {0, -1, 'a'}))
            .setValue(ByteString.copyFromUtf8("värde \"1\"\n"))
            .setLease(Long.MAX_VALUE)
            .build();

    private static final PutResponse DONE = PutResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setMemberId(-7).setRevision(5))
            .build();

    /** One of each kind. */
    private static final List<HistoryEntry> ENTRIES = List.of(
            new Invocation(1, 2, 3, "n1", PUT, -5, 9, new Completion.Acknowledged(DONE)),
            new Invocation(2, 2, 3, "n1", PUT, 1L << 62, Long.MAX_VALUE, new Completion.Unknown("UNAVAILABLE", "gone")),
            new Invocation(
                    3,
                    2,
                    3,
                    "n1",
                    RangeRequest.getDefaultInstance(),
                    1,
                    2,
                    new Completion.Refused("OUT_OF_RANGE", "x")),
            new WatchOpened(
                    4,
                    1,
                    0,
                    "n2",
                    WatchCreateRequest.newBuilder().setPrevKv(true).build(),
                    3),
            new WatchReceived(
                    4, WatchResponse.newBuilder().setWatchId(1).setCreated(true).build(), 4),
            new WatchClosed(4, "UNAVAILABLE: bye", true, 5),
            new PeerHash("n3", 17, -1, 4235783168L, 6),
            new PeerSample("n3", 2, 1, true, 4, 17, 40, 39, 1 << 20, 7),
            new PeerStarted("n3", 3, true, 7),
            new InjectedFault("kill", "n1", "leader", true, 8, 8),
            new Healed(List.of("n1", "n2"), 9),
            new Began(40, 10),
            new LogCall.Append(
                    "a",
                    1,
                    LogCall.Append.Way.BATCH,
                    List.of("x", "y"),
                    0,
                    new LogCall.Ending(Applied.YES, 7, ""),
                    99,
                    1,
                    2),
            new LogCall.Trim("a", 5, 0, Applied.UNKNOWN, 1, 2),
            new LogCall.Extent("a", "n1", 5, 9, 1, 2),
            new LogCall.Read(
                    "a", "n1", LogCall.Read.Reader.FINAL, 7, List.of(new LogCall.Stored(7, 99, "x")), 0, "", 1, 2),
            new Restored("backup restore b1", 3, 40, 41, 11),
            new FirstState("n1", 1_000, RangeResponse.getDefaultInstance(), 12));

    @TempDir
    Path directory;

    @Test
    void shouldReadWhatItWrote() throws IOException {
        Path file = directory.resolve("history.jsonl");
        try (HistoryWriter writer = new HistoryWriter(file)) {
            for (HistoryEntry entry : ENTRIES) {
                writer.write(entry);
            }
        }
        assertEquals(ENTRIES.size(), Files.readAllLines(file).size());
        History history = HistoryReader.read(file);
        assertEquals(ENTRIES, history.entries());
        assertEquals(ENTRIES.subList(0, 3), history.operations());
    }

    @Test
    void shouldCoverEveryKindOfEntry() {
        Set<Class<?>> tried = ENTRIES.stream().map(Object::getClass).collect(Collectors.toSet());
        assertEquals(HistoryJson.kinds(HistoryEntry.class).collect(Collectors.toSet()), tried);
    }

    @Test
    void shouldNameTheLineOfAnInvalidEntry() throws IOException {
        for (String broken : List.of(
                "{\"fact\":\"Healed\"",
                "{\"fact\":\"Healed\"}",
                "{\"fact\":\"Other\",\"at\":1}",
                "[]",
                "",
                "{\"fact\":\"WatchTold\",\"stream\":1,\"response\":{\"message\":\"None\",\"body\":{}},\"at\":1}",
                "{\"fact\":\"WatchTold\",\"stream\":1,\"response\":{\"message\":\"PutRequest\",\"body\":{}},\"at\":1}",
                "{\"fact\":\"Healed\",\"peers\":[],\"at\":\"soon\"}")) {
            Path file = directory.resolve("broken.jsonl");
            Files.writeString(file, HistoryJson.line(new Healed(List.of(), 1)) + "\n" + broken + "\n");
            IOException refused = assertThrows(IOException.class, () -> HistoryReader.read(file), broken);
            assertTrue(refused.getMessage().contains("line 2"), refused::getMessage);
        }
    }
}
