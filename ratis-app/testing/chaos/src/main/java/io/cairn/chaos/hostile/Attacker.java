package io.cairn.chaos.hostile;

import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.cairn.testkit.ServerAddress;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A hostile client of one peer. One thread controls it. Closing it terminates all of its calls and connections. */
public final class Attacker implements AutoCloseable {
    /**
     * Delays each repetition of a call. Without the delay, rejected calls would use up the CPU that the harness shares
     * with the peers.
     */
    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(60);

    private final PeerClient client;
    private final IdleConnections idle;
    private final Map<Status.Code, Integer> outcomes = new ConcurrentHashMap<>();
    private final List<ClientCall<?, ?>> stalled = new ArrayList<>();
    private volatile boolean closed;

    public Attacker(PeerUnderTest victim) {
        this(victim.connectAsOtherUser(), victim.address());
    }

    /** Takes ownership of the client. */
    public Attacker(PeerClient client, ServerAddress victim) {
        this.client = client;
        this.idle = new IdleConnections(victim);
    }

    /** Starts the attack, and returns once it is under way. */
    public void begin(Attack attack) {
        Await.until("the hostile client is connected", CONNECT_TIMEOUT, client::connected);
        attack.begin(this);
    }

    /** Keeps this many calls in flight, and discards their responses. */
    <Q> void repeat(int calls, MethodDescriptor<Q, ?> method, Q request) {
        for (int i = 0; i < calls && !closed; i++) {
            ClientCall<Q, ?> call = start(method, () -> AFTER_PAUSE.execute(() -> repeat(1, method, request)));
            call.request(1);
            call.sendMessage(request);
            call.halfClose();
        }
    }

    /**
     * Starts calls that send these requests and never read a response. If the list is empty, the peer keeps waiting for
     * each call's request.
     */
    <Q> void stall(int calls, MethodDescriptor<Q, ?> method, List<Q> requests) {
        for (int i = 0; i < calls; i++) {
            ClientCall<Q, ?> call = start(method, () -> {});
            stalled.add(call);
            requests.forEach(call::sendMessage);
            if (method.getType().clientSendsOneMessage() && !requests.isEmpty()) {
                call.halfClose();
            }
        }
    }

    /** Opens this many connections to each of the client port and the HTTP port. */
    void occupyPorts(int connections) {
        idle.open(connections);
    }

    private <Q> ClientCall<Q, ?> start(MethodDescriptor<Q, ?> method, Runnable ended) {
        ClientCall<Q, Boolean> call = client.channel()
                .newCall(
                        method.toBuilder(method.getRequestMarshaller(), new Discarded())
                                .build(),
                        CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcomes.merge(status.getCode(), 1, Integer::sum);
                        ended.run();
                    }
                },
                new Metadata());
        return call;
    }

    /** Returns a one-line summary of the outcomes of its calls and connections so far. */
    public String summary() {
        return "calls ended " + new TreeMap<>(outcomes) + ", " + idle.opened() + " idle connections opened";
    }

    @Override
    public void close() {
        closed = true;
        // Only cancelling the calls releases the responses that they have not read.
        stalled.forEach(call -> call.cancel("the attack is over", null));
        client.close();
        idle.close();
    }

    /** Spares the harness from parsing large responses. */
    private static final class Discarded implements MethodDescriptor.Marshaller<Boolean> {
        @Override
        public InputStream stream(Boolean response) {
            throw new UnsupportedOperationException("a client sends no responses");
        }

        @Override
        public Boolean parse(InputStream response) {
            return true;
        }
    }
}
