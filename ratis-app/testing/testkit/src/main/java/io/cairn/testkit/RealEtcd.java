package io.cairn.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A real single-member etcd on loopback, with its own data directory. */
public final class RealEtcd implements AutoCloseable {
    /**
     * The system property that names the directory of etcd and etcdctl. Tests that need them are skipped without it.
     */
    public static final String BIN = "cairn.etcd.bin";

    /**
     * The system property that names the directory of the older etcd releases from scripts/dev/install/older-etcd.sh. Only
     * the long tier sets it.
     */
    private static final String OLDER = "cairn.etcd.older";

    private static final int TAIL_CHARS = 6000;

    private final ServerAddress address = ServerAddress.onLoopback();
    private final Path output;
    private final ChildProcess process = new ChildProcess("etcd");

    /** Starts the etcd from {@link #BIN} and waits until it is healthy. */
    public RealEtcd(Path directory, String... flags) {
        this(binary("etcd"), directory, flags);
    }

    /** Starts one of the {@link #releases}. */
    public RealEtcd(Path program, Path directory, String... flags) {
        output = directory.resolve("etcd.log");
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--name=n1",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + address.clientUrl(),
                "--advertise-client-urls=" + address.clientUrl(),
                "--listen-peer-urls=" + address.peerUrl(),
                "--initial-advertise-peer-urls=" + address.peerUrl(),
                "--initial-cluster=n1=" + address.peerUrl(),
                "--log-level=warn"));
        command.addAll(List.of(flags));
        process.start(new ProcessBuilder(command), output);
        HttpClient client = HttpClient.newHttpClient();
        try {
            Await.until(() -> "etcd is healthy; its output:\n" + tail(), Await.LONG, () -> isHealthy(client));
        } catch (RuntimeException | AssertionError e) {
            process.close();
            throw e;
        }
    }

    /** Returns the path of an executable in {@link #BIN}. */
    public static Path binary(String name) {
        return Path.of(System.getProperty(BIN), name);
    }

    /** Returns the etcd of {@link #BIN}, and in the long tier each older release that Cairn imports from. */
    public static List<Path> releases() {
        String older = System.getProperty(OLDER, "");
        Stream<String> versions = older.isEmpty() ? Stream.empty() : Stream.of("3.4", "3.5", "3.6");
        return Stream.concat(versions.map(version -> Path.of(older, version, "etcd")), Stream.of(binary("etcd")))
                .toList();
    }

    private boolean isHealthy(HttpClient client) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address.clientUrl() + "/health"))
                .build();
        try {
            return client.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException starting) {
            return false;
        }
    }

    public ServerAddress address() {
        return address;
    }

    /** Returns whether the process still runs. */
    public boolean alive() {
        return process.alive();
    }

    /** Returns the tail of etcd's output, for diagnosing failures. */
    public String tail() {
        try {
            String all = Files.readString(output);
            return all.substring(Math.max(0, all.length() - TAIL_CHARS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops etcd cleanly, whereas {@link #close} kills it. */
    public void stop() {
        process.terminate();
        process.exitCode(Await.LONG);
    }

    @Override
    public void close() {
        process.close();
    }
}
