package io.cairn.explorer;

import io.cairn.consensus.Replica;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.explorer.ExploredPeer.DiskState;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Executes the steps of a scenario. Any step is allowed at any time. A step that would exceed the faults that Raft
 * tolerates throws {@link Refused}. The cluster must make progress whenever a majority is live, and only then. Use only
 * on the scenario's thread.
 */
final class Interpreter {
    /** The number of writes in a {@code write} step. Other steps add only a few entries to the Raft log. */
    private static final int WRITES = 60;

    /**
     * The number of commands in a {@code write-slowly} step. A leader estimates that replaying them takes longer than
     * two snapshot installs.
     */
    private static final int SLOW_WRITES = 180;

    /**
     * The length of a {@code wait} step. During the step, the peers need not elect a leader, but they must not elect
     * two.
     */
    private static final Duration WAIT = Duration.ofSeconds(3);

    private final ExploredCluster cluster;
    private final Observations observations;
    private final ClientRequests clients;
    private final PeerMonitor monitor;
    private final MemberSteps members;
    private final FaultSteps faults;
    private final AvailabilityCheck progress;
    private int steps;

    Interpreter(ExploredCluster cluster, Observations observations) {
        this.cluster = cluster;
        this.observations = observations;
        clients = new ClientRequests(observations);
        monitor = new PeerMonitor(cluster, clients, observations);
        members = new MemberSteps(cluster, monitor, observations);
        faults = new FaultSteps(cluster, monitor, clients, observations);
        progress = new AvailabilityCheck(cluster, monitor, clients, observations);
    }

    void begin(int voters) throws IOException {
        cluster.bootstrap(voters);
        monitor.await(
                "the cluster is bootstrapped", () -> cluster.peers().stream().allMatch(members::hasJoined));
        monitor.await(
                "the state machine is active",
                () -> cluster.peers().stream()
                        .allMatch(peer ->
                                peer.replicated().store().status().machine().active() != null));
        cluster.peers().forEach(peer -> peer.diskState(DiskState.INTACT));
    }

    /**
     * Runs a step concurrently with a write, which goes to a different peer each time. After the step, a live majority
     * must commit. During a lasting fault, the {@link AvailabilityCheck} also runs after a step that was rejected,
     * because a change that got no response may still have begun.
     */
    void run(Step step) throws IOException {
        List<ExploredPeer> running = cluster.running();
        if (!running.isEmpty()) {
            write(running.get(steps++ % running.size()));
        }
        BooleanSupplier promised = promise(step);
        try {
            perform(step);
        } catch (Refused refused) {
            // Otherwise, the interruption that was planned for this change would withhold the entries of a later
            // leader.
            cluster.links().cancelInterruption();
            checkProgress(promised);
            throw refused;
        }
        checkProgress(promised);
        commit();
    }

    /**
     * Returns whether the cluster must stay available after the step. A change of voters that begins with a healthy
     * majority must leave a healthy majority. The requirement is lifted if another peer is partitioned during the step,
     * because Cairn could not foresee that. {@code Links} injects such partitions for planned interruptions and splits.
     */
    private BooleanSupplier promise(Step step) {
        boolean made = step.verb().changesVoters() && cluster.hasLiveMajority();
        Set<String> cutBefore = cluster.links().cutPeers();
        return () -> made && cutBefore.containsAll(cluster.links().cutPeers());
    }

    private void checkProgress(BooleanSupplier promised) throws IOException {
        monitor.inspect();
        if (cluster.hasLastingFault()) {
            progress.run(promised);
        }
    }

    private void perform(Step step) throws IOException {
        Links links = cluster.links();
        switch (step.verb()) {
            case STOP -> up(step).stop();
            case CRASH -> up(step).crash();
            case CRASH_LEADER -> leader().crash();
            case START -> start(peer(step, 0));
            case SERVE -> serve(up(step));
            case WIPE -> wipe(peer(step, 0));
            case DAMAGE -> corruptTables(up(step));
            case SAVE_DISK -> saveDisk(up(step));
            case OLD_DISK -> rollBack(peer(step, 0));
            case CUT -> links.cut(peer(step, 0).name());
            case ISOLATE -> isolate(up(step));
            case DELAY -> links.delay(peer(step, 0).name());
            case HEAL -> links.heal(peer(step, 0).name(), false);
            case HEAL_LATE -> links.heal(peer(step, 0).name(), true);
            case HUNG_DISK,
                    SLOW_DISK,
                    FULL_DISK,
                    STUCK_APPLY,
                    CORRUPT_SEGMENTS,
                    THIN_LINK,
                    SMALL_FRAMES,
                    ENDLESS_TRANSFER -> faults.begin(GrayFailure.of(step.verb()).orElseThrow(), up(step));
            case RECOVER -> peer(step, 0).injected().end();
            case TEAR -> faults.tear(cluster.leader().orElse(up(step)), List.of(up(step)));
            case TEAR_ALL ->
                faults.tear(
                        leader(),
                        cluster.peers().stream().filter(cluster::isPresent).toList());
            case LEAD -> lead(up(step));
            case ELECT -> lead(successor());
            case WRITE -> IntStream.range(0, WRITES).forEach(i -> commit());
            case WRITE_SLOWLY -> IntStream.range(0, SLOW_WRITES).forEach(i -> commitSlowly());
            case SNAPSHOT -> cluster.peers().stream().filter(cluster::isHealthy).forEach(this::snapshot);
            case CHANGE_CODE -> changeCode();
            case ADD -> members.add(step.peers().get(0), false);
            case ADD_LEARNER -> members.add(step.peers().get(0), true);
            case PROMOTE -> members.promote(peer(step, 0));
            case REMOVE -> members.remove(peer(step, 0));
            case REPLACE -> members.replace(peer(step, 0), peer(step, 1));
            case TAKE_OVER -> members.takeOver(peer(step, 0), peer(step, 1));
            case INTERRUPT_JOINT -> links.interrupt(true, up(step).name());
            case INTERRUPT_FINAL -> links.interrupt(false, up(step).name());
            case SPLIT_WHEN_ELECTED ->
                links.splitWhenElected(up(step).name(), peer(step, 1).name());
            case WAIT -> monitor.waitFor(WAIT);
            case SETTLE -> settle();
        }
    }

    private ExploredPeer peer(Step step, int position) {
        return cluster.peer(step.peers().get(position)).orElseThrow(() -> new Refused("it was never added"));
    }

    private ExploredPeer up(Step step) {
        ExploredPeer peer = peer(step, 0);
        Refused.unless(peer.isUp(), "it is down");
        return peer;
    }

    private CompletableFuture<?> write(ExploredPeer peer) {
        return clients.write(peer.name(), peer.replicated());
    }

    /** Waits until a write commits. Returns false if no majority is live. */
    private boolean commit() {
        return monitor.awaitSuccess(
                "a live majority elects a leader and commits",
                () -> cluster.leader().map(this::write));
    }

    private void commitSlowly() {
        monitor.awaitSuccess(
                "a live majority commits a slow command",
                () -> cluster.leader()
                        .map(leader -> clients.submit(leader.name(), leader.replicated(), BuildMachine.SLOW)));
    }

    private ExploredPeer leader() {
        monitor.await(
                "a live majority elects a leader", () -> cluster.leader().isPresent() || !cluster.hasLiveMajority());
        Refused.unless(cluster.hasLiveMajority(), "no majority");
        return cluster.leader().orElseGet(this::leader);
    }

    private ExploredPeer successor() {
        ExploredPeer leader = leader();
        return cluster.peers().stream()
                .filter(peer -> peer != leader && cluster.isHealthy(peer) && isVoter(peer) && !cluster.isLeaving(peer))
                .findFirst()
                .orElseThrow(() -> new Refused("no other voter"));
    }

    private boolean isVoter(ExploredPeer peer) {
        return cluster.member(peer).filter(Participant::voter).isPresent();
    }

    private void lead(ExploredPeer peer) {
        if (peer.fault().isPresent()) {
            offerLeadership(peer);
            return;
        }
        BooleanSupplier mayLead =
                () -> cluster.isPresent(peer) && cluster.hasLiveMajority() && !cluster.isRemoved(peer);
        monitor.await(peer.name() + " catches up", () -> !mayLead.getAsBoolean() || hasCaughtUp(peer));
        Refused.unless(mayLead.getAsBoolean(), "absent, removed or no majority");
        Refused.unless(isVoter(peer), "no voter");
        AtomicReference<CompletableFuture<?>> transfer = new AtomicReference<>(CompletableFuture.completedFuture(null));
        monitor.await(peer.name() + " takes over as the leader", () -> {
            Optional<ExploredPeer> other = cluster.leader().filter(leader -> leader != peer);
            if (other.isPresent() && Objects.requireNonNull(transfer.get()).isDone()) {
                transfer.set(other.get().consensus().leadership().transfer(peer.id()));
            }
            return !mayLead.getAsBoolean() || cluster.leader().equals(Optional.of(peer));
        });
    }

    /**
     * Requests a leadership transfer to an unhealthy peer. Cairn may reject or revert the transfer, as long as it
     * continues to serve requests.
     */
    private void offerLeadership(ExploredPeer peer) {
        CompletableFuture<?> transfer = leader().consensus().leadership().transfer(peer.id());
        monitor.await("the transfer is answered", transfer::isDone);
        Refused.unless(ClientRequests.succeeded(transfer), "it is unhealthy");
    }

    /**
     * Returns whether the peer has caught up. A peer with a new data directory becomes a voter only after it serves,
     * and after its old id has left.
     */
    private boolean hasCaughtUp(ExploredPeer peer) {
        return members.hasJoined(peer)
                && (peer.diskState() == DiskState.INTACT || peer.diskState() == DiskState.CORRUPT);
    }

    private void start(ExploredPeer peer) throws IOException {
        Refused.unless(!peer.isUp(), "it is up");
        if (peer.diskState() == DiskState.EMPTY) {
            Refused.unless(!cluster.isLeaving(peer), "it has no data, and may be no member");
            Refused.unless(cluster.hasLiveMajority(), "it has no data, and no majority to join");
        }
        cluster.start(peer);
    }

    private void serve(ExploredPeer peer) {
        Refused.unless(peer.diskState() == DiskState.INTACT, "it has to catch up first");
        // A peer that reaches a majority waits to catch up, which it may never do if that majority includes an
        // unhealthy peer.
        BooleanSupplier mustServe = () -> peer.isUp() && (cluster.hasLiveMajority() || !cluster.hasLastingFault());
        monitor.await(peer.name() + " serves", () -> peer.serves() || !mustServe.getAsBoolean());
        monitor.checkState(peer);
    }

    /**
     * Crashes a peer that is about to lose its disk. Raft tolerates that loss only if a majority without the peer has
     * every entry that the peer acknowledged.
     */
    private void crashBeforeDiskLoss(ExploredPeer peer) {
        Refused.unless(cluster.isStable() && cluster.hasLiveMajorityWithout(peer.id()), "no majority without it");
        peer.crash();
        Refused.unless(commit(), "no majority without it");
    }

    private void wipe(ExploredPeer peer) {
        crashBeforeDiskLoss(peer);
        peer.disk().wipe();
        peer.diskState(DiskState.EMPTY);
    }

    private void saveDisk(ExploredPeer peer) throws IOException {
        Refused.unless(peer.diskState() == DiskState.INTACT, "it has not recovered");
        peer.crash();
        peer.disk().save();
        cluster.start(peer);
        monitor.await(peer.name() + " catches up", () -> peer.serves() || !cluster.hasLiveMajority());
    }

    private void rollBack(ExploredPeer peer) throws IOException {
        Refused.unless(peer.disk().isSaved(), "no disk was saved");
        crashBeforeDiskLoss(peer);
        peer.disk().rollBack();
        peer.diskState(DiskState.ROLLED_BACK);
    }

    private void corruptTables(ExploredPeer peer) throws IOException {
        Refused.unless(peer.diskState() == DiskState.INTACT, "it has not recovered");
        // Another peer must keep a good copy of the entries that this peer purges.
        Refused.unless(cluster.hasLiveMajorityWithout(peer.id()), "no majority without it");
        snapshot(peer);
        peer.stop();
        Refused.unless(peer.disk().corruptTables(), "no shared table");
        peer.diskState(DiskState.CORRUPT);
    }

    private void snapshot(ExploredPeer peer) {
        if (peer.serves()) {
            CompletableFuture<?> taken = peer.consensus().snapshots().truncate(index -> Optional.empty());
            monitor.await(peer.name() + " takes a snapshot", () -> taken.isDone() || !peer.isUp());
            observations.count(ClientRequests.succeeded(taken) ? "snapshots" : "snapshots that failed");
        }
    }

    private void changeCode() throws IOException {
        cluster.writeCode("step-" + steps);
        boolean changed = monitor.awaitSuccess(
                "a live majority activates new code", () -> cluster.leader().map(ExploredPeer::reloadMachine));
        cluster.writeCode("never-activated");
        Refused.unless(changed, "no majority");
        observations.count("changes of code");
    }

    private void isolate(ExploredPeer peer) {
        cluster.links().withholdEntries(peer.name());
        for (int i = 0; i < Pipelining.DEPTH_MAX; i++) {
            write(peer);
            // Writes that arrive together share an entry.
            Await.pause();
        }
        cluster.links().cut(peer.name());
        Replica replica = peer.consensus().replica();
        observations.count(
                "uncommitted entries isolated",
                replica.status().raftLog().lastIndex() - replica.raft().commit());
    }

    /**
     * Ends all faults, heals all links and starts the stopped peers. Then every member must catch up, and every removed peer must stop.
     */
    private void settle() throws IOException {
        cluster.peers().forEach(peer -> peer.injected().end());
        cluster.links().cancelInterruption();
        cluster.peers().forEach(peer -> cluster.links().heal(peer.name(), true));
        for (ExploredPeer peer : cluster.peers()) {
            if (!peer.isUp() && peer.diskState() != DiskState.EMPTY && !monitor.hasStoppedAsRemoved(peer)) {
                cluster.start(peer);
            }
        }
        commit();
        for (ExploredPeer peer : cluster.peers()) {
            monitor.await(peer.name() + " catches up, or stops if it was removed", () -> hasSettled(peer));
        }
        members.awaitTakeoverEnd();
        for (ExploredPeer peer : cluster.running()) {
            monitor.awaitSuccess(
                    peer.name() + " serves a linearizable read",
                    () -> Optional.of(clients.read(peer.name(), peer.replicated())));
        }
    }

    private boolean hasSettled(ExploredPeer peer) throws IOException {
        if (cluster.isRemoved(peer)) {
            return !peer.isUp();
        }
        if (!peer.isUp() && !monitor.hasStoppedAsRemoved(peer) && (cluster.isStable() || !cluster.isLeaving(peer))) {
            cluster.start(peer);
        }
        return hasCaughtUp(peer);
    }

    /**
     * Lets the cluster settle, and then crashes all peers, which triggers the comparison of their Raft log files. A
     * graceful stop would purge those files first.
     */
    void end() throws IOException {
        settle();
        List<ExploredPeer> running = cluster.running();
        running.forEach(monitor::checkState);
        cluster.crash(running);
        running.forEach(monitor::checkRepair);
    }
}
