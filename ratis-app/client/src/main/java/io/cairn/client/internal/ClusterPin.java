package io.cairn.client.internal;

import io.cairn.api.channel.ClusterHeader;
import io.cairn.api.channel.Endpoint;
import io.cairn.common.Majority;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a client with the first cluster that responds. Another cluster takes its place only once it has most of the client's
 * endpoints, as after a restore at the same addresses, and the client then never returns. Thread-safe.
 */
final class ClusterPin {
    private static final CallOptions.Key<Boolean> ANY_CLUSTER = CallOptions.Key.createWithDefault("any-cluster", false);

    private final Supplier<List<Endpoint>> known;
    private final CompletableFuture<Void> pinned = new CompletableFuture<>();

    /** The cluster that was last found at each address that has rejected a call. */
    private final Map<String, String> others = new ConcurrentHashMap<>();

    private final Set<String> left = new HashSet<>();
    private volatile String id = ClusterHeader.UNKNOWN;

    ClusterPin(Supplier<List<Endpoint>> known) {
        this.known = known;
    }

    /** Returns a channel whose calls any cluster may serve, for requests about one particular peer. */
    static Channel exempt(Channel channel) {
        return ClientInterceptors.intercept(channel, new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withOption(ANY_CLUSTER, true));
            }
        });
    }

    /** Returns the value of {@link ClusterHeader#KEY}. */
    String id() {
        return id;
    }

    /** Runs the action once a cluster has named itself, which etcd and peers before 2.1 never do. */
    void whenPinned(Runnable action) {
        pinned.thenRun(action);
    }

    ClientInterceptor at(String address) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                ClientCall<Q, A> call = next.newCall(method, options);
                return options.getOption(ANY_CLUSTER) ? call : new PinnedCall<>(call, address);
            }
        };
    }

    private synchronized void introduced(String cluster) {
        if (id.equals(ClusterHeader.UNKNOWN)) {
            id = cluster;
            pinned.complete(null);
        }
    }

    private synchronized void rejected(String address, String cluster) {
        others.put(address, cluster);
        List<String> addresses =
                known.get().stream().map(Endpoint::address).distinct().toList();
        long taken = addresses.stream().map(others::get).filter(cluster::equals).count();
        if (Majority.isReached(taken, addresses.size()) && !cluster.equals(id) && !left.contains(cluster)) {
            left.add(id);
            id = cluster;
            others.clear();
        }
    }

    private final class PinnedCall<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final String address;

        PinnedCall(ClientCall<Q, A> call, String address) {
            super(call);
            this.address = address;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            headers.discardAll(ClusterHeader.KEY);
            headers.put(ClusterHeader.KEY, id);
            super.start(new Responses<>(listener, address), headers);
        }
    }

    private final class Responses<A> extends SimpleForwardingClientCallListener<A> {
        private final String address;

        Responses(ClientCall.Listener<A> listener, String address) {
            super(listener);
            this.address = address;
        }

        @Override
        public void onHeaders(Metadata headers) {
            Optional.ofNullable(headers.get(ClusterHeader.KEY)).ifPresent(ClusterPin.this::introduced);
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                others.remove(address);
            } else {
                Optional.ofNullable(trailers.get(ClusterHeader.KEY)).ifPresent(other -> rejected(address, other));
            }
            super.onClose(status, trailers);
        }
    }
}
