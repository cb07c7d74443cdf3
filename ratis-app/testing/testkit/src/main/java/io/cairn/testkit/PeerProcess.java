package io.cairn.testkit;

import com.google.protobuf.util.JsonFormat;
import io.cairn.api.admin.PeerStatusResponse;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One peer in its own process, run as an operator would but from the test class path. It can be killed, stopped, paused
 * and restarted on the same addresses. One thread controls it, and any thread may query it.
 */
public final class PeerProcess extends ChildProcess {
    /** The timeout for a status request, needed because a paused peer accepts the connection but never responds. */
    private static final int STATUS_MILLIS = 3000;

    private static final int TAIL_LINES = 60;
    private static final int SUMMARY_LINES = 3;

    /**
     * A command prefix that keeps root from bypassing file permissions. The process stays root, so the class path stays
     * readable.
     */
    private static final String WITHOUT_PRIVILEGE =
            "setpriv --inh-caps=-dac_override,-dac_read_search --bounding-set=-dac_override,-dac_read_search";

    private final Path directory;
    private volatile ServerAddress address;
    private volatile EtcdClient client;
    private List<String> flags = List.of();
    private List<String> jvm = List.of();
    private boolean unprivileged;

    /** @param directory the parent of this peer's data directory and log files */
    public PeerProcess(String name, Path directory, ServerAddress address) {
        super(name);
        this.directory = directory;
        this.address = address;
        this.client = new EtcdClient(address);
    }

    /** Returns the peer's data directory. */
    public Path data() {
        return directory.resolve(name());
    }

    public ServerAddress address() {
        return address;
    }

    public String peerUrl() {
        return address.peerUrl();
    }

    /** Allocates a new peer URL, effective from the next start. */
    public String newPeerUrl() {
        address = address.withPeerPort(Ports.free());
        return peerUrl();
    }

    /** Sets the peer's flags, effective from the next start. */
    public void flags(List<String> next) {
        flags = List.copyOf(next);
    }

    public List<String> flags() {
        return flags;
    }

    /** Sets additional JVM flags, effective from the next start. */
    public void jvm(String... next) {
        jvm = List.of(next);
    }

    /** Returns whether {@link #dropPrivilege} works on this machine. */
    public static boolean canDropPrivilege() {
        return !Shell.isRoot() || Shell.tryRun(WITHOUT_PRIVILEGE + " true").succeeded();
    }

    /** Sets whether file permissions apply to the peer even when tests run as root, from the next start. */
    public void dropPrivilege(boolean drop) {
        unprivileged = drop && Shell.isRoot();
    }

    /**
     * Starts the process and returns immediately.
     *
     * @param changed flags that add to or override the peer's flags for this start only
     */
    public void start(String... changed) {
        start(PeerJvm.archived(), changed);
    }

    /** @param archive JVM flags for the class archive */
    void start(List<String> archive, String... changed) {
        client.close();
        Directories.make(directory);
        start(new ProcessBuilder(command(archive, changed)), stderr());
        client = new EtcdClient(address);
    }

    private List<String> command(List<String> archive, String... changed) {
        List<String> command = new ArrayList<>(address.prefix());
        if (unprivileged) {
            command.addAll(List.of(WITHOUT_PRIVILEGE.split(" ")));
        }
        List<String> jvmFlags = new ArrayList<>(archive);
        jvmFlags.addAll(jvm);
        jvmFlags.add("-Dcairn.log.file=" + log());
        command.addAll(PeerJvm.command(jvmFlags, "io.cairn.server.PeerMain"));
        Map<String, String> byName = new LinkedHashMap<>();
        Stream.of(List.of("--name=" + name(), "--data-dir=" + data()), address.flags(), flags, List.of(changed))
                .flatMap(List::stream)
                .forEach(flag -> byName.put(flag.substring(0, flag.indexOf('=')), flag));
        command.addAll(byName.values());
        return command;
    }

    private Path log() {
        return directory.resolve(name() + ".log");
    }

    private Path stderr() {
        return directory.resolve(name() + ".err");
    }

    /** Returns the stdout and stderr of all runs so far. */
    public String errors() {
        return text(stderr());
    }

    /** Returns the contents of the peer's log file, from all runs so far. */
    public String logged() {
        return text(log());
    }

    private static String text(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the peer's client, which is replaced on each start. */
    public EtcdClient client() {
        return client;
    }

    /**
     * Fetches the peer's status over HTTP, which works even while the client port is closed. If the peer is
     * unreachable, fails with UNAVAILABLE like a gRPC call.
     */
    public PeerStatusResponse status() {
        PeerStatusResponse.Builder status = PeerStatusResponse.newBuilder();
        try {
            URLConnection page = url("/status").openConnection();
            page.setConnectTimeout(STATUS_MILLIS);
            page.setReadTimeout(STATUS_MILLIS);
            try (InputStream body = page.getInputStream()) {
                JsonFormat.parser().merge(new InputStreamReader(body, StandardCharsets.UTF_8), status);
            }
        } catch (IOException e) {
            throw Status.UNAVAILABLE.withCause(e).asRuntimeException();
        }
        return status.build();
    }

    /** Takes a thread dump. */
    public String threads() {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return Shell.tryRun("'" + jcmd + "' " + pid() + " Thread.print").output();
    }

    /** Waits until the peer reports that it is ready. */
    public void awaitReady() {
        Await.until(
                () -> name() + " is ready" + (alive() ? "" : "; " + describeExit()),
                Await.LONG,
                () -> status().getReady());
        client.awaitConnected();
    }

    /** Describes the exit briefly enough for a one-line failure summary when test output is truncated. */
    private String describeExit() {
        List<String> output = errors().lines().toList();
        return "it exited with code " + exitCode(Duration.ZERO) + ", printing "
                + output.subList(Math.max(0, output.size() - SUMMARY_LINES), output.size());
    }

    /** Fetches a path from the peer's HTTP port. */
    public String page(String path) {
        try (InputStream body = url(path).openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private URL url(String path) throws MalformedURLException {
        return URI.create(address.httpUrl() + path).toURL();
    }

    /** Deletes the data directory. The peer must be stopped. */
    public void wipe() {
        if (alive()) {
            throw new IllegalStateException(name() + " is running");
        }
        Directories.delete(data());
    }

    /** Returns the tail of the peer's log file, for diagnosing failures. */
    public String tail() {
        List<String> lines = logged().lines().toList();
        String log = String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        return "==== " + name() + (alive() ? " (running)" : " (ended)") + " ====\n" + log + "\n---- " + name()
                + ", standard error ----\n" + errors();
    }

    @Override
    public void close() {
        client.close();
        super.close();
    }

    /**
     * Returns the bytes that the running process has read from files and the page cache. See {@code rchar} in
     * proc_pid_io(5).
     */
    public long bytesRead() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/" + pid() + "/io")).get(0).replace("rchar: ", ""));
    }
}
