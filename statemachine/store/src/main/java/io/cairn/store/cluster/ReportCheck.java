package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;
import static io.cairn.store.model.ClusterVersion.V2_0;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds a member's report to a check. Ignored if the check is superseded or the member has reported.
 *
 * @param index the index of the entry that began the check or its part
 * @param next where the next part begins; empty for the last part
 * @param bytes the size of the part; 0 for the last part
 */
public record ReportCheck(long index, CheckStatus.Report report, Bytes next, long bytes) implements Command {
    /** Reports on the last part of a check. */
    public ReportCheck(long index, CheckStatus.Report report) {
        this(index, report, Bytes.EMPTY, 0);
    }

    static ReportCheck readPart(CommandReader in) {
        return new ReportCheck(in.readVarint(), CheckStatus.Report.read(in), in.readBytes(), in.readVarint());
    }

    private boolean isLast() {
        return next.length() == 0;
    }

    static ReportCheck read(CommandReader in) {
        return new ReportCheck(in.readVarint(), CheckStatus.Report.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        report.write(out.tag(isLast() ? ClusterTags.REPORT_CHECK : ClusterTags.REPORT_CHECK_PART)
                .writeVarint(index));
        if (!isLast()) {
            out.writeBytes(next).writeVarint(bytes);
        }
    }

    @Override
    public Terms terms() {
        return new Terms(isLast() ? OLDEST : V2_0, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "report-check";
    }

    @Override
    public Outcome apply(Scope scope) {
        return ClusterOverlay.change(scope, this::addTo);
    }

    /**
     * Adds the report to the current check. If all members have now reported the same hash, this method also
     * clears {@link CheckStatus#DISPUTE}. An earlier check raises that alarm if no majority agrees on a hash.
     */
    private ClusterMetadata addTo(ClusterMetadata before) {
        CheckStatus checks = before.checks();
        if (index != checks.index() || checks.report(report.member()).isPresent()) {
            return before;
        }
        ClusterMetadata after = before.with(
                checks.with(report, next, bytes, before.configuration().memberIds()));
        List<Alarm> alarms = new ArrayList<>(after.alarms());
        if (after.checks().isComplete() && !checks.isComplete()) {
            alarms.remove(CheckStatus.DISPUTE);
        }
        return after.withAlarms(alarms);
    }
}
