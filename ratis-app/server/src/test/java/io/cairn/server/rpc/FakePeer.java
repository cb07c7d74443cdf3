package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.common.Bytes;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.admin.AdminMessages;
import io.cairn.server.etcd.lease.LeaseTimes;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.integrity.CheckControl;
import io.cairn.server.space.Defragmentation;
import io.cairn.server.space.PhysicalCompaction;
import io.cairn.server.space.StoreSize;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.store.View;
import io.cairn.store.cluster.BeginCheck;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.HashResult;
import io.cairn.store.keys.HistoryCursor;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.RevisionTimes;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.ClockStall;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.KeyChange;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PageRequest;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Restore;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.StatePart;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.row.RowTable;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.AuthView;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A peer that returns scripted responses and records its requests. */
public final class FakePeer
        implements PeerInfo,
                Proposals,
                Reads,
                LeaseTimes,
                SnapshotControl,
                CheckControl,
                PhysicalCompaction,
                StoreSize,
                MemberControl,
                LeaderTransfer,
                Defragmentation,
                BackupSource {
    public static final long MEMBER = 0x8000000000000001L;
    public static final long CLUSTER = 0xcafe000000000002L;
    public static final long TERM = 7;
    public static final long REVISION = 42;

    public volatile boolean diskStalled;
    public static final int STATE_HASH = -77;

    public final Queue<Command> proposed = new ConcurrentLinkedQueue<>();
    public final Map<Command, Requester> requesters = Collections.synchronizedMap(new IdentityHashMap<>());
    public final Queue<Object> read = new ConcurrentLinkedQueue<>();
    public final Map<String, Integer> barriers = new ConcurrentHashMap<>();
    public final AtomicInteger openViews = new AtomicInteger();
    /** Supplies views; by default, fake ones backed by {@link #onRead}. */
    public volatile Supplier<View> views = this::fakeView;

    /** The token key if authentication is enabled; it is disabled by default. */
    public volatile Supplier<@Nullable TokenKey> tokenKey = () -> null;

    public volatile Function<Envelope, CompletableFuture<Outcome>> onPropose = command -> new CompletableFuture<>();
    public volatile Function<Object, Object> onRead = what -> new Outcome.Range(REVISION, List.of(), false, 0);
    public volatile List<MemberProgress> standings = List.of();
    public volatile CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);
    public volatile CompletableFuture<Void> deleted = CompletableFuture.completedFuture(null);
    public volatile CompletableFuture<SnapshotResult> created = new CompletableFuture<>();
    public volatile List<Member> members = List.of();
    public final Queue<Long> transferred = new ConcurrentLinkedQueue<>();
    public volatile LeaderTransfer.Result transfer = LeaderTransfer.Result.DONE;
    public volatile CompletableFuture<Void> defragmented = CompletableFuture.completedFuture(null);
    public volatile CompletableFuture<Backup> backup = new CompletableFuture<>();
    public volatile CompletableFuture<PinnedFiles> retained = new CompletableFuture<>();
    public volatile List<Alarm> alarms = List.of();
    public volatile BackupStatus backups = BackupStatus.NONE;
    public volatile CheckStatus checks = CheckStatus.NONE;
    public final Queue<MemberChange> planned = new ConcurrentLinkedQueue<>();
    public final Queue<MemberChange> changes = new ConcurrentLinkedQueue<>();
    public volatile @Nullable RuntimeException changeFails = null;
    public volatile List<Lease> leases = List.of();
    public volatile List<Bytes> leaseKeys = List.of();
    public volatile LongFunction<CompletableFuture<Long>> onRenew = id -> CompletableFuture.completedFuture(0L);
    public volatile CompletableFuture<OptionalLong> left = CompletableFuture.completedFuture(OptionalLong.empty());
    public volatile long leader = MEMBER;
    public volatile Role role = Role.LEADER;
    public volatile String notReady = "";
    public volatile UnavailableException.@Nullable Reason localFails = null;

    public void respondWith(Outcome outcome) {
        onPropose = command -> CompletableFuture.completedFuture(outcome);
    }

    public void failWith(RuntimeException error) {
        onPropose = command -> CompletableFuture.failedFuture(error);
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        Command command = sent.command();
        requesters.put(command, requester);
        proposed.add(command);
        return onPropose.apply(sent);
    }

    @Override
    public CompletableFuture<View> linearizable() {
        CompletableFuture<Void> before = barrier;
        barriers.merge("linearizable", 1, Integer::sum);
        return before.thenApply(done -> view());
    }

    @Override
    public CompletableFuture<View> fresh(Duration atMost) {
        barriers.merge("fresh " + atMost.toMillis(), 1, Integer::sum);
        return barrier.thenApply(done -> view());
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        return tokenKey.get();
    }

    @Override
    public View local() {
        barriers.merge("local", 1, Integer::sum);
        UnavailableException.Reason reason = localFails;
        if (reason != null) {
            throw new UnavailableException(reason);
        }
        return view();
    }

    public View view() {
        return views.get();
    }

    /** Builds the cluster state from the members and versions of the current view. */
    public ClusterState cluster() {
        try (View view = view()) {
            ClusterMetadata none = ClusterMetadata.NONE;
            ClusterMetadata members = new ClusterMetadata(
                    new Configuration(
                            view.members().stream()
                                    .map(member -> new Configuration.Participant(member.id(), "", member.voter()))
                                    .toList(),
                            List.of()),
                    view.members(),
                    List.of(),
                    List.of(),
                    none.backups(),
                    none.checks(),
                    none.spareTable());
            return StoreMetadata.EMPTY.with(members, DedupTable.NONE).with(view.versions());
        }
    }

    /** Waits until every view is closed: a client may get its response slightly earlier. */
    public void assertNoViewLeft() {
        Await.passes(() -> assertEquals(0, openViews.get(), "views left open"));
    }

    private View fakeView() {
        openViews.incrementAndGet();
        return new FakeView();
    }

    @Override
    public CompletableFuture<ClusterState> change(MemberChange change) {
        changes.add(change);
        RuntimeException failure = changeFails;
        return failure == null ? CompletableFuture.completedFuture(cluster()) : CompletableFuture.failedFuture(failure);
    }

    @Override
    public CompletableFuture<Plan> plan(MemberChange change) {
        planned.add(change);
        MemberChangeException refusal = changeFails instanceof MemberChangeException known ? known : null;
        return CompletableFuture.completedFuture(new Plan(List.of("a step"), List.of(new Quorum(3, 2)), refusal));
    }

    @Override
    public List<MemberProgress> progress() {
        return standings;
    }

    @Override
    public long minTtlSeconds() {
        return 2;
    }

    @Override
    public CompletableFuture<Long> renew(long id, ClientId client) {
        return onRenew.apply(id);
    }

    @Override
    public CompletableFuture<OptionalLong> secondsLeft(long id, ClientId client) {
        return left;
    }

    @Override
    public CompletableFuture<Void> done(long revision, Requester requester) {
        return deleted;
    }

    @Override
    public long bytes() {
        return 4096;
    }

    @Override
    public long bytesOnDisk() {
        return bytes();
    }

    @Override
    public long bytesInUse() {
        return 1024;
    }

    @Override
    public CompletableFuture<LeaderTransfer.Result> transfer(long member) {
        transferred.add(member);
        return CompletableFuture.completedFuture(transfer);
    }

    @Override
    public CompletableFuture<Void> defragment() {
        return defragmented;
    }

    @Override
    public CompletableFuture<Backup> open() {
        return backup;
    }

    @Override
    public void replace(Snapshot snapshot, CorruptSnapshotException found) {}

    @Override
    public CompletableFuture<PinnedFiles> pinFiles() {
        return retained;
    }

    @Override
    public long memberId() {
        return MEMBER;
    }

    @Override
    public long clusterId() {
        return CLUSTER;
    }

    @Override
    public long term() {
        return TERM;
    }

    @Override
    public long leaderId() {
        return leader;
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public boolean isReadReplica() {
        return role == Role.LISTENER;
    }

    @Override
    public boolean ignoresClockJump() {
        return false;
    }

    @Override
    public void confirmClockJump() {}

    @Override
    public boolean isDiskStalled() {
        return diskStalled;
    }

    @Override
    public PeerStatusResponse status() {
        return PeerStatusResponse.newBuilder()
                .setName("n1")
                .setId(MEMBER)
                .setClusterId(CLUSTER)
                .setRole(role)
                .setLeaderId(leader)
                .setTerm(TERM)
                .setIndex(101)
                .setCommit(100)
                .setApplied(99)
                .setLag(1)
                .setSnapshotIndex(80)
                .setSnapshotAgeMs(1500)
                .setRaftLogStartIndex(81)
                .setRaftLogBytes(1000)
                .setRaftLogMaxBytes(2000)
                .setToleratedFailures(1)
                .setReady(notReady.isEmpty())
                .setReason(notReady)
                .setDisk(AdminMessages.disk(new DiskSpace(5000, 9000, 32, DiskSpace.Level.LOW)))
                .addTransfers(AdminMessages.transfer(new TransferStatus(true, 2, "n2", 80, 370, 1000, 100, 70)))
                .build();
    }

    @Override
    public CompletableFuture<SnapshotResult> create() {
        return created;
    }

    @Override
    public CompletableFuture<SnapshotResult> truncate(LongFunction<Optional<String>> needed) {
        return created;
    }

    @Override
    public CompletableFuture<List<SnapshotMetadata>> retireAllButNewest() {
        return CompletableFuture.completedFuture(list());
    }

    @Override
    public void retainForArchive(long schedule, long index) {}

    @Override
    public CompletableFuture<SnapshotMetadata> createWithoutPurge() {
        return created.thenApply(SnapshotResult::snapshot);
    }

    @Override
    public List<String> verify(LongConsumer throttle) {
        return List.of();
    }

    @Override
    public CompletableFuture<Long> begin(Requester requester) {
        return propose(new BeginCheck(), requester).thenApply(outcome -> checks.index());
    }

    @Override
    public CompletableFuture<DescribeCheckResponse> describe() {
        return CompletableFuture.completedFuture(DescribeCheckResponse.getDefaultInstance());
    }

    @Override
    public Duration interval() {
        return Duration.ofDays(1);
    }

    @Override
    public String corruption() {
        return "";
    }

    @Override
    public List<SnapshotMetadata> list() {
        return List.of(new SnapshotMetadata(new EntryId(3, 80), 40, 512, 1_700_000_000_000L));
    }

    @Override
    public List<SegmentStatus> explainRaftLog() {
        return List.of(new SegmentStatus(new RaftLogExtent(81, 101, 1000), "open", "being written"));
    }

    private final class FakeView implements View {
        @Override
        public boolean roleExists(String role) {
            return false;
        }

        @Override
        public Tenant tenant(Principal principal) {
            if (denial(principal, RequiredPermission.ADMIN) == null) {
                return Tenant.ADMIN;
            }
            return principal != null && denial(principal, RequiredPermission.USER) == null
                    ? Tenant.user(principal.user())
                    : Tenant.ANONYMOUS;
        }

        @Override
        public boolean countAhead() {
            return false;
        }

        @Override
        public UserDataUsage usage() {
            return new UserDataUsage(2, 30, 400, 5, 6, 700);
        }

        @Override
        public UserDataExport exportUserData() {
            throw new UnsupportedOperationException();
        }

        @Override
        public RevisionTimes times() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<ClockStall> clockStalls() {
            return List.of();
        }

        @Override
        public LogView logs() {
            return new LogView(() -> new RowTable() {
                @Override
                public byte[] row(Bytes key) {
                    return null;
                }

                @Override
                public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {}
            });
        }

        @Override
        public Keys machineKeys() {
            throw new UnsupportedOperationException();
        }

        @Override
        public MachineRows machine() {
            throw new UnsupportedOperationException();
        }

        @Override
        public MachineState machineState() {
            return MachineState.NONE;
        }

        @Override
        public Versions versions() {
            return Versions.INITIAL;
        }

        private final AtomicInteger closed = new AtomicInteger();

        @Override
        public long revision() {
            return REVISION;
        }

        @Override
        public long compactedRevision() {
            return -1;
        }

        @Override
        public EntryId lastEntry() {
            return new EntryId(TERM, 99);
        }

        @Override
        public Outcome range(Range range) {
            read.add(range);
            return (Outcome) onRead.apply(range);
        }

        @Override
        public Outcome page(PageRequest page) {
            read.add(page);
            return (Outcome) onRead.apply(page);
        }

        @Override
        public Outcome scan(Range range, Consumer<KeyValue> candidates, Runnable examined) {
            Outcome outcome = range(range);
            if (outcome instanceof Outcome.Range found) {
                found.kvs().forEach(candidates);
            }
            return outcome;
        }

        @Override
        public void events(long revision, Consumer<Event> visitor) {}

        @Override
        public Outcome branch(Txn txn, Runnable examined) {
            read.add(txn);
            return (Outcome) onRead.apply(txn);
        }

        @Override
        public Outcome.@Nullable Reason denial(@Nullable Principal who, RequiredPermission right) {
            return null;
        }

        @Override
        public long leasesOf(String user) {
            return 0;
        }

        @Override
        public Object usersAndRoles() {
            return FakePeer.this;
        }

        @Override
        public HashResult hash(long revision) {
            read.add(revision);
            return (HashResult) onRead.apply(revision);
        }

        @Override
        public HistoryCursor history() {
            throw new UnsupportedOperationException("no test reads it");
        }

        @Override
        public AuthView auth() {
            return (AuthView) onRead.apply("auth");
        }

        @Override
        public Events events(long from, long to, Events.Limits limits) {
            return new Events.Page(List.of(), Math.max(from, Math.min(to, REVISION) + 1));
        }

        @Override
        public @Nullable KeyValue previous(Event event) {
            return null;
        }

        @Override
        public List<KeyChange> changes(Bytes key, long revision, int limit) {
            return List.of();
        }

        @Override
        public Configuration configuration() {
            return Configuration.EMPTY;
        }

        @Override
        public StatePart hashPart(Bytes from, long bytesMax, LongConsumer throttle) {
            return new StatePart(STATE_HASH, from, Bytes.EMPTY, 0);
        }

        @Override
        public List<Member> members() {
            return members;
        }

        @Override
        public List<Invitation> invitations() {
            return List.of();
        }

        @Override
        public SpareTable spareTable() {
            return SpareTable.NONE;
        }

        @Override
        public List<Alarm> alarms() {
            return alarms;
        }

        @Override
        public List<Restore> lineage() {
            return List.of();
        }

        @Override
        public int checksum() {
            return 0;
        }

        @Override
        public long timeMillis() {
            return 0;
        }

        @Override
        public CheckStatus checks() {
            return checks;
        }

        @Override
        public List<BackupStatus> backups() {
            return List.of(backups);
        }

        @Override
        public @Nullable Lease lease(long id) {
            return leases.stream().filter(l -> l.id() == id).findFirst().orElse(null);
        }

        @Override
        public void leaseKeys(long id, Consumer<Bytes> visitor) {
            leaseKeys.forEach(visitor);
        }

        @Override
        public void leases(Consumer<Lease> visitor) {
            leases.forEach(visitor);
        }

        @Override
        public void close() {
            if (closed.incrementAndGet() != 1) {
                throw new IllegalStateException("a view was closed twice");
            }
            openViews.decrementAndGet();
        }
    }

    @Override
    public Bytes sharedSecret() {
        return Bytes.utf8("shared by the running members");
    }
}
