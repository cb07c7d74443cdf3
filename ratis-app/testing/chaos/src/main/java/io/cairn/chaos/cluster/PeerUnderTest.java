package io.cairn.chaos.cluster;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.chaos.history.HistoryEntry.PeerStarted;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.ServerAddress;
import io.cairn.testkit.Shell;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A peer that is started as an operator would start it, through {@code scripts/start-peer.sh}, which execs the JVM.
 * This class tracks the peer's processes and what happened to its files. One thread controls it, and any thread may
 * query it.
 */
public final class PeerUnderTest extends ChildProcess {
    /** The environment variable from which the script reads extra JVM flags. */
    private static final String JVM_VARIABLE = "CAIRN_JAVA_OPTS";

    /** Logged by a peer that serves its own last state because it cannot reach a majority to catch up with. */
    private static final String ALONE = "no majority is reachable; serving this peer's local state, which may be stale";

    /**
     * The size of a peer's dedicated disk. It is small enough to fill quickly, yet several times what a peer stores in
     * these runs.
     */
    private static final int DISK_MEBIBYTES = 256;

    private final int number;
    private final Path directory;
    private final ServerAddress address;
    private final @Nullable ClusterTls tls;
    private final Path home;
    private final Set<String> jvmFlags = new CopyOnWriteArraySet<>();
    private final PeerClient client;
    private final Map<String, String> environment = new ConcurrentHashMap<>();
    private final List<Start> begun = new CopyOnWriteArrayList<>();
    private volatile List<String> flags = List.of();
    private volatile @Nullable LossyDisk disk;
    private final Set<Integer> expectedExits = new HashSet<>();
    private int forgottenExits;
    private volatile int starts;
    private volatile int directories = 1;
    private boolean closed;

    /**
     * One process start.
     *
     * @param number its sequence number for this peer, from 1
     * @param at {@link System#nanoTime()} just before the start
     * @param logged the size of the log file before the start, in bytes
     */
    private record Start(int number, long at, long logged) {}

    /**
     * @param number the peer's number, starting at 1 as in its name
     * @param directory the parent of its data directory and log files
     * @param home the directory that contains the scripts directory
     * @param jvmFlags JVM flags in addition to those the script sets
     * @param tls null for plaintext
     */
    PeerUnderTest(
            int number,
            Path directory,
            ServerAddress address,
            Path home,
            List<String> jvmFlags,
            @Nullable ClusterTls tls) {
        super("n" + number);
        this.number = number;
        this.directory = directory;
        this.address = tls == null ? address : address.secured();
        this.tls = tls;
        this.home = home;
        this.jvmFlags.addAll(jvmFlags);
        this.client = connect();
    }

    /** Returns the peer's number, from 1. */
    public int number() {
        return number;
    }

    /** Returns the peer's data directory. */
    public Path data() {
        return directory.resolve(name());
    }

    /** Returns the URL at which other peers reach this peer. */
    public String peerUrl() {
        return address.peerUrl();
    }

    /** Returns the connection for the harness's queries. Workload clients have their own. */
    public PeerClient client() {
        return client;
    }

    /** Opens a new connection, which the caller must close. */
    public PeerClient connect() {
        return new PeerClient(address, tls == null ? null : tls.root());
    }

    /**
     * Like {@link #connect}, but authenticates as another user in a secure cluster. A peer that identifies clients by
     * user can then distinguish this client from all others.
     */
    public PeerClient connectAsOtherUser() {
        return new PeerClient(address, tls == null ? null : tls.otherUser());
    }

    /** Returns the peer's host and ports. */
    public ServerAddress address() {
        return address;
    }

    void flags(List<String> next) {
        flags = List.copyOf(next);
    }

    /** Sets an environment variable, effective from the next start. */
    public void environment(String variable, String value) {
        environment.put(variable, value);
    }

    /** Adds a JVM flag unless the peer has it, effective from the next start. */
    public void jvmFlag(String flag) {
        jvmFlags.add(flag);
    }

    public boolean hasJvmFlag(String flag) {
        return jvmFlags.contains(flag);
    }

    /** Gives the peer a dedicated disk, unless it has one. Call before the first start. */
    public void giveDisk() {
        if (disk == null) {
            disk = LossyDisk.on(data(), DISK_MEBIBYTES);
        }
    }

    /** Returns the peer's dedicated disk, if any. */
    public Optional<LossyDisk> disk() {
        return Optional.ofNullable(disk);
    }

    /** Starts the process and returns immediately. */
    public void start() {
        start("");
    }

    /** Starts the process with an extra JVM flag, for this start only. */
    public synchronized void start(String more) {
        if (closed) {
            throw new IllegalStateException(name() + " was closed");
        }
        List<String> command = new ArrayList<>(address.prefix());
        command.add(home.resolve("scripts/start-peer.sh").toString());
        command.addAll(List.of("--name=" + name(), "--data-dir=" + data()));
        command.addAll(address.flags());
        command.addAll(flags);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("CAIRN_"));
        builder.environment().put(JVM_VARIABLE, (String.join(" ", jvmFlags) + " " + more).strip());
        builder.environment().put("CAIRN_LOG_FILE", log().toString());
        builder.environment().putAll(environment);
        starts++;
        begun.add(new Start(starts, System.nanoTime(), log().toFile().length()));
        start(builder, directory.resolve(name() + ".err"));
        client.reconnect();
    }

    /** Returns how many times the peer has been started. */
    public int starts() {
        return starts;
    }

    /** Returns how many data directories the peer has had, including the current one. */
    public int directories() {
        return directories;
    }

    public Path log() {
        return directory.resolve(name() + ".log");
    }

    /** Sends SIGKILL to all these running peers before it waits for the first to exit. */
    public static void killAtOnce(List<PeerUnderTest> peers) {
        Shell.run("kill -KILL" + peers.stream().map(peer -> " " + peer.pid()).collect(Collectors.joining()));
        peers.forEach(PeerUnderTest::kill);
    }

    /** Returns the exit codes of this peer's finished processes, oldest first. */
    @Override
    public List<Integer> exits() {
        List<Integer> all = super.exits();
        return IntStream.range(forgottenExits, all.size())
                .filter(number -> !expectedExits.contains(number))
                .mapToObj(all::get)
                .toList();
    }

    /** Excludes the latest exit from {@link #exits} if it had this exit code. */
    public void expectExit(int code) {
        List<Integer> all = super.exits();
        if (all.get(all.size() - 1) == code) {
            expectedExits.add(all.size() - 1);
        }
    }

    /** Discards the process starts and exits recorded so far. */
    void clearProcessHistory() {
        forgottenExits = super.exits().size();
        begun.clear();
    }

    /**
     * Returns this peer's process starts, oldest first. Each notes whether the process logged that it serves without a
     * majority.
     */
    List<PeerStarted> started() {
        String logged = begun.isEmpty() ? "" : logged();
        List<PeerStarted> all = new ArrayList<>();
        long end = logged.length();
        for (int i = begun.size() - 1; i >= 0; i--) {
            Start start = begun.get(i);
            // The log file is shorter if it has been rotated since.
            long from = Math.min(start.logged(), end);
            boolean alone = logged.substring((int) from, (int) end).contains(ALONE);
            all.add(0, new PeerStarted(name(), start.number(), alone, start.at()));
            end = from;
        }
        return all;
    }

    /** Returns whether any of its processes has logged this text. */
    public boolean hasLogged(String text) {
        return logged().contains(text);
    }

    /** Returns the log file's contents, one character per byte. */
    private String logged() {
        try {
            return Files.exists(log()) ? Files.readString(log(), StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the peer's status, or empty if the peer is unreachable. */
    public Optional<PeerStatusResponse> status() {
        if (!alive() || paused()) {
            return Optional.empty();
        }
        try {
            return Optional.of(client.status());
        } catch (StatusRuntimeException unreachable) {
            client.reconnect();
            return Optional.empty();
        }
    }

    /** Returns whether the peer responds and has reached the revision. */
    public boolean hasApplied(long revision) {
        return status().filter(status -> status.getRevision() >= revision).isPresent();
    }

    public boolean ready() {
        return status().map(PeerStatusResponse::getReady).orElse(false);
    }

    /**
     * Records that the peer's files were altered. The peer may have lost state, so its data directory counts as new.
     */
    public synchronized void markDataLost() {
        directories++;
    }

    /** Deletes the data of a stopped peer. Keeps the directory itself, which may be a mount point. */
    public void wipe() {
        if (alive()) {
            throw new IllegalStateException(name() + " is running");
        }
        markDataLost();
        try (Stream<Path> files = Files.exists(data()) ? Files.walk(data()) : Stream.empty()) {
            for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                if (!file.equals(data())) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Stops the peer permanently. Not even a fault that is still in progress when the harness shuts down can restart
     * it.
     */
    @Override
    public synchronized void close() {
        closed = true;
        // A process blocked on a frozen disk cannot be killed.
        disk().ifPresent(LossyDisk::thaw);
        kill();
        client.close();
        disk().ifPresent(LossyDisk::close);
    }
}
