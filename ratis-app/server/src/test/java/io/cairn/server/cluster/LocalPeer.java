package io.cairn.server.cluster;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.Place;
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

    private final Path data;
    private final Place place;
    private final Queue<String> stops = new ConcurrentLinkedQueue<>();
    private final Peer peer;
    private final EtcdClient client;

    private LocalPeer(String name, Path data, Place place, String founders, String... flags) throws Exception {
        this.data = data;
        this.place = place;
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--name=" + name);
        all.add("--data-dir=" + data);
        all.addAll(place.flags());
        all.add("--initial-cluster=" + founders);
        // Do not depend on the test machine's free disk space.
        all.addAll(List.of("--disk-refuse-bytes=0", "--disk-reserve-bytes=0"));
        peer = Peer.start(
                PeerConfigReader.read(all.toArray(String[]::new), Map.of(), warning -> {}),
                (what, cause) -> stops.add(what + ": " + cause));
        client = new EtcdClient(place);
    }

    /** Starts the founders n1, n2 … of a cluster and waits until they are ready. */
    static List<LocalPeer> founders(int count, Path directory, String... flags) throws Exception {
        List<Place> places = Stream.generate(Place::onLoopback).limit(count).toList();
        List<String> founders = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            founders.add("n" + i + "=" + places.get(i - 1).peerUrl());
        }
        List<LocalPeer> peers = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = "n" + i;
            peers.add(
                    new LocalPeer(name, directory.resolve(name), places.get(i - 1), String.join(",", founders), flags));
        }
        Await.until(
                "all are ready", () -> peers.stream().allMatch(p -> p.status().getReady()));
        return peers;
    }

    Path data() {
        return data;
    }

    int peerPort() {
        return place.peerPort();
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
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(place.httpUrl() + "/readyz")).build();
        return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Override
    public void close() {
        client.close();
        peer.close();
    }
}
