package io.cairn.chaos.fault;

import io.cairn.chaos.fault.LastingFault.Victim;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One example of each lasting fault, with fixed parameters and without membership changes, for measuring downtime. */
public final class LastingFaults {
    private LastingFaults() {}

    /** Returns the faults by their descriptions. The victim is the leader wherever the fault allows it. */
    public static Map<String, Fault> all() {
        Map<String, Fault> faults = new LinkedHashMap<>();
        faults.put("The leader's disk hangs", onLeader(new Impairment.HungDisk()));
        faults.put("The leader's disk hangs, and holds its log file", onLeader(new Impairment.HungLog()));
        faults.put("The leader's disk hangs for reads too", onLeader(new FailedDisk()));
        faults.put("The leader's syncs take 1 s", onLeader(new Impairment.SlowDisk(Duration.ofSeconds(1))));
        faults.put("The leader's disk is full", onLeader(new Impairment.FullDisk()));
        faults.put("The leader stops applying entries", onLeader(new Impairment.StuckApply()));
        faults.put("The leader's link carries 128 kbit/s", onLeader(new Impairment.ThinLink(128)));
        faults.put("The leader's link drops packets above 1,000 B", onLeader(new Impairment.SmallFrames(1_000)));
        faults.put("The leader's Raft log is corrupt, and a follower needs it", onLeader(new CorruptSegments()));
        faults.put("The leader loses power during a sync", onLeader(new TornPages(4_096)));
        faults.put("The leader dies, and both followers fail to write their term", new ControlFault.TermWriteError());
        faults.put("The leader dies, and a spare replaces it", new ControlFault.Spare(Fault.Target.LEADER, true));
        faults.put(
                "A follower's snapshot transfer takes minutes",
                new LastingFault(new EndlessTransfer(), Victim.FOLLOWER, List.of()));
        faults.put(
                "All syncs take 0.4 s, and the leader dies",
                new LastingFault(new Impairment.SlowDisk(Duration.ofMillis(400)), Victim.ALL, List.of()));
        return faults;
    }

    private static Fault onLeader(Impairment impairment) {
        return new LastingFault(impairment, Victim.LEADER, List.of());
    }
}
