package io.cairn.server.integrity;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.ChecksumRequest;
import io.cairn.protocol.ChecksumResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.Store;
import io.cairn.store.command.ClusterCommand.SetAlarm;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this peer's running checksum, and the results of its state machine, with those of the voters. It runs in the
 * background, and no write waits for it. Each peer judges only itself:
 *
 * <ul>
 *   <li>If the state machine's result on this peer differs, and no majority confirms it, the peer stops and names the
 *       entry.
 *   <li>Otherwise, if a majority of {@link Witnesses} agrees on another checksum, the data is damaged, and the peer
 *       stops for a repair.
 *   <li>If the checksums differ and there is no such majority, the peer raises the CORRUPT alarm.
 * </ul>
 *
 * <p>Its state is confined to the scheduler.
 */
public final class DivergenceCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    static final Duration INTERVAL = Duration.ofMillis(250);

    /** An entry is compared this many rounds after it was applied, so that the other members have applied it too. */
    static final int DELAY_ROUNDS = 3;

    /** Rounds without a majority before the alarm: a voter that is only slow gets three seconds to break the tie. */
    static final int DISPUTED_ROUNDS_MAX = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Store store;
    private final PeerNetwork network;
    private final Witnesses witnesses;
    private final Proposals proposals;
    private final ResultHashes ownResults;
    private final ResultComparison results;
    private final FailStop failStop;
    private final Scheduler scheduler;

    /** The last applied index at each of the most recent rounds. */
    private final Queue<Long> applied = new ArrayDeque<>();

    private long confirmedIndex;
    private int disputedRounds;

    /** The index of an entry that lagging voters have applied, set while they are too far behind for a verdict. */
    private long reachedIndex = Long.MAX_VALUE;

    public DivergenceCheck(
            Store store,
            PeerNetwork network,
            Witnesses witnesses,
            Proposals proposals,
            ResultHashes ownResults,
            FailStop failStop,
            Scheduler scheduler) {
        this.store = store;
        this.network = network;
        this.witnesses = witnesses;
        this.proposals = proposals;
        this.ownResults = ownResults;
        this.results = new ResultComparison(ownResults, network.ownId());
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    public void start() {
        network.service().serve(CallCase.CHECKSUM, request -> respond(request.getChecksum()));
        scheduler.every(INTERVAL, this::round);
    }

    private CompletableFuture<PeerResponse.Builder> respond(ChecksumRequest request) {
        // Read the checksum first: the results of an entry are complete only once the store has written it.
        OptionalInt checksum = store.checksums().after(request.getIndex());
        long last = store.checksums().lastIndex();
        long through = checksum.isPresent() ? request.getIndex() : Math.min(request.getIndex(), last);
        ChecksumResponse.Builder response = ChecksumResponse.newBuilder()
                .setLastIndex(last)
                .putAllResults(ownResults.hashes(request.getResultsAfter(), through));
        checksum.ifPresent(response::setChecksum);
        return CompletableFuture.completedFuture(PeerResponse.newBuilder().setChecksum(response));
    }

    private void round() {
        confirmByCompleteCheck();
        applied.add(store.checksums().lastIndex());
        if (applied.size() <= DELAY_ROUNDS) {
            return;
        }
        long due = applied.remove();
        long index = reachedIndex < due && store.checksums().after(reachedIndex).isPresent() ? reachedIndex : due;
        if (index > confirmedIndex) {
            store.checksums().after(index).ifPresent(own -> new Comparison(index, own).start());
        }
    }

    /**
     * Treats a complete full check as a confirmation, since it covers the running checksum. The checksums of older
     * entries may still differ on a peer whose store was replaced.
     */
    private void confirmByCompleteCheck() {
        CheckStatus checks = store.checks();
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
        private final Map<Long, Map<Long, Integer>> theirResults = new HashMap<>();
        private final List<Long> lastIndices = new ArrayList<>();
        private int pending;
        private boolean ended;

        Comparison(long index, int own) {
            this.index = index;
            checksums.put(network.ownId(), own);
        }

        void start() {
            for (long voter : voters) {
                if (voter != network.ownId()) {
                    pending++;
                    ask(voter);
                }
            }
            judge();
        }

        private void ask(long voter) {
            PeerRequest.Builder request = PeerRequest.newBuilder()
                    .setChecksum(ChecksumRequest.newBuilder().setIndex(index).setResultsAfter(results.comparedIndex()));
            network.calls()
                    .quickCall(voter, request, TIMEOUT)
                    .handle((response, failure) -> failure == null ? response.getChecksum() : null)
                    .thenAcceptAsync(response -> received(voter, response), scheduler);
        }

        private void received(long voter, @Nullable ChecksumResponse response) {
            pending--;
            if (response != null) {
                lastIndices.add(response.getLastIndex());
                theirResults.put(voter, response.getResultsMap());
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
            results.compare(index, theirResults, voters);
            if (results.isDisputed()) {
                disputedResult();
                return;
            }
            HashVerdict verdict = HashVerdict.of(network.ownId(), checksums, voters);
            if (verdict instanceof HashVerdict.Confirmed) {
                ended = true;
                results.agreed(index);
                confirmed(index);
            } else if (verdict instanceof HashVerdict.Outvoted outvoted) {
                witnesses
                        .areMajority(outvoted.majority())
                        .thenAcceptAsync(independent -> weigh(outvoted.majority(), independent), scheduler);
            } else if (pending == 0) {
                undecided(verdict instanceof HashVerdict.Disputed);
            }
        }

        private void disputedResult() {
            if (pending == 0) {
                ended = true;
                reachedIndex = reachedByMajority();
                results.endRound(voters).ifPresent(DivergenceCheck.this::notDeterministic);
            }
        }

        /**
         * Acts on a majority that disagrees with this peer. If its voters are not independent, waits for the remaining
         * voters, which may supply the missing witnesses.
         */
        private void weigh(Set<Long> majority, boolean independent) {
            if (results.isDisputed()) {
                return;
            }
            if (!ended && independent) {
                ended = true;
                outvoted(index, majority);
            } else if (!ended && pending == 0 && majority.equals(agreeing())) {
                undecided(true);
            }
        }

        private Set<Long> agreeing() {
            return HashVerdict.of(network.ownId(), checksums, voters) instanceof HashVerdict.Outvoted outvoted
                    ? outvoted.majority()
                    : Set.of();
        }

        private void undecided(boolean differs) {
            ended = true;
            reachedIndex = reachedByMajority();
            if (checksums.keySet().containsAll(voters)) {
                results.agreed(index);
            }
            if (differs && voters.contains(network.ownId())) {
                disputed(index);
            }
        }

        /**
         * The highest unconfirmed index applied by enough other voters to outvote this peer or, if there are too few,
         * by all that responded with such an index.
         */
        private long reachedByMajority() {
            return lastIndices.stream()
                    .filter(last -> last > confirmedIndex)
                    .sorted(Collections.reverseOrder())
                    .limit(voters.size() / 2 + 1)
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
        disputedRounds = isAlarmed() || index <= confirmedIndex ? 0 : disputedRounds + 1;
        if (disputedRounds >= DISPUTED_ROUNDS_MAX) {
            LOG.error(
                    "members have different data after entry {}, and no independent majority agrees: raising the CORRUPT alarm",
                    index);
            proposals.propose(new SetAlarm(CheckStatus.DISPUTE, true));
        }
    }

    private boolean isAlarmed() {
        return store.alarms().contains(CheckStatus.DISPUTE);
    }

    /**
     * Stops this peer for a repair, except while the CORRUPT alarm is raised: then an operator decides what to replace.
     */
    private void outvoted(long index, Set<Long> majority) {
        confirmByCompleteCheck();
        if (isAlarmed() || index <= confirmedIndex) {
            return;
        }
        String message = "after entry " + index + ", its running checksum differs from that of a majority";
        stop(message, new FailStop.OutvotedException(message, index, majority));
    }

    private void notDeterministic(String message) {
        stop(message, new FailStop.DivergedException(message));
    }

    private void stop(String message, Exception cause) {
        close();
        // Stopping writes to the disk, which the scheduler must not wait for.
        DaemonThreads.start("diverged", () -> failStop.stop(message, cause));
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
