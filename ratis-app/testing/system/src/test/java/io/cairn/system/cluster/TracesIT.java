package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.Ports;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One peer of two sends traces, and this test receives them with OTLP's own service definition. */
@Tag("slow")
class TracesIT {
    private static final String TRACE = "0123456789abcdef0123456789abcdef";
    private static final String PUT = "etcdserverpb.KV/Put";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir
    Path directory;

    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();

    @Test
    void shouldTraceTheStepsOfAPutAndLoadNoTracingClassesWhenDisabled() throws IOException {
        // The put after the kill must be sent before the leader's failure is detected.
        Cluster cluster = clusters.of(2, directory, "--election-timeout=5s");
        PeerProcess traced = cluster.peer(1);
        PeerProcess plain = cluster.peer(2);
        Path loaded = directory.resolve("classes.txt");
        plain.jvm("-Xlog:class+load:file=" + loaded);
        Server collector = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                .addService(new Collector())
                .build()
                .start();
        try {
            List<String> flags = new ArrayList<>(traced.flags());
            flags.add("--enable-distributed-tracing=true");
            flags.add("--distributed-tracing-address=127.0.0.1:" + collector.getPort());
            traced.flags(flags);
            cluster.start();
            traced.client().put("not", "sampled");
            tracedPut(plain);
            tracedPut(traced);
            awaitSpans("propose", "log", "apply", PUT);
            assertStepsOfOneCall(List.copyOf(spans));

            spans.clear();
            plain.kill();
            assertThrows(StatusRuntimeException.class, () -> tracedPut(traced));
            awaitSpans("propose", "log", PUT);
            assertEquals(
                    List.of("", "TIMED_OUT", "UNAVAILABLE"),
                    spans.stream().map(span -> span.getStatus().getMessage()).toList());
        } finally {
            collector.shutdownNow();
        }
        String classes = Files.readString(loaded);
        assertTrue(classes.contains("io.cairn.consensus.propose.InFlight"));
        assertFalse(classes.contains(" io.opentelemetry."));
    }

    private void awaitSpans(String... names) {
        Await.until(
                "the span of the call",
                () -> spans.stream().anyMatch(span -> span.getName().equals(PUT)));
        assertEquals(List.of(names), spans.stream().map(Span::getName).toList());
    }

    private static void assertStepsOfOneCall(List<Span> all) {
        Span call = all.get(3);
        assertEquals(ByteString.fromHex(TRACE), call.getTraceId());
        long time = all.get(0).getStartTimeUnixNano();
        for (Span step : all.subList(0, 3)) {
            assertEquals(call.getSpanId(), step.getParentSpanId());
            assertEquals(time, step.getStartTimeUnixNano());
            assertTrue(step.getEndTimeUnixNano() > time, step.getName());
            time = step.getEndTimeUnixNano();
        }
        assertEquals("sent to the leader", all.get(1).getEvents(0).getName());
        assertFalse(all.toString().contains("secret"));
    }

    private static void tracedPut(PeerProcess peer) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                "00-" + TRACE + "-0123456789abcdef-01");
        peer.client()
                .kv()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .put(EtcdClient.request("secret", "secret"));
    }

    private final class Collector extends TraceServiceGrpc.TraceServiceImplBase {
        @Override
        public void export(ExportTraceServiceRequest request, StreamObserver<ExportTraceServiceResponse> call) {
            request.getResourceSpansList().stream()
                    .flatMap(resource -> resource.getScopeSpansList().stream())
                    .forEach(scope -> spans.addAll(scope.getSpansList()));
            call.onNext(ExportTraceServiceResponse.getDefaultInstance());
            call.onCompleted();
        }
    }
}
