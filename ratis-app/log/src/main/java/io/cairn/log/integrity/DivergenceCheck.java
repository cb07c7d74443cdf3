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
import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.command.ClusterCommand.SetAlarm;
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
 * only itself: it stops for a repair if a majority agrees on another checksum, and raises the CORRUPT alarm if there is a
 * difference and no majority. Its state is confined to the scheduler.
 */
public final class DivergenceCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    static final Duration INTERVAL = Duration.ofMillis(250);

    /** An entry is compared this many rounds after it was applied: the others have it, and a faulty state machine has shown. */
    static final int DELAY_ROUNDS = 3;

    /** Rounds without a majority before the alarm: a voter that is only slow gets three seconds to break the tie. */
    static final int DISPUTED_ROUNDS_MAX = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** @param alarms the alarms of this check that were active at that entry */
    private record Sample(long index, List<Alarm> alarms) {}

    private final Store store;
    private final PeerNetwork network;
    private final Proposals proposals;
    private final BooleanSupplier machineIsDisputed;
    private final FailStop failStop;
    private final Scheduler scheduler;
    private final Queue<Sample> samples = new ArrayDeque<>();

    private long confirmedIndex;
    private int disputedRounds;

    /** While voters lag too far for a verdict: an entry that they have applied. */
    private long reachedIndex = Long.MAX_VALUE;

    /** @param machineIsDisputed true while the state machine is suspected of being non-deterministic, which no repair would fix */
    public DivergenceCheck(
            Store store,
            PeerNetwork network,
            Proposals proposals,
            BooleanSupplier machineIsDisputed,
            FailStop failStop,
            Scheduler scheduler) {
        this.store = store;
        this.network = network;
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
        List<Alarm> alarms =
                store.alarms().stream().filter(DivergenceCheck::isRaisedHere).toList();
        samples.add(new Sample(store.checksums().lastIndex(), alarms));
        if (samples.size() <= DELAY_ROUNDS) {
            return;
        }
        Sample due = samples.remove();
        if (reachedIndex < due.index() && store.checksums().after(reachedIndex).isPresent()) {
            compare(new Sample(reachedIndex, List.of()));
        } else if (due.index() > confirmedIndex || !due.alarms().isEmpty()) {
            compare(due);
        }
    }

    private static boolean isRaisedHere(Alarm alarm) {
        return alarm.type() == Alarm.Type.CORRUPT && alarm.automatic() && alarm.member() != 0;
    }

    private void compare(Sample sample) {
        store.checksums().after(sample.index()).ifPresent(own -> new Comparison(sample, own).start());
    }

    /** One round. Ends as soon as a majority agrees, so that a voter that is down delays nothing. */
    private final class Comparison {
        private final Sample sample;
        private final Set<Long> voters = network.configuration().get().current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .collect(Collectors.toSet());
        private final Map<Long, Integer> checksums = new HashMap<>();
        private final List<Long> lastIndices = new ArrayList<>();
        private int pending;
        private boolean ended;

        Comparison(Sample sample, int own) {
            this.sample = sample;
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
                    .setChecksum(ChecksumRequest.newBuilder().setIndex(sample.index()));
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
                confirmed(sample);
            } else if (verdict instanceof HashVerdict.Outvoted outvoted) {
                ended = true;
                stop(sample.index(), outvoted.majority());
            } else if (pending == 0) {
                reachedIndex = reachedByMajority();
                if (verdict instanceof HashVerdict.Disputed && voters.contains(network.ownId())) {
                    disputed(sample.index());
                }
            }
        }

        /** By as many of the others as would outvote this peer, or else by all that responded. */
        private long reachedByMajority() {
            return lastIndices.stream()
                    .filter(index -> index > confirmedIndex)
                    .sorted(Collections.reverseOrder())
                    .limit(voters.size() / 2 + 1)
                    .reduce(Long.MAX_VALUE, Math::min);
        }
    }

    /** The alarms can go: whoever differs from this majority is outvoted, and stops. */
    private void confirmed(Sample sample) {
        confirmedIndex = Math.max(confirmedIndex, sample.index());
        reachedIndex = Long.MAX_VALUE;
        disputedRounds = 0;
        for (Alarm alarm : sample.alarms()) {
            if (store.alarms().contains(alarm)) {
                LOG.warn("a majority agrees on entry {}: clearing the CORRUPT alarm", sample.index());
                proposals.propose(new SetAlarm(alarm, false));
            }
        }
    }

    /** A proposal that fails is repeated by the next round. */
    private void disputed(long index) {
        if (++disputedRounds == DISPUTED_ROUNDS_MAX) {
            LOG.error(
                    "members have different data after entry {}, and no majority agrees: raising the CORRUPT alarm",
                    index);
        }
        Alarm alarm = new Alarm(network.ownId(), Alarm.Type.CORRUPT, true);
        if (disputedRounds >= DISPUTED_ROUNDS_MAX
                && store.alarms().stream().noneMatch(active -> active.is(alarm.member(), alarm.type()))) {
            proposals.propose(new SetAlarm(alarm, true));
        }
    }

    private void stop(long index, Set<Long> majority) {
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
