package io.cairn.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.etcd.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberDiscoveryTest implements MemberDiscovery.Cluster {
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<String> tested = new ArrayList<>();
    private final List<String> disconnected = new ArrayList<>();
    private CompletableFuture<List<Member>> listed;
    private Endpoints endpoints;

    @Override
    public CompletableFuture<List<Member>> members() {
        return listed;
    }

    @Override
    public CompletableFuture<Boolean> isAt(Endpoint endpoint) {
        tested.add(endpoint.host());
        return CompletableFuture.completedFuture(!endpoint.host().startsWith("private"));
    }

    @Override
    public void disconnect(Endpoint endpoint) {
        disconnected.add(endpoint.host());
    }

    private void start(String... hosts) {
        endpoints = new Endpoints(
                Stream.of(hosts).map(host -> Endpoint.parse(host + ":1")).toList());
        new MemberDiscovery(endpoints, this, timers::add).schedule();
    }

    /** Runs a round in which the cluster has these members, and returns the hosts in use. */
    private String round(String... hosts) {
        return round(CompletableFuture.completedFuture(Stream.of(hosts)
                .map(host -> Member.newBuilder()
                        .addClientURLs("unix://socket")
                        .addClientURLs("http://" + host + ":1")
                        .setIsLearner(host.equals("learner"))
                        .build())
                .toList()));
    }

    private String round(CompletableFuture<List<Member>> members) {
        listed = members;
        timers.remove().run();
        return endpoints.inUse().stream().map(Endpoint::host).collect(Collectors.joining(" "));
    }

    @Test
    void shouldFollowTheVotersAndFallBackToTheGivenEndpoints() {
        start("a", "b");

        assertEquals("a b c", round("a", "b", "c", "learner"));
        assertEquals("b c d", round("b", "c", "d"));
        assertEquals("d e f", round("d", "e", "f"));
        assertEquals(List.of("a", "b", "c"), disconnected);
        assertEquals("a b d e f", round(CompletableFuture.failedFuture(new TimeoutException())));
        assertEquals("d e f", round("d", "e", "f"));
    }

    @Test
    void shouldKeepAProxyAndRarelyTestMembersThatAreOutOfReach() {
        start("proxy");

        for (int i = 0; i < 200; i++) {
            assertEquals("proxy", round("private1", "private2"));
        }
        assertEquals(9, Collections.frequency(tested, "private1"));
    }

    @Test
    void shouldEndWithTheClient() {
        start("a");
        round(CompletableFuture.failedFuture(new IllegalStateException("the client is closed")));

        assertEquals(0, timers.size());
    }
}
