package io.cairn.consensus.propose;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.apply.ProposerIdentity;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.raft.ScriptedRaft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds the proposer of peer 1 on simulated time, with a log and a transport that the test scripts. */
final class SimulatedProposer {
    static final ProposerIdentity IDENTITY = new ProposerIdentity(1, 7, 99);

    final SimulatedTime time = new SimulatedTime();
    final ScriptedRaft raft = new ScriptedRaft();
    final ScriptedTransport transport = new ScriptedTransport();
    final List<String> slowLines = new ArrayList<>();
    private final Scheduler timer = time.newScheduler();
    final StepLoop loop = SimulatedTime.loopOn(timer);

    Proposer create(Proposer.Admission admission) {
        return create(admission, loop);
    }

    Proposer create(Proposer.Admission admission, StepLoop on) {
        return new Proposer(
                IDENTITY,
                new Forwarder(IDENTITY.id(), raft, transport.calls(), timer, on::wake),
                admission,
                new SlowRequests(Duration.ZERO, time, slowLines::add),
                () -> null,
                MemoryPlan.DEFAULT,
                time,
                on);
    }
}
