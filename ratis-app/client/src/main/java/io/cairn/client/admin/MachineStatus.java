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
 * The status of the state machine, as reported by one peer and the members that it can reach.
 *
 * @param name the state machine's name, which is empty until a state machine has been activated
 * @param version the state machine's version, which is 0 until a state machine has been activated
 * @param inactive the reason why no state machine is active, or empty if one is active
 * @param code the code that the cluster has stored, most recently activated first. The list is empty for an embedded
 *     state machine.
 * @param suspension the current suspension, or empty if the state machine is not suspended
 * @param members the status on each member
 * @param droppedTimer the last timer that failed, or empty if none has failed
 * @param keys the number of the state machine's own keys
 * @param timers the number of pending timers
 * @param failedTimers the number of timers that have failed and are waiting for a retry
 * @param confirmed whether a majority has confirmed that the peer is up to date. If not, the whole status may be stale.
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

    /**
     * A build of the state machine's code that the cluster has stored.
     *
     * @param checksum the SHA-256 of the file that the code was read from, in hexadecimal
     * @param index the index of the Raft log entry that last activated the code
     * @param activated the time of that entry
     * @param active whether this code is currently active
     */
    public record Code(String checksum, int version, long bytes, long index, Instant activated, boolean active) {}

    /**
     * A suspension of the state machine.
     *
     * @param diverged whether the members' data differs
     * @param fenced the keys and logs that the cluster does not serve during the suspension. A prefix ends with an
     *     asterisk.
     * @param chosenCopy the {@link Member#copy} that the members are fetching, or empty until a copy is chosen
     */
    public record Suspension(
            long index, Instant since, String reason, boolean diverged, List<String> fenced, String chosenCopy) {}

    /**
     * The status of the state machine on one member. The strings described below are empty if they do not apply or if
     * the member does not respond.
     *
     * @param file the SHA-256 of the current content of the member's {@code --state-machine} file
     * @param copy an identifier of the member's data, which is set only while the members' data differs. Members with
     *     the same data have the same identifier.
     * @param stall the call that is blocking the member's writes
     * @param difference the first Raft log entry for which another member had a different result
     */
    public record Member(
            long id, String name, boolean responds, String file, String copy, String stall, String difference) {}

    /**
     * The last timer that failed.
     *
     * @param count the total number of timers that have failed in the lifetime of the cluster
     */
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
