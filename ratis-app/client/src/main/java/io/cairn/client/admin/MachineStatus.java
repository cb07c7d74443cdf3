package io.cairn.client.admin;

import io.cairn.api.machine.KeptCode;
import io.cairn.api.machine.MachineMember;
import io.cairn.api.machine.MachineStatusResponse;
import io.cairn.api.machine.MachineSuspension;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state machine, as one peer and the members that it reaches see it.
 *
 * @param name empty until a state machine has been activated
 * @param inactive why no state machine is active; empty if one is
 * @param code the code that the cluster keeps, the most recently activated first; empty for an embedded state machine
 * @param droppedTimer the last timer that failed
 * @param keys the number of the state machine's own keys
 * @param timers the number of its pending timers
 * @param failedTimers the number of its timers that have failed and wait for a retry
 * @param confirmed whether a majority has confirmed that the peer is up to date; if not, all of this may be stale
 */
public record MachineStatus(
        String name,
        int version,
        String inactive,
        List<Code> code,
        Optional<Suspension> suspension,
        List<Member> members,
        Optional<DroppedTimer> droppedTimer,
        long keys,
        long timers,
        long failedTimers,
        boolean confirmed) {
    public MachineStatus {
        code = List.copyOf(code);
        members = List.copyOf(members);
    }

    /** A confirmed status without failed timers. */
    public MachineStatus(
            String name,
            int version,
            String inactive,
            List<Code> code,
            Optional<Suspension> suspension,
            List<Member> members,
            Optional<DroppedTimer> droppedTimer,
            long keys,
            long timers) {
        this(name, version, inactive, code, suspension, members, droppedTimer, keys, timers, 0, true);
    }

    /**
     * @param checksum the SHA-256 of the file that the code was read from, in hexadecimal
     * @param index the Raft log entry that last activated the code, at the time {@code activated}
     */
    public record Code(String checksum, int version, long bytes, long index, Instant activated, boolean active) {}

    /**
     * @param diverged whether the members' data differs
     * @param fenced the keys and logs that are not served; a prefix ends with an asterisk
     * @param chosenCopy the {@link Member#copy} that the members are fetching; empty until one is chosen
     */
    public record Suspension(
            long index, Instant since, String reason, boolean diverged, List<String> fenced, String chosenCopy) {}

    /**
     * Each text is empty if there is nothing to say, or if the member does not respond.
     *
     * @param file the SHA-256 of the member's {@code --state-machine} file as it is now
     * @param copy equal for members with equal data, while the members' data differs
     * @param stall the call that holds up the member's writes
     * @param difference the first entry for which another member had another result
     */
    public record Member(
            long id, String name, boolean responds, String file, String copy, String stall, String difference) {}

    /** @param count how many timers have failed in the life of the cluster */
    public record DroppedTimer(Bytes id, Instant time, String failure, long count) {}

    static MachineStatus of(MachineStatusResponse wire) {
        return new MachineStatus(
                wire.getName(),
                wire.getVersion(),
                wire.getInactive(),
                wire.getCodeList().stream().map(MachineStatus::code).toList(),
                wire.hasSuspension() ? Optional.of(suspension(wire.getSuspension())) : Optional.empty(),
                wire.getMembersList().stream().map(MachineStatus::member).toList(),
                wire.hasDroppedTimer() ? Optional.of(droppedTimer(wire.getDroppedTimer())) : Optional.empty(),
                wire.getKeys(),
                wire.getTimers(),
                wire.getFailedTimers(),
                !wire.getUnconfirmed());
    }

    private static Code code(KeptCode wire) {
        return new Code(
                wire.getChecksum(),
                wire.getVersion(),
                wire.getBytes(),
                wire.getIndex(),
                Instant.ofEpochMilli(wire.getTimeMs()),
                wire.getActive());
    }

    private static Suspension suspension(MachineSuspension wire) {
        return new Suspension(
                wire.getIndex(),
                Instant.ofEpochMilli(wire.getTimeMs()),
                wire.getReason(),
                wire.getDiverged(),
                List.copyOf(wire.getFencedList()),
                wire.getChosenCopy());
    }

    private static Member member(MachineMember wire) {
        return new Member(
                wire.getId(),
                wire.getName(),
                wire.getResponds(),
                wire.getFile(),
                wire.getCopy(),
                wire.getStall(),
                wire.getDifference());
    }

    private static DroppedTimer droppedTimer(io.cairn.api.machine.DroppedTimer wire) {
        return new DroppedTimer(
                Wire.fromWire(wire.getId()),
                Instant.ofEpochMilli(wire.getTimeMs()),
                wire.getFailure(),
                wire.getCount());
    }
}
