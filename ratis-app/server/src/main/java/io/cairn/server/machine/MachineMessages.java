package io.cairn.server.machine;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import io.cairn.api.machine.ActivateResponse;
import io.cairn.api.machine.DroppedTimer;
import io.cairn.api.machine.KeptCode;
import io.cairn.api.machine.MachineKey;
import io.cairn.api.machine.MachineKeysRequest;
import io.cairn.api.machine.MachineKeysResponse;
import io.cairn.api.machine.MachineMember;
import io.cairn.api.machine.MachineStatusResponse;
import io.cairn.api.machine.MachineSuspension;
import io.cairn.api.machine.MachineTimer;
import io.cairn.api.machine.MachineTimersRequest;
import io.cairn.api.machine.MachineTimersResponse;
import io.cairn.common.Bytes;
import io.cairn.protocol.MachineFileResponse;
import io.cairn.protocol.MachineReport;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Member;
import io.cairn.store.model.Versions;
import io.cairn.store.timer.Timers;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Converts the state of the state machine to cairn.v1.MachineAdmin messages. */
final class MachineMessages {
    /** The size limit of a page, which bounds the memory of a call. A single key may exceed it. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The bytes that are counted for each key in addition to its size. This limits the number of keys per page. */
    private static final int KEY_OVERHEAD = 128;

    /** The maximum number of timers in a response, which equals the number that one entry can fire. */
    static final int TIMERS_MAX = 1000;

    private MachineMessages() {}

    /** A member's name, or its id if it has not published one. */
    static String name(List<Member> members, long id) {
        return members.stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    /** Returns the status, in which each member's row contains only its ID and name. */
    static MachineStatusResponse.Builder status(View view) {
        MachineStatusResponse.Builder status = MachineStatusResponse.newBuilder()
                .setKeys(view.usage().machineKeys())
                .setTimers(view.usage().timers())
                .setFailedTimers(view.usage().failedTimers());
        Versions.Machine machine = view.versions().machine();
        if (machine != null) {
            status.setName(machine.name()).setVersion(machine.version());
        }
        MachineState state = view.machineState();
        state.kept().forEach(kept -> status.addCode(code(kept, state)));
        Suspension suspension = state.suspension();
        if (suspension != null) {
            status.setSuspension(suspension(suspension, view.machine().reason()));
        }
        MachineRows.FailedTimers dropped = view.machine().dropped();
        if (dropped.count() > 0) {
            status.setDroppedTimer(DroppedTimer.newBuilder()
                    .setId(toWire(dropped.id()))
                    .setTimeMs(dropped.timeMillis())
                    .setFailure(dropped.failure())
                    .setCount(dropped.count()));
        }
        List<Member> members = view.members();
        members.forEach(member ->
                status.addMembers(MachineMember.newBuilder().setId(member.id()).setName(name(members, member.id()))));
        return status;
    }

    private static KeptCode.Builder code(MachineState.Kept kept, MachineState state) {
        return KeptCode.newBuilder()
                .setChecksum(kept.code().checksum())
                .setVersion(kept.code().version())
                .setBytes(kept.code().bytes())
                .setIndex(kept.index())
                .setTimeMs(kept.timeMillis())
                .setActive(kept.code().equals(state.active()));
    }

    private static MachineSuspension.Builder suspension(Suspension suspension, String reason) {
        MachineSuspension.Builder message = MachineSuspension.newBuilder()
                .setIndex(suspension.index())
                .setTimeMs(suspension.timeMillis())
                .setReason(reason)
                .setDiverged(suspension.diverged())
                .addAllFenced(suspension.fence().describe());
        suspension.chosen().ifPresent(fingerprint -> message.setChosenCopy(copy(fingerprint)));
        return message;
    }

    private static String copy(long fingerprint) {
        return HexFormat.of().toHexDigits(fingerprint);
    }

    static MachineStatusResponse withMembers(
            MachineStatusResponse.Builder status, MachineReports reports, Map<Long, MachineFileResponse> files) {
        for (MachineMember.Builder member : status.getMembersBuilderList()) {
            MachineReport report = reports.received().get(member.getId());
            if (report != null) {
                member.setResponds(true)
                        .setFile(files.getOrDefault(member.getId(), MachineFileResponse.getDefaultInstance())
                                .getChecksum())
                        .setCopy(report.getSuspension() == 0 ? "" : copy(report.getFingerprint()))
                        .setStall(
                                report.getStalled() == 0
                                        ? ""
                                        : "in Raft log entry " + report.getStalled() + ", " + report.getStall())
                        .setDifference(report.getDifference());
            }
        }
        return status.build();
    }

    static ActivateResponse change(Deployment.Change change) {
        MachineCode previous = change.previous();
        return ActivateResponse.newBuilder()
                .setName(change.code().name())
                .setChecksum(change.code().checksum())
                .setPreviousChecksum(previous == null ? "" : previous.checksum())
                .addAllUnchecked(change.unchecked())
                .build();
    }

    static MachineKeysResponse keys(View view, MachineKeysRequest request) {
        KeyRange prefix = KeyRange.prefix(fromWire(request.getPrefix()));
        KeyRange range =
                new KeyRange(Collections.max(List.of(prefix.start(), fromWire(request.getFrom()))), prefix.end());
        MachineKeysResponse.Builder page = MachineKeysResponse.newBuilder();
        AtomicLong bytes = new AtomicLong();
        view.machineKeys().scan(range, (key, value) -> {
            if (bytes.get() >= PAGE_BYTES || (request.getLimit() > 0 && page.getKeysCount() == request.getLimit())) {
                page.setMore(true);
                return false;
            }
            Bytes shown = request.getKeysOnly() ? Bytes.EMPTY : value;
            page.addKeys(MachineKey.newBuilder().setKey(toWire(key)).setValue(toWire(shown)));
            bytes.addAndGet(KEY_OVERHEAD + key.length() + shown.length());
            return true;
        });
        return page.build();
    }

    static MachineTimersResponse timers(View view, MachineTimersRequest request) {
        int limit = request.getLimit();
        MachineTimersResponse.Builder response = MachineTimersResponse.newBuilder();
        for (Timers.Timer timer :
                view.machine().timers(request.getFailed(), limit < 1 ? TIMERS_MAX : Math.min(limit, TIMERS_MAX))) {
            response.addTimers(
                    MachineTimer.newBuilder().setId(toWire(timer.id())).setDueMs(timer.dueMillis()));
        }
        return response.build();
    }
}
