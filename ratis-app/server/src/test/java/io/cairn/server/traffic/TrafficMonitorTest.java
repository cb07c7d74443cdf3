package io.cairn.server.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.RequestLogRequest;
import io.cairn.api.admin.RequestLogResponse;
import io.cairn.api.admin.TopRequest;
import io.cairn.api.admin.TopRow;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.traffic.Sample.Sender;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TrafficMonitorTest {
    private static final Sender ANA = new Sender("ana", new InetSocketAddress("127.0.0.1", 7));
    private static final Sender BOB = new Sender("bob", new InetSocketAddress("127.0.0.11", 7));
    private static final TopRequest BY_PREFIX =
            TopRequest.newBuilder().setDepth(2).build();

    private final SimulatedTime time = new SimulatedTime();
    private final TrafficMonitor traffic = new TrafficMonitor(time);

    private void read(Sender sender, String key, String end) {
        RequestedKeys keys = new RequestedKeys(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end));
        traffic.add(new Sample(Sample.Kind.CALL, "Range", sender, List.of(keys), "OK", 1, 2, 3));
    }

    private Map<String, Long> top() {
        return traffic.poll(BY_PREFIX).getRowsList().stream()
                .collect(Collectors.toMap(row -> row.getName().toStringUtf8(), TopRow::getRequests));
    }

    private List<String> logged(RequestLogRequest.Builder filter) {
        traffic.poll(filter.build());
        read(ANA, "b/1", "");
        read(BOB, "a", "c");
        read(ANA, "a1", "b/");
        read(BOB, "a2", "\0");
        read(BOB, "c", "\0");
        read(BOB, "b", "");
        return traffic.poll(filter.build()).getRequestsList().stream()
                .map(request -> request.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void shouldCountByPrefixSinceTheLastPoll() {
        read(ANA, "early", "");
        assertEquals(Map.of(), top());
        List.of("/a/b/c/d", "/a/b/e", "/a/f", "a/b/c", "flat").forEach(key -> read(ANA, key, ""));
        assertEquals(Map.of("/a/b/", 2L, "/a/", 1L, "a/b/", 1L, "flat", 1L), top());
        assertEquals(Map.of(), top());
    }

    @Test
    void shouldLeaveLongPollsOutOfTheAverageLatency() {
        top();
        traffic.add(new Sample(Sample.Kind.CALL, "LogRead", ANA, List.of(), "OK", 1, 2, 0));

        assertEquals(0, traffic.poll(BY_PREFIX).getRows(0).getTimed());
    }

    @Test
    void shouldLogOnlyWhatMatches() {
        assertEquals(
                List.of("b/1", "a", "a2"),
                logged(RequestLogRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("b/"))));
        assertEquals(List.of("b/1", "a1"), logged(RequestLogRequest.newBuilder().setUser("ana")));
        assertEquals(List.of("b/1", "a1"), logged(RequestLogRequest.newBuilder().setClient("127.0.0.1")));
        assertEquals(List.of("b/1", "a1"), logged(RequestLogRequest.newBuilder().setClient("127.0.0.1:7")));
    }

    @Test
    void shouldBoundWhatItKeepsAndCountTheRest() {
        top();
        traffic.poll(RequestLogRequest.getDefaultInstance());
        String tail = "x".repeat(TrafficLimits.NAME_BYTES_MAX);
        for (int i = 0; i < TrafficLimits.ROWS_MAX + 5; i++) {
            read(ANA, i + tail, "");
        }
        read(ANA, 0 + tail, "");
        Map<String, Long> top = top();
        assertEquals(5, top.get("(others)"));
        assertEquals(2, top.get(0 + tail.substring(1)));
        RequestLogResponse log = traffic.poll(RequestLogRequest.getDefaultInstance());
        assertEquals(6, log.getDropped());
        assertEquals(TrafficLimits.NAME_BYTES_MAX, log.getRequests(0).getKey().size());
    }

    @Test
    void shouldStopRecordingWhenTheReaderIsDoneOrGone() {
        top();
        traffic.poll(BY_PREFIX.toBuilder().setLast(true).build());
        assertFalse(traffic.isRecorded());
        top();
        time.advance(TrafficLimits.ABANDONED_AFTER);
        read(ANA, "a", "");
        assertTrue(traffic.isRecorded());
        time.advance(Duration.ofNanos(1));
        read(ANA, "a", "");
        assertFalse(traffic.isRecorded());
    }

    @Test
    void shouldRejectOneReaderTooManyAndServeTheOthers() {
        for (int id = 0; id < TrafficLimits.RECORDINGS_MAX; id++) {
            traffic.poll(BY_PREFIX.toBuilder().setId(id).build());
        }
        assertThrows(
                RejectedExecutionException.class,
                () -> traffic.poll(BY_PREFIX.toBuilder().setId(-1).build()));
        read(ANA, "a", "");
        assertEquals(Map.of("a", 1L), top());
    }

    @Test
    void shouldForgetAnOldAuthorRatherThanNameAnother() {
        RevisionAuthors authors = traffic.authors();
        authors.record(ANA, put(2));
        assertEquals("ana", authors.of(2).orElseThrow().getUser());
        authors.record(BOB, put(2 + TrafficLimits.AUTHORS));
        assertEquals(Optional.empty(), authors.of(2));
        assertEquals(Optional.empty(), authors.of(0));
    }

    private static PutResponse put(long revision) {
        return PutResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .build();
    }
}
