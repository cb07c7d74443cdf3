package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.CursorSummary;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.logs.CursorLags;
import io.cairn.server.logs.LogWire;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.batch.Entry;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.OnCorruption;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Restore;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import io.cairn.store.users.RevokePermission;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A real store, and what a leader adds to it: the time of each entry, the entries for due timers, and the expiry of leases. */
final class Peer implements AutoCloseable {
    static final long MEMBER = 0xA1;
    static final Principal APP = new Principal("app", 0);
    static final Principal ROOT = new Principal("root", 0);
    static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20);
    static final Configuration CONFIGURATION =
            new Configuration(List.of(new Configuration.Participant(MEMBER, "peer:2380", true)), List.of());
    private static final Duration PERIOD = Duration.ofMillis(500);

    static {
        // Failures are the subject of these tests, and logging them would take most of the time.
        ((Logger) LoggerFactory.getLogger("io.cairn")).setLevel(Level.OFF);
    }

    /** Sees everything that is applied. */
    interface Observer {
        /** Is called inside the entry, after its timers. */
        default void beforeCommand(Scope scope) {}

        default void afterCommand(Scope scope) {}

        default void applied(Envelope sent, Outcome outcome) {}
    }

    /** Looks at an entry from within, and changes nothing. A replay leaves it out. */
    private record Probe(Consumer<Scope> look) implements Command {
        @Override
        public void write(CommandWriter out) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Terms terms() {
            return new Terms(ClusterVersion.OLDEST, RequiredPermission.USER, 0, OnCorruption.RUNS);
        }

        @Override
        public String describe() {
            return "probe";
        }

        @Override
        public Outcome apply(Scope scope) {
            look.accept(scope);
            return new Outcome.Published(0);
        }
    }

    final SimulatedTime time;
    final Scheduler scheduler;
    final Set<Runnable> subscriptions = new LinkedHashSet<>();
    private final Path directory;
    private final StateMachine machine;
    private final Map<Long, Long> leaseDeadlines = new TreeMap<>();
    private CursorLags lags;
    Store store;
    Observer observer = new Observer() {};
    private Path location;

    /** The Raft log since the last restore. */
    private final List<CommittedEntry> entries = new ArrayList<>();

    /** Changes with each restore. */
    int history;

    long clockOffsetMillis;
    boolean isDown;
    private long batches;
    private int directories;
    private long lastLease;

    Peer(SimulatedTime time, Path directory, int clusterVersion, StateMachine machine) {
        this.time = time;
        this.scheduler = time.newScheduler();
        this.directory = directory;
        this.machine = machine;
        open(newDirectory());
        store.applyConfiguration(new EntryId(1, 1), CONFIGURATION);
        apply(new Upgrade(clusterVersion, machine == null ? null : Versions.Machine.of(machine)));
        scheduler.every(PERIOD, this::tick);
    }

    Path newDirectory() {
        return directory.resolve("d" + ++directories);
    }

    private void open(Path next) {
        try {
            location = next;
            lags = new CursorLags(new Clock() {
                @Override
                public long nanoTime() {
                    return time.nanoTime();
                }

                @Override
                public long currentTimeMillis() {
                    return clockMillis();
                }
            });
            store = Store.open(location, OPTIONS);
            store.drive(MachineDriver.of(machine));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void kill() {
        store.skipLastFlush();
        store.close();
    }

    /** Loses what the store has not flushed, and replays the Raft log. */
    void crash() {
        kill();
        open(location);
        replay();
    }

    /** Replaces the store by an empty one, which installs a snapshot of this history and replays the later entries. */
    void install(Path snapshot) {
        kill();
        open(newDirectory());
        try {
            assertTrue(store.install(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        replay();
    }

    /** The entries pass through their encoding, and are applied together. */
    private void replay() {
        store.applyConfiguration(new EntryId(1, 1), CONFIGURATION);
        List<CommittedEntry> decoded = new ArrayList<>();
        try {
            for (CommittedEntry entry : entries) {
                Batch batch = BatchCodec.decode(
                        BatchCodec.encode(entry.contents().batches().getFirst()));
                decoded.add(new CommittedEntry(
                        entry.id(), new Entry(entry.contents().timeMillis(), List.of(batch)), 0));
            }
        } catch (MalformedBatchException e) {
            throw new AssertionError(e);
        }
        store.apply(decoded, (_, _) -> {});
    }

    /** Returns the time that the next entry gets. */
    long nowMillis() {
        return Math.max(clockMillis(), store.cluster().timeMillis());
    }

    boolean hasDueTimers() {
        return store.nextDueMillis() <= nowMillis();
    }

    long clockMillis() {
        return time.currentTimeMillis() + clockOffsetMillis;
    }

    Versions versions() {
        return store.status().versions();
    }

    /** Applies a command as the administrator. */
    Outcome apply(Command command) {
        return apply(new Envelope(command, ROOT, null));
    }

    Outcome apply(Envelope sent) {
        if (sent.clusterVersion() > versions().cluster()) {
            throw ApiError.NOT_FINALIZED.exception();
        }
        EntryId id = new EntryId(1, store.lastEntry().index() + 1);
        entries.add(new CommittedEntry(
                id, new Entry(clockMillis(), List.of(new Batch(MEMBER, 1, 77, ++batches, List.of(sent)))), 0));
        List<Envelope> probed = List.of(
                new Envelope(new Probe(observer::beforeCommand), ROOT, null),
                sent,
                new Envelope(new Probe(observer::afterCommand), ROOT, null));
        BatchResult result = store.apply(id, clockMillis(), List.of(new Batch(MEMBER, 1, 77, batches, probed)))
                .getFirst();
        Outcome outcome = ((BatchResult.Executed) result).outcomes().get(1);
        observer.applied(sent, outcome);
        List.copyOf(subscriptions).forEach(Runnable::run);
        return outcome;
    }

    <T> T read(Function<View, T> query) {
        try (View view = store.view()) {
            return query.apply(view);
        }
    }

    List<CursorSummary> cursors() {
        return read(view -> LogWire.list(view, lags));
    }

    LeaseGrant newLease(long ttlSeconds) {
        return new LeaseGrant(++lastLease, ttlSeconds, true);
    }

    /** Returns false if the lease has ended. */
    boolean renew(long id) {
        leaseDeadlines.remove(id);
        return read(view -> view.lease(id)) != null;
    }

    /** A new leader starts the TTL of every lease again. */
    private void tick() {
        if (isDown) {
            leaseDeadlines.clear();
            return;
        }
        for (Lease lease : read(View::leases)) {
            long now = time.currentTimeMillis();
            if (leaseDeadlines.computeIfAbsent(lease.id(), _ -> now + 1000 * lease.ttlSeconds()) <= now) {
                apply(new LeaseRevoke(lease.id()));
            }
        }
        runTimers();
        List.copyOf(subscriptions).forEach(Runnable::run);
    }

    /** Applies entries until no timer is due. */
    void runTimers() {
        for (int ticks = 0; hasDueTimers(); ticks++) {
            Check.PROGRESS.require(ticks < 10_000, () -> "the timers never come to an end");
            apply(new Tick());
        }
    }

    /** Returns the directory of a snapshot. */
    Path backup() {
        Path files = newDirectory();
        try {
            store.updateCheckpoint(new Checkpoint(files), store.lastEntry());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    void restore(Path backup) {
        Path restored = newDirectory();
        try {
            long revision = read(View::revision);
            StoreSeeder.link(backup, restored);
            StoreSeeder.initialize(
                    restored,
                    new StoreSeeder.NewCluster(
                            List.of(new Member(MEMBER, "peer", List.of("http://peer:2380"), List.of(), false)),
                            CONFIGURATION,
                            new Restore(1, revision, revision + 1000, clockMillis()),
                            true));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        kill();
        open(restored);
        entries.clear();
        history++;
        leaseDeadlines.clear();
    }

    /** Enables authentication. The user {@link #APP} may use everything with these prefixes. */
    void secure(String... prefixes) {
        for (Principal user : List.of(ROOT, APP)) {
            apply(new AddUser(user.user(), true, PasswordHash.NONE));
            apply(new AddRole(user.user()));
            apply(new GrantRole(user.user(), user.user()));
        }
        Stream.of(prefixes).forEach(this::grant);
        grant("cairn:machine/put");
        apply(new EnableAuth(new TokenKey(Bytes.unsafeWrap(new byte[32]))));
    }

    void grant(String prefix) {
        KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
        apply(new GrantPermission(APP.user(), new Permission(Permission.Type.READWRITE, range.start(), range.end())));
    }

    void revoke(String prefix) {
        KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
        apply(new RevokePermission(APP.user(), range.start(), range.end()));
    }

    @Override
    public void close() {
        scheduler.close();
        kill();
    }
}
