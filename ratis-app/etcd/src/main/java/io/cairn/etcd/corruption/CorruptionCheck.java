package io.cairn.etcd.corruption;

import io.cairn.api.admin.HashApplicationResponse;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.FailStop;
import io.cairn.log.Proposals;
import io.cairn.log.StartRefusedException;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.proto.HistoryHashRequest;
import io.cairn.log.proto.HistoryHashResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.command.ClusterCommand.SetAlarm;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's optional corruption checks, which compare the members' data by hash. Each reads all of it. */
public final class CorruptionCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

    /** Covers catching up. The timeout grows with this peer's own hashing time, since the others hold as much data. */
    private static final Duration BASE_TIMEOUT = Duration.ofSeconds(10);

    /** How much slower than this peer another may hash. */
    private static final int SLOWER_MAX = 3;

    private final CorruptionChecks settings;
    private final Supplier<View> views;
    private final ApplicationHashes application;
    private final PeerNetwork network;
    private final BooleanSupplier leads;
    private final Proposals proposals;
    private final FailStop failStop;
    private final ScheduledExecutorService thread = DaemonThreads.scheduler("corruption-check");

    /** Confined to {@link #thread}. */
    private long checkedCompaction;

    public CorruptionCheck(
            CorruptionChecks settings,
            Supplier<View> views,
            ApplicationHashes application,
            PeerNetwork network,
            BooleanSupplier leads,
            Proposals proposals,
            FailStop failStop) {
        this.settings = settings;
        this.views = views;
        this.application = application;
        this.network = network;
        this.leads = leads;
        this.proposals = proposals;
        this.failStop = failStop;
    }

    /**
     * Runs the initial check, if enabled, and schedules the others. Blocks; call it before the client port opens.
     *
     * @throws StartRefusedException if another member has different data and no majority confirms this peer's
     */
    public void start() throws StartRefusedException {
        if (settings.initial()) {
            HashComparison comparison = compare();
            List<Long> corrupt = comparison.corrupt();
            if (corrupt.contains(network.ownId()) || corrupt.contains(HashComparison.UNKNOWN_MEMBER)) {
                throw new StartRefusedException(
                        "the initial corruption check failed: at " + comparison.at()
                                + " another member has other data than this peer, and no majority confirms this peer's. Start the other members and run `cairn doctor` against them; if they agree, run `cairn member reset` on this peer's data directory");
            }
        }
        schedule(settings.interval(), this::check);
        schedule(settings.compactionInterval(), this::checkIfCompacted);
    }

    private void schedule(Duration interval, Runnable check) {
        if (!interval.isZero()) {
            thread.scheduleWithFixedDelay(
                    () -> runIfLeader(check), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void runIfLeader(Runnable check) {
        try {
            if (leads.getAsBoolean()) {
                check.run();
            }
        } catch (FaultException e) {
            failStop.stop("hashing the history", e);
        } catch (RuntimeException e) {
            // An exception would cancel all later checks.
            LOG.warn("the corruption check did not finish: {}", e.toString());
        }
    }

    private void checkIfCompacted() {
        long compacted;
        try (View view = views.get()) {
            compacted = view.compactedRevision();
        }
        if (compacted > checkedCompaction) {
            check();
            checkedCompaction = compacted;
        }
    }

    /** Waits for the alarms, so that a failed proposal fails the check and it is repeated. */
    private void check() {
        HashComparison comparison = compare();
        for (long member : comparison.corrupt()) {
            LOG.error(
                    "members differ at {}: raising the CORRUPT alarm for member {}",
                    comparison.at(),
                    Long.toHexString(member));
            proposals
                    .propose(new SetAlarm(new Alarm(member, Alarm.Type.CORRUPT, false), true))
                    .join();
        }
    }

    private HashComparison compare() {
        List<Participant> members = network.configuration().get().current();
        if (members.size() < 2) {
            return new HashComparison("", Map.of(), members.size());
        }
        HashComparison keys = compareKeys(members);
        if (!keys.corrupt().isEmpty()) {
            return keys;
        }
        HashApplicationResponse rest = application.collect().join();
        return new HashComparison("entry " + rest.getIndex(), rest.getHashesMap(), members.size());
    }

    private HashComparison compareKeys(List<Participant> members) {
        long began = System.nanoTime();
        HistoryHashRequest request;
        HistoryHashResponse own;
        try (View view = views.get()) {
            request = HistoryHashRequest.newBuilder()
                    .setIndex(view.position().index())
                    .setRevision(view.revision())
                    .build();
            own = HistoryHashResponse.newBuilder()
                    .setCompactedRevision(view.compactedRevision())
                    .setHash(((View.HashResult.Hash) view.hash(0)).hash())
                    .build();
        }
        Map<Long, HistoryHashResponse> hashes =
                requestHashes(members, request, BASE_TIMEOUT.plusNanos(SLOWER_MAX * (System.nanoTime() - began)));
        hashes.values().removeIf(other -> other.getCompactedRevision() != own.getCompactedRevision());
        hashes.put(network.ownId(), own);
        LOG.info("compared revision {} on {} of {} members", request.getRevision(), hashes.size(), members.size());
        return new HashComparison("revision " + request.getRevision(), hashes, members.size());
    }

    /** Leaves out members that do not respond. */
    private Map<Long, HistoryHashResponse> requestHashes(
            List<Participant> members, HistoryHashRequest request, Duration timeout) {
        Map<Long, CompletableFuture<PeerResponse>> calls = new HashMap<>();
        for (Participant member : members) {
            if (member.id() != network.ownId()) {
                PeerRequest.Builder call = PeerRequest.newBuilder().setHistoryHash(request);
                calls.put(member.id(), network.calls().call(member.id(), call, timeout));
            }
        }
        Map<Long, HistoryHashResponse> hashes = new HashMap<>();
        calls.forEach((member, call) -> {
            PeerResponse response = call.exceptionally(failure -> PeerResponse.getDefaultInstance())
                    .join();
            if (response.hasHistoryHash()) {
                hashes.put(member, response.getHistoryHash());
            }
        });
        return hashes;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
