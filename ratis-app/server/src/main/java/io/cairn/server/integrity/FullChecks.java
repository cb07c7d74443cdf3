package io.cairn.server.integrity;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Replica;
import io.cairn.consensus.Requester;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.BeginCheck;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.model.CheckStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins checks when they are due, and stops this peer for a repair if a check finds that its data is corrupt or has
 * diverged from the majority. Thread-safe.
 */
public final class FullChecks implements CheckControl, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FullChecks.class);

    /**
     * The polling interval, which is also how long a peer that has diverged may keep serving. A poll reads only memory
     * unless there is something to do.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /**
     * How long startup waits for the initial check. Checking a large store takes longer than a process supervisor waits
     * for startup, so the check then continues while the peer serves.
     */
    private static final Duration INITIAL_WAIT = Duration.ofSeconds(30);

    private final ReplicatedStore replicated;
    private final Replica replica;
    private final IndependentMajority independentMajority;
    private final CorruptionChecks settings;
    private final FailStop failStop;
    private final UnrepairedCorruption corruption;
    private final CheckWorker worker;
    private final CheckStatusReport statusReport;
    private final Scheduler scheduler;

    /** Decides when the next check is due. Accessed only on the {@link #scheduler}. */
    private final CheckSchedule schedule;

    /** The index of the last check whose verdict on this peer has been handled without stopping the peer. */
    private final AppliedIndex judged = new AppliedIndex();

    /** Creates the checks. Call this constructor before the Raft node starts. */
    public FullChecks(
            ReplicatedStore replicated,
            IndependentMajority independentMajority,
            CorruptionChecks settings,
            FailStop failStop) {
        this.independentMajority = independentMajority;
        this.replicated = replicated;
        this.replica = replicated.consensus().replica();
        this.scheduler = replicated.consensus().backgroundScheduler("check");
        this.settings = settings;
        this.failStop = failStop;
        this.corruption = new UnrepairedCorruption(
                () -> replicated.network().configuration().get().memberIds().size() == 1, failStop);
        this.worker = new CheckWorker(replicated, corruption, Clock.SYSTEM);
        this.statusReport = new CheckStatusReport(
                replicated.store()::view, replicated.network(), independentMajority, worker::progress, Clock.SYSTEM);
        this.schedule = new CheckSchedule(settings, Clock.SYSTEM);
        replicated.consensus().register(worker);
    }

    /** Starts polling. Call this method once the peer has joined its cluster. */
    public void start() {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    /**
     * Runs the initial check, if it is enabled and there is a majority. Blocks; call it before the client port opens.
     */
    public void checkInitially() throws InterruptedException {
        if (!settings.initial()) {
            return;
        }
        try {
            begin(Requester.CLUSTER).thenCompose(judged::reach).get(INITIAL_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            LOG.warn("skipping the initial corruption check: {}", e.getMessage());
        } catch (TimeoutException e) {
            LOG.info("the initial corruption check has no result yet; serving clients meanwhile");
        }
    }

    private void poll() {
        worker.dropIfReported();
        CheckVerdicts verdicts;
        long compacted;
        try (View view = replicated.store().view()) {
            verdicts = CheckVerdicts.of(view);
            compacted = view.compactedRevision();
        }
        try {
            if (verdicts.status().index() > judged.get() && worker.isReportCurrent(verdicts.status())) {
                judge(verdicts);
            }
            if (replica.raft().leadsReady() && verdicts.status().continues()) {
                begin(Requester.CLUSTER).join();
            } else if (replica.raft().leadsReady() && isDue(verdicts, compacted) && hasEnded(verdicts)) {
                begin(Requester.CLUSTER).join();
                schedule.begun(compacted);
            }
            confirmCopy(verdicts);
        } catch (IOException e) {
            LOG.warn("cannot record that a check has confirmed this peer's data: {}", e.toString());
        } catch (CompletionException e) {
            LOG.debug("a proposal failed; the next poll repeats it", e);
        }
    }

    private boolean isDue(CheckVerdicts verdicts, long compacted) {
        return schedule.isDue(verdicts.status(), compacted, replica.timeMillis(), replica.hearsAllMembers());
    }

    /**
     * Returns whether the check has ended. Returns false if its status has changed since the verdicts were computed, so
     * that the next poll evaluates the new status.
     */
    private boolean hasEnded(CheckVerdicts verdicts) {
        return statusReport.describe().join().getEnded()
                && replicated.store().status().checks().equals(verdicts.status());
    }

    /**
     * Acts on the check's verdict on this peer. While the CORRUPT alarm of a dispute is raised, no store is replaced:
     * an operator decides.
     */
    private void judge(CheckVerdicts verdicts) {
        long index = verdicts.status().index();
        HashVerdict verdict = verdicts.verdict(replica.memberId());
        if (verdict instanceof HashVerdict.Unknown) {
            return;
        }
        if (verdict instanceof HashVerdict.Confirmed || verdicts.disputed() || isCausedByMachine(index)) {
            judged.publish(index);
        } else if (verdict instanceof HashVerdict.Diverged divergence
                && independentMajority.areMajority(divergence.majority()).join()) {
            String message = "after entry " + index + ", the hash of all its data differs from that of a majority";
            failStop.stop(message, new FailStop.DivergedFromMajorityException(message, index, divergence.majority()));
            scheduler.close();
        } else if (hasEnded(verdicts)) {
            dispute(verdicts);
            judged.publish(index);
        }
    }

    /**
     * Handles a difference without an independent majority. The alarm stops all writes, so only voters raise it, and a
     * learner only logs the problem.
     */
    private void dispute(CheckVerdicts verdicts) {
        String problem = "members have different data after entry "
                + verdicts.status().index() + ", and no independent majority agrees";
        if (verdicts.configuration().hasVoter(replica.memberId())) {
            LOG.error("{}: raising the CORRUPT alarm", problem);
            replicated
                    .propose(new SetAlarm(CheckStatus.DISPUTE, true), Requester.CLUSTER)
                    .join();
        } else {
            LOG.error("{}; see `cairn check`", problem);
        }
    }

    /**
     * Returns whether the state machine caused the difference. {@link DivergenceCheck} handles such a difference by
     * suspending only the state machine, instead of stopping all writes.
     */
    private boolean isCausedByMachine(long index) {
        Store store = replicated.store();
        return store.status().versions().machine() != null
                && (new MachineChecksums(store, replicated.network())
                                .differAfter(index)
                                .join()
                        || store.status().machine().explainsDifferenceAfter(index));
    }

    /**
     * Records that a check has confirmed the snapshot that this peer copied, or begins a check for that purpose. A peer
     * that copied a snapshot does not count as an independent replica until a check has compared it with all other
     * members.
     */
    private void confirmCopy(CheckVerdicts verdicts) throws IOException {
        CopySources copySources = independentMajority.copySources();
        CheckStatus status = verdicts.status();
        // The check may have been completed before this peer had its present store, or before it was a member.
        if (status.isComplete()
                && worker.isReportCurrent(status)
                && Set.copyOf(status.hashes().values()).size() == 1) {
            copySources.confirmed(status.firstIndex());
        }
        if (schedule.isDueForCopy(status, copySources.copiedIndex()) && hasEnded(verdicts)) {
            begin(Requester.CLUSTER).join();
            schedule.begunForCopy();
        }
    }

    @Override
    public CompletableFuture<Long> begin(Requester requester) {
        return replicated
                .propose(new BeginCheck(), requester)
                .thenApply(outcome -> replicated.store().status().checks().index());
    }

    @Override
    public CompletableFuture<DescribeCheckResponse> describe() {
        return statusReport.describe();
    }

    @Override
    public Duration interval() {
        return settings.interval();
    }

    @Override
    public String corruption() {
        return corruption.description();
    }

    /**
     * Handles a fault that occurred while serving a request. Stops the peer, unless it is the only member and the fault
     * is a corrupt block.
     */
    public void requestFailed(Throwable fault) {
        corruption.readFailed("serving a request", fault);
    }

    @Override
    public void close() {
        CloseStack.inOrder(worker, scheduler);
    }
}
