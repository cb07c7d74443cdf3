package io.cairn.explorer;

import io.cairn.common.HostPort;
import io.cairn.consensus.transport.Payload;
import io.cairn.consensus.transport.PeerPort;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.consensus.transport.RpcMethod;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The network between the peers: a proxy on each peer's advertised address passes messages through {@link Links} and
 * {@link NarrowLinks}. Thread-safe.
 */
final class ProxyNetwork implements AutoCloseable {
    /**
     * The timeout for forwarding a request. It is longer than any caller waits, so that only the caller's own timeout
     * counts.
     */
    private static final Duration FORWARD_TIMEOUT = Duration.ofMinutes(3);

    /**
     * The time after which a request on a new connection across a partition fails. It is shorter than Cairn's own
     * connect timeout, just as the explorer's election timeout is shorter than the default.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);

    /**
     * The sender name for the few calls by which a peer with a new data directory finds its id. These calls are blocked
     * only if the receiver is cut off.
     */
    private static final String UNKNOWN_SENDER = "stranger";

    private final PortBlock ports;
    private final Links links;
    private final NarrowLinks narrowLinks = new NarrowLinks();
    private final ObservedRaftLog observed;
    private final Map<Long, String> names = new ConcurrentHashMap<>();
    private final Map<String, PeerPort> proxies = new ConcurrentHashMap<>();
    /** One transport per sender, so that a receiver sees the connections of a crashed peer close. */
    private final Map<String, PeerTransport> transports = new ConcurrentHashMap<>();

    ProxyNetwork(PortBlock ports, Links links, ObservedRaftLog observed) {
        this.ports = ports;
        this.links = links;
        this.observed = observed;
    }

    NarrowLinks narrowLinks() {
        return narrowLinks;
    }

    void connect(String peer, long id) throws IOException {
        names.put(id, peer);
        HostPort address = ports.advertised(peer);
        proxies.put(
                peer,
                new PeerPort(new InetSocketAddress(address.host(), address.port()), null, () -> new Inbound(peer)));
    }

    /** Makes the peer's address reject connections, like the address of a process that has exited. */
    void disconnect(String peer) {
        PeerPort proxy = proxies.remove(peer);
        if (proxy != null) {
            proxy.close();
        }
        PeerTransport transport = transports.get(peer);
        if (transport != null && !links.isCut(peer)) {
            transport.thread().execute(() -> transport.disconnect(new IOException(peer + " is down")));
        }
    }

    /**
     * One connection to a proxy. A real connection could not be opened across a partition. The proxy cannot reject the
     * connection, because it learns the sender only from a request. It therefore lets the requests on such a connection
     * time out.
     */
    private final class Inbound implements PeerPort.Responder {
        private final String to;
        private boolean established;

        Inbound(String to) {
            this.to = to;
        }

        @Override
        public CompletableFuture<byte[]> respond(RpcMethod method, byte[] request) throws IOException {
            if (method == RpcMethod.PING) {
                // A ping does not identify its sender, so its link is unknown. The response is delayed so much that
                // only the heartbeats measure the latency.
                return new CompletableFuture<byte[]>().completeOnTimeout(request, 1, TimeUnit.MINUTES);
            }
            long sender = PeerMessages.sender(method, request);
            String from = names.getOrDefault(sender, UNKNOWN_SENDER);
            established |= !links.separates(from, to);
            return established
                    ? forward(sender, from, to, method, request)
                    : new CompletableFuture<byte[]>().orTimeout(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private CompletableFuture<byte[]> forward(long sender, String from, String to, RpcMethod method, byte[] request)
            throws IOException {
        PeerTransport transport = transports.computeIfAbsent(from, name -> new PeerTransport("proxy-" + name, null));
        Function<Void, CompletableFuture<byte[]>> send = arrived -> narrowLinks
                .carry(from, to, request.length, false, transport.thread())
                .thenCompose(passed ->
                        transport.send(ports.listening(to).hostPort(), method, Payload.of(request), FORWARD_TIMEOUT));
        CompletableFuture<byte[]> response;
        if (method == RpcMethod.APPEND_ENTRIES || method == RpcMethod.HEARTBEAT) {
            // The id distinguishes a wiped peer from the earlier member with the same name.
            ObservedRaftLog.Append append = PeerMessages.append(from + "/" + Long.toHexString(sender), request);
            observed.sent(append);
            links.leads(from);
            CompletableFuture<Void> arrival = method == RpcMethod.HEARTBEAT
                    ? links.carry(from, to, transport.thread())
                    : links.carryEntries(from, to, append.entries(), transport.thread());
            response = arrival.thenCompose(send).thenApply(bytes -> observe(append, bytes));
        } else {
            response = links.carry(from, to, transport.thread()).thenCompose(send);
        }
        boolean chunk = PeerMessages.asksForChunk(method, request);
        return response.thenCompose(bytes -> narrowLinks
                .carry(to, from, bytes.length, chunk, transport.thread())
                .thenCompose(passed -> links.carry(to, from, transport.thread()))
                .thenApply(arrived -> bytes));
    }

    private byte[] observe(ObservedRaftLog.Append append, byte[] response) {
        if (PeerMessages.isAccepted(response)) {
            observed.accepted(append);
        }
        return response;
    }

    @Override
    public void close() {
        proxies.values().forEach(PeerPort::close);
        transports.values().forEach(PeerTransport::close);
    }
}
