package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberListResponse;
import io.cairn.common.concurrent.Delays;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a client's endpoints in line with the voters of its cluster. Behind a load balancer or NAT, an advertised URL may lead
 * nowhere or to a stranger, so it is used only after this cluster has responded there. Thread-safe.
 */
public final class MemberDiscovery {
    /** Shorter than the replacement of two members takes, so that an idle client always knows one that remains. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** An endpoint that fails its test is tested again after 1, 2, 4 and so on intervals, up to this many. */
    private static final int PAUSE_INTERVALS_MAX = 64;

    /** The calls that the discovery makes. Once the client is closed, {@link #members} fails with {@link IllegalStateException}. */
    interface Cluster {
        CompletableFuture<List<Member>> members();

        /** Completes with whether the client may use the endpoint, and has reached its own cluster there. */
        CompletableFuture<Boolean> isAt(Endpoint endpoint);

        void disconnect(Endpoint endpoint);
    }

    private final Endpoints endpoints;
    private final Cluster cluster;
    private final Executor afterInterval;

    /** The number of rounds in which each address has been advertised, but not in use. */
    private final Map<String, Integer> unused = new HashMap<>();

    MemberDiscovery(Endpoints endpoints, Cluster cluster, Executor afterInterval) {
        this.endpoints = endpoints;
        this.cluster = cluster;
        this.afterInterval = afterInterval;
    }

    /** Begins one interval after the client's first response, and ends when the client is closed. */
    public static void follow(Calls calls) {
        Connections connections = calls.connections();
        connections.whenPinned(() -> new MemberDiscovery(
                        connections.rotation(),
                        new Remote(calls),
                        Delays.after(INTERVAL.toMillis(), TimeUnit.MILLISECONDS))
                .schedule());
    }

    void schedule() {
        afterInterval.execute(() -> cluster.members().whenComplete((members, failure) -> {
            if (failure == null) {
                update(members);
            } else {
                endpoints.fallBack();
            }
            if (!(Calls.cause(failure) instanceof IllegalStateException)) {
                schedule();
            }
        }));
    }

    private synchronized void update(List<Member> members) {
        Set<String> advertised = addresses(members.stream().flatMap(MemberDiscovery::urls));
        endpoints.retain(advertised).forEach(cluster::disconnect);
        Set<String> known = addresses(endpoints.known().stream());
        unused.keySet().removeIf(address -> known.contains(address) || !advertised.contains(address));
        // The only member is the one that has just responded.
        members.stream()
                .filter(member -> members.size() > 1 && !member.getIsLearner())
                .filter(member -> Collections.disjoint(known, addresses(urls(member))))
                .flatMap(MemberDiscovery::urls)
                .forEach(this::testIfDue);
    }

    private void testIfDue(Endpoint endpoint) {
        int round = unused.merge(endpoint.address(), 1, Integer::sum);
        if (Integer.bitCount(round) == 1 || round % PAUSE_INTERVALS_MAX == 0) {
            cluster.isAt(endpoint).thenAccept(reached -> {
                if (reached) {
                    endpoints.add(endpoint);
                }
            });
        }
    }

    private static Set<String> addresses(Stream<Endpoint> endpoints) {
        return endpoints.map(Endpoint::address).collect(Collectors.toSet());
    }

    /** Leaves out Unix sockets, which are no endpoints. */
    private static Stream<Endpoint> urls(Member member) {
        return member.getClientURLsList().stream().flatMap(url -> {
            try {
                return Stream.of(Endpoint.parse(url));
            } catch (IllegalArgumentException _) {
                return Stream.empty();
            }
        });
    }

    private record Remote(Calls calls) implements Cluster {
        /** The list need not be linearizable, because the next round corrects a stale one. */
        @Override
        public CompletableFuture<List<Member>> members() {
            return calls.anywhere(
                            ClusterGrpc.getMemberListMethod(),
                            MemberListRequest.getDefaultInstance(),
                            Metadata::new,
                            Failover.Effect.NONE,
                            calls.requestTimeout())
                    .thenApply(MemberListResponse::getMembersList);
        }

        @Override
        public CompletableFuture<Boolean> isAt(Endpoint endpoint) {
            return calls.connections().reachesOwnCluster(endpoint);
        }

        @Override
        public void disconnect(Endpoint endpoint) {
            calls.connections().disconnect(endpoint);
        }
    }
}
