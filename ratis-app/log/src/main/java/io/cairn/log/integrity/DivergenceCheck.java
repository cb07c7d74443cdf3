package io.cairn.log.integrity;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.log.FailStop;
import io.cairn.log.Proposals;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.proto.ChecksumRequest;
import io.cairn.log.proto.ChecksumResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.proto.PeerResponse;
import io.cairn.statemachine.CheckStatus;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.command.ClusterCommand.SetAlarm;
import io.cairn.statemachine.store.RecentChecksums;
import io.cairn.statemachine.store.Store;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this peer's {@linkplain RecentChecksums running checksum} with the voters', in the background. Each peer judges
 * only itself: it stops for a repair if a majority of {@link Witnesses} agrees on another checksum, and raises the CORRUPT
 * alarm if there is a difference and no such majority. Its state is confined to the scheduler.
 */
public final class DivergenceCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    static final Duration INTERVAL = Duration.ofMillis(250);

    /** An entry is compared this many rounds after it was applied: the others have it, and a faulty state machine has shown. */
    static final int DELAY_ROUNDS = 3;

    /** Rounds without a majority before the alarm: a voter that is only slow gets three seconds to break the tie. */
    static final int DISPUTED_ROUNDS_MAX = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Store store;
    private final PeerNetwork network;
    private final Witnesses witnesses;
    private final Proposals proposals;
    private final BooleanSupplier machineIsDisputed;
    private final FailStop failStop;
    private final Scheduler scheduler;

    /** The newest entry at each of the last rounds. */
    private final Queue<Long> applied = new ArrayDeque<>();

    private long confirmedIndex;
    private int disputedRounds;

    /** While voters lag too far for a verdict: an entry that they have applied. */
    private long reachedIndex = Long.MAX_VALUE;

    /** @param machineIsDisputed true while the state machine is suspected of being non-deterministic, which no repair would fix */
    public DivergenceCheck(
            Store store,
            PeerNetwork network,
            Witnesses witnesses,
            Proposals proposals,
            BooleanSupplier machineIsDisputed,
            FailStop failStop,
            Scheduler scheduler) {
        this.store = store;
        this.network = network;
        this.witnesses = witnesses;
        this.proposals = proposals;
        this.machineIsDisputed = machineIsDisputed;
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    public void start() {
        network.service().serve(CallCase.CHECKSUM, request -> respond(request.getChecksum()));
        scheduler.every(INTERVAL, this::round);
    }

    private CompletableFuture<PeerResponse.Builder> respond(ChecksumRequest request) {
        ChecksumResponse.Builder response =
                ChecksumResponse.newBuilder().setLastIndex(store.checksums().lastIndex());
        store.checksums().after(request.getIndex()).ifPresent(response::setChecksum);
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

    /** A complete check covers the running checksum. Older entries may still differ on a peer whose store was replaced. */
    private void confirmByCompleteCheck() {
        CheckStatus checks = store.checks();
        if (checks.isComplete() && checks.index() > confirmedIndex) {
            confirmed(checks.index());
        }
    }

    /** One round. Ends as soon as a majority agrees, so that a voter that is down delays nothing. */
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
                    .setChecksum(ChecksumRequest.newBuilder().setIndex(index));
            network.calls()
                    .quickCall(voter, request, TIMEOUT)
                    .handle((response, failure) -> failure == null ? response.getChecksum() : null)
                    .thenAcceptAsync(response -> received(voter, response), scheduler);
        }

        private void received(long voter, @Nullable ChecksumResponse response) {
            pending--;
            if (response != null) {
                lastIndices.add(response.getLastIndex());
                if (response.hasChecksum()) {
                    checksums.put(voter, response.getChecksum());
                }
            }
            judge();
        }

        private void judge() {
            if (ended || machineIsDisputed.getAsBoolean()) {
                return;
            }
            HashVerdict verdict = HashVerdict.of(network.ownId(), checksums, voters);
            if (verdict instanceof HashVerdict.Confirmed) {
                ended = true;
                confirmed(index);
            } else if (verdict instanceof HashVerdict.Outvoted outvoted) {
                witnesses
                        .areMajority(outvoted.majority())
                        .thenAcceptAsync(independent -> weigh(outvoted.majority(), independent), scheduler);
            } else if (pending == 0) {
                undecided(verdict instanceof HashVerdict.Disputed);
            }
        }

        /** Voters that have yet to respond may add the witnesses that are missing. */
        private void weigh(Set<Long> majority, boolean independent) {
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
            if (differs && voters.contains(network.ownId())) {
                disputed(index);
            }
        }

        /** By as many of the others as would outvote this peer, or else by all that responded. */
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

    /** A proposal that fails is repeated by the next round. */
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

    /** While the alarm is raised, nothing is replaced: an operator decides. */
    private void outvoted(long index, Set<Long> majority) {
        confirmByCompleteCheck();
        if (isAlarmed() || index <= confirmedIndex) {
            return;
        }
        close();
        String message = "after entry " + index + ", its running checksum differs from that of a majority";
        // Stopping writes to the disk, which the scheduler must not wait for.
        DaemonThreads.start(
                "outvoted", () -> failStop.stop(message, new FailStop.OutvotedException(message, index, majority)));
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
