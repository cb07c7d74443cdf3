package io.cairn.server.integrity;

import io.cairn.common.Majority;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.ChecksumRequest;
import io.cairn.protocol.ChecksumResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.machine.Suspend;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this peer's running checksum, and the results of its state machine, with those of the voters. It runs in the
 * background, and no write waits for it. Each peer acts only on its own state:
 *
 * <ul>
 *   <li>If a result of the state machine differs, the peer reports it and continues.
 *   <li>If an {@link IndependentMajority} agrees on another checksum, the peer stops for a repair.
 *   <li>If the checksums differ and there is no such majority, the peer raises the CORRUPT alarm.
 *   <li>If the state machine caused the difference, the peer suspends the state machine instead of raising the alarm.
 *       It also suspends the state machine instead of stopping for such a difference, unless it would repair its store
 *       and restart automatically.
 * </ul>
 *
 * <p>Its state is confined to the scheduler.
 */
public final class DivergenceCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    static final Duration INTERVAL = Duration.ofMillis(250);

    /**
     * The number of comparison rounds between applying an entry and comparing its checksum. The delay gives the other
     * members time to apply the entry too.
     */
    static final int DELAY_ROUNDS = 3;

    /**
     * The number of rounds without a majority before the alarm is raised. This gives a slow voter three seconds to
     * break the tie.
     */
    static final int DISPUTED_ROUNDS_MAX = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Store store;
    private final PeerNetwork network;
    private final IndependentMajority independentMajority;
    private final Proposals proposals;
    private final ResultHashes results;
    private final MachineChecksums machineChecksums;
    private final BooleanSupplier mayRepair;
    private final FailStop failStop;
    private final Scheduler scheduler;

    /** The last applied index at each of the most recent rounds. */
    private final Queue<Long> applied = new ArrayDeque<>();

    private long confirmedIndex;
    private int disputedRounds;

    /**
     * The index to compare instead of the usual one while too few voters have applied the usual one. It is an older
     * index, which the lagging voters have already applied. {@link Long#MAX_VALUE} if there is none.
     */
    private long reachedIndex = Long.MAX_VALUE;

    /**
     * Creates the check.
     *
     * @param mayRepair whether this peer would repair its store and restart automatically if it stopped now
     */
    public DivergenceCheck(
            Store store,
            PeerNetwork network,
            IndependentMajority independentMajority,
            Proposals proposals,
            ResultHashes results,
            BooleanSupplier mayRepair,
            FailStop failStop,
            Scheduler scheduler) {
        this.store = store;
        this.network = network;
        this.independentMajority = independentMajority;
        this.proposals = proposals;
        this.results = results;
        this.machineChecksums = new MachineChecksums(store, network);
        this.mayRepair = mayRepair;
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    public void start() {
        network.service().serve(CallCase.CHECKSUM, request -> respond(request.getSender(), request.getChecksum()));
        scheduler.every(INTERVAL, this::round);
    }

    private CompletableFuture<PeerResponse.Builder> respond(long sender, ChecksumRequest request) {
        compareResults(sender, request.getResultsMap());
        // Read the checksum first: the results of an entry are complete only once the store has written it.
        OptionalInt checksum = store.checksums().after(request.getIndex());
        long last = store.checksums().lastIndex();
        long through = checksum.isPresent() ? request.getIndex() : Math.min(request.getIndex(), last);
        ChecksumResponse.Builder response = ChecksumResponse.newBuilder()
                .setLastIndex(last)
                .putAllResults(results.hashes(request.getResultsAfter(), through));
        OptionalInt machine = store.machineChecksums().after(request.getIndex());
        if (checksum.isPresent() && machine.isPresent()) {
            response.setChecksum(checksum.getAsInt()).setMachineChecksum(machine.getAsInt());
        }
        return CompletableFuture.completedFuture(PeerResponse.newBuilder().setChecksum(response));
    }

    /** Logs a warning if another member's state machine results differ from this peer's. Thread-safe. */
    private void compareResults(long member, Map<Long, Long> theirs) {
        results.compare(theirs, store.status().machine().lastChangeIndex())
                .ifPresent(found -> LOG.warn(
                        "the state machine is not deterministic: member {} had a different result for {}",
                        Long.toHexString(member),
                        found));
    }

    private void round() {
        confirmByCompleteCheck();
        applied.add(store.checksums().lastIndex());
        if (applied.size() <= DELAY_ROUNDS) {
            return;
        }
        long due = applied.remove();
        long index = reachedIndex < due && store.checksums().after(reachedIndex).isPresent() ? reachedIndex : due;
        if (store.status().machine().explainsDifferenceAfter(index)) {
            confirmed(index);
        } else if (index > confirmedIndex) {
            store.checksums().after(index).ifPresent(own -> new Comparison(index, own).start());
        }
    }

    /**
     * Treats a complete full check as a confirmation, since it covers the running checksum. The checksums of older
     * entries may still differ on a peer whose store was replaced.
     */
    private void confirmByCompleteCheck() {
        CheckStatus checks = store.status().checks();
        if (checks.isComplete() && checks.index() > confirmedIndex) {
            confirmed(checks.index());
        }
    }

    /** One round of comparison. Ends as soon as a majority agrees, so that a voter that is down delays nothing. */
    private final class Comparison {
        private final long index;
        private final Set<Long> voters = network.configuration().get().current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .collect(Collectors.toSet());
        private final Map<Long, Integer> checksums = new HashMap<>();

        private final List<Long> lastIndices = new ArrayList<>();
        private int pending;
        private boolean ended;
        private boolean causedByMachine;

        Comparison(long index, int own) {
            this.index = index;
            checksums.put(network.ownId(), own);
        }

        void start() {
            for (long voter : voters) {
                if (voter != network.ownId()) {
                    pending++;
                    query(voter);
                }
            }
            judge();
        }

        private void query(long voter) {
            PeerRequest.Builder request = PeerRequest.newBuilder()
                    .setChecksum(ChecksumRequest.newBuilder()
                            .setIndex(index)
                            .setResultsAfter(confirmedIndex)
                            .putAllResults(results.hashes(confirmedIndex, index)));
            network.calls()
                    .quickCall(voter, request, TIMEOUT)
                    .handle((response, failure) -> failure == null ? response.getChecksum() : null)
                    .thenAcceptAsync(response -> received(voter, response), scheduler);
        }

        private void received(long voter, @Nullable ChecksumResponse response) {
            pending--;
            if (response != null) {
                lastIndices.add(response.getLastIndex());
                causedByMachine |= machineChecksums.differ(index, response);
                compareResults(voter, response.getResultsMap());
                if (response.hasChecksum()) {
                    checksums.put(voter, response.getChecksum());
                }
            }
            judge();
        }

        private void judge() {
            if (ended) {
                return;
            }

            HashVerdict verdict = HashVerdict.of(network.ownId(), checksums, voters);
            if (verdict instanceof HashVerdict.Confirmed) {
                ended = true;
                confirmed(index);
            } else if (verdict instanceof HashVerdict.Diverged divergence) {
                independentMajority
                        .areMajority(divergence.majority())
                        .thenAcceptAsync(
                                independent -> handleOpposingMajority(divergence.majority(), independent), scheduler);
            } else if (pending == 0) {
                undecided(verdict instanceof HashVerdict.Disputed);
            }
        }

        /**
         * Acts on a majority that disagrees with this peer. If its voters are not independent, waits for the remaining
         * voters, which may supply the missing independent checksums.
         */
        private void handleOpposingMajority(Set<Long> majority, boolean independent) {
            if (!ended && independent) {
                ended = true;
                if (causedByMachine && !mayRepair.getAsBoolean()) {
                    suspend(index);
                } else {
                    stopForRepair(index, majority);
                }
            } else if (!ended && pending == 0 && majority.equals(agreeing())) {
                undecided(true);
            }
        }

        private Set<Long> agreeing() {
            return HashVerdict.of(network.ownId(), checksums, voters) instanceof HashVerdict.Diverged divergence
                    ? divergence.majority()
                    : Set.of();
        }

        private void undecided(boolean differs) {
            ended = true;
            reachedIndex = reachedByMajority();
            if (!differs || !voters.contains(network.ownId())) {
                return;
            }
            if (!causedByMachine) {
                disputed(index);
            } else if (checksums.keySet().containsAll(voters) || ++disputedRounds >= DISPUTED_ROUNDS_MAX) {
                suspend(index);
            }
        }

        /**
         * Returns the highest unconfirmed index that enough other voters have applied to form a majority. If too few
         * voters have responded with an unconfirmed index, returns the highest index that all of those voters have
         * applied. For example, if two other voters are needed, and the responses show the unconfirmed indexes 90, 80
         * and 70, the result is 80.
         */
        private long reachedByMajority() {
            return lastIndices.stream()
                    .filter(last -> last > confirmedIndex)
                    .sorted(Collections.reverseOrder())
                    .limit(Majority.of(voters.size()))
                    .reduce(Long.MAX_VALUE, Math::min);
        }
    }

    private void confirmed(long index) {
        confirmedIndex = Math.max(confirmedIndex, index);
        reachedIndex = Long.MAX_VALUE;
        disputedRounds = 0;
    }

    /**
     * Counts a disputed round, and raises the CORRUPT alarm after too many. The next round repeats a failed proposal.
     */
    private void disputed(long index) {
        confirmByCompleteCheck();
        disputedRounds = isAlarmed() || isSettled(index) ? 0 : disputedRounds + 1;
        if (disputedRounds >= DISPUTED_ROUNDS_MAX) {
            LOG.error(
                    "members have different data after entry {}, and no independent majority agrees: raising the"
                            + " CORRUPT alarm",
                    index);
            proposals.propose(new SetAlarm(CheckStatus.DISPUTE, true));
        }
    }

    /** Returns whether something has happened during the comparison that makes its result obsolete. */
    private boolean isSettled(long index) {
        return index <= confirmedIndex || store.status().machine().explainsDifferenceAfter(index);
    }

    /** Proposes to suspend the state machine. If the proposal fails, the next round repeats it. */
    private void suspend(long index) {
        if (isSettled(index)) {
            return;
        }
        String where = results.differenceAfter(store.status().machine().lastChangeIndex())
                .map(found -> "at " + found)
                .orElse("by Raft log entry " + index);
        String reason = "it is not deterministic, and made the members' data differ " + where;
        LOG.error("suspending the state machine: {}", reason);
        try (View view = store.view()) {
            proposals.propose(new Suspend(index, reason, view.machine().writeSet()), Requester.CLUSTER);
        }
    }

    private boolean isAlarmed() {
        return store.status().alarms().contains(CheckStatus.DISPUTE);
    }

    /**
     * Stops this peer for a repair, because it has diverged from the majority. While the CORRUPT alarm is raised, the
     * peer keeps running, and an operator decides which stores to replace.
     */
    private void stopForRepair(long index, Set<Long> majority) {
        confirmByCompleteCheck();
        if (isAlarmed() || isSettled(index)) {
            return;
        }
        String message = "after entry " + index + ", its running checksum differs from that of a majority";
        stop(message, new FailStop.DivergedFromMajorityException(message, index, majority));
    }

    private void stop(String message, Exception cause) {
        close();
        // Stop the peer on another thread, because the scheduler must not wait for the disk writes that this involves.
        DaemonThreads.start("diverged", () -> failStop.stop(message, cause));
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
