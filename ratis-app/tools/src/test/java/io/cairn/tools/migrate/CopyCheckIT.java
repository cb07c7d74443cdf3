package io.cairn.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.testkit.Ports;
import io.cairn.tools.Retry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CopyCheckIT {
    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void shouldFindAnExtraKeyAfterAFullLastPage() throws Exception {
        try (CairnClient source = clusterWith(100);
                CairnClient target = clusterWith(101)) {
            CopyCheck check = new CopyCheck(new MigrationEndpoints(source, target, new Retry(reason -> {})));

            assertEquals(Optional.of(Bytes.utf8("k1100")), check.difference(1));
            assertEquals(Optional.of(Bytes.utf8("k1100")), check.quickDifference(1));
        }
    }

    private CairnClient clusterWith(int keys) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                .addService(new Keys(keys))
                .build()
                .start();
        servers.add(server);
        return CairnClient.connect("127.0.0.1:" + server.getPort());
    }

    /** Serves the keys k1000, k1001 and so on. */
    private static final class Keys extends KVGrpc.KVImplBase {
        private final int count;

        Keys(int count) {
            this.count = count;
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            List<ByteString> rest = IntStream.range(1000, 1000 + count)
                    .mapToObj(i -> "k" + i)
                    .filter(key -> key.compareTo(request.getKey().toStringUtf8()) >= 0)
                    .map(ByteString::copyFromUtf8)
                    .toList();
            long limit = request.getLimit();
            RangeResponse.Builder page = RangeResponse.newBuilder().setCount(rest.size());
            rest.stream().limit(limit).forEach(key -> page.addKvsBuilder().setKey(key));
            reply.onNext(page.setMore(rest.size() > limit).build());
            reply.onCompleted();
        }
    }
}
