package io.cairn.system.cluster;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** A complete peer inside the test JVM, with real ports and a real directory. */
final class LocalPeer implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final List<String> flags;
    private final Path data;
    private final ServerAddress address;
    private final Queue<String> stops = new ConcurrentLinkedQueue<>();
    private final Peer peer;
    private final EtcdClient client;

    private LocalPeer(List<String> flags, Path data, ServerAddress address) throws Exception {
        this.flags = flags;
        this.data = data;
        this.address = address;
        peer = Peer.start(
                PeerConfigReader.read(flags.toArray(String[]::new), Map.of(), warning -> {}),
                (what, cause) -> stops.add(what + ": " + cause));
        client = new EtcdClient(address);
    }

    private static LocalPeer start(
            String name, Path data, ServerAddress address, String initialMembers, String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--name=" + name);
        all.add("--data-dir=" + data);
        all.addAll(address.flags());
        all.add("--initial-cluster=" + initialMembers);
        // Do not depend on the test host's free disk space.
        all.addAll(List.of("--disk-refuse-bytes=0", "--disk-reserve-bytes=0"));
        return new LocalPeer(all, data, address);
    }

    /** Starts a peer with the same flags. This one must be closed. */
    LocalPeer startAgain() throws Exception {
        return new LocalPeer(flags, data, address);
    }

    /** Starts the initial members n1, n2 … of a cluster and waits until they are ready. */
    static List<LocalPeer> initialMembers(int count, Path directory, String... flags) throws Exception {
        List<ServerAddress> addresses =
                Stream.generate(ServerAddress::onLoopback).limit(count).toList();
        List<String> initialMembers = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            initialMembers.add("n" + i + "=" + addresses.get(i - 1).peerUrl());
        }
        List<LocalPeer> peers = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = "n" + i;
            peers.add(start(
                    name, directory.resolve(name), addresses.get(i - 1), String.join(",", initialMembers), flags));
        }
        Await.until(
                "all are ready", () -> peers.stream().allMatch(p -> p.status().getReady()));
        return peers;
    }

    Path data() {
        return data;
    }

    int peerPort() {
        return address.peerPort();
    }

    EtcdClient client() {
        return client;
    }

    PeerStatusResponse status() {
        return peer.info().status();
    }

    /** The reasons the peer had to stop. */
    List<String> stops() {
        return List.copyOf(stops);
    }

    /** The HTTP status of /readyz. */
    int readyz() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address.httpUrl() + "/readyz"))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Override
    public void close() {
        client.close();
        peer.close();
    }
}
