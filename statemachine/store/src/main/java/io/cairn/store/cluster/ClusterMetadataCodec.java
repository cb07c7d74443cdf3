package io.cairn.store.cluster;

import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CheckProgress;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.SpareTable;
import java.util.List;

/** Encodes the cluster metadata for the store's "membership" row. */
public final class ClusterMetadataCodec {
    private static final Alarm.Type[] ALARMS = Alarm.Type.values();

    /** The flags of an invitation. */
    private static final int LEARNER = 1;

    private static final int NAMED = 2;

    private ClusterMetadataCodec() {}

    public static byte[] encode(ClusterMetadata clusterMetadata) {
        ByteWriter out = new ByteWriter();
        write(out, clusterMetadata.configuration().current());
        write(out, clusterMetadata.configuration().previous());
        out.writeVarint(clusterMetadata.members().size());
        for (Member member : clusterMetadata.members()) {
            out.writeFixed64(member.id()).writeText(member.name());
            out.writeTexts(member.peerUrls());
            out.writeTexts(member.clientUrls());
            out.writeByte(member.voter() ? 1 : 0);
        }
        out.writeVarint(clusterMetadata.invitations().size());
        for (Invitation invitation : clusterMetadata.invitations()) {
            write(out, invitation);
        }
        out.writeVarint(clusterMetadata.alarms().size());
        for (Alarm alarm : clusterMetadata.alarms()) {
            out.writeFixed64(alarm.member()).writeByte(alarm.type().ordinal());
            out.writeByte(alarm.automatic() ? 1 : 0);
        }
        out.writeVarint(clusterMetadata.backups().size());
        clusterMetadata.backups().forEach(schedule -> schedule.write(out));
        write(out, clusterMetadata.checks());
        // An empty spare table is omitted. Cairn 1.0 has no spare table, and at cluster version 6 this build must write
        // the same row as Cairn 1.0.
        boolean hasParts = !clusterMetadata.checks().progress().equals(CheckProgress.NONE);
        if (hasParts || !clusterMetadata.spareTable().equals(SpareTable.NONE)) {
            clusterMetadata.spareTable().write(out);
        }
        if (hasParts) {
            clusterMetadata.checks().progress().write(out);
        }
        return out.toArray();
    }

    private static void write(ByteWriter out, CheckStatus checks) {
        out.writeVarint(checks.index()).writeVarint(checks.begunMillis());
        out.writeVarint(checks.reports().size());
        checks.reports().forEach(report -> report.write(out));
        out.writeVarint(checks.incomplete()).writeVarint(checks.completeMillis());
    }

    private static void write(ByteWriter out, List<Participant> participants) {
        out.writeVarint(participants.size());
        participants.forEach(
                p -> out.writeFixed64(p.id()).writeText(p.address()).writeByte(p.voter() ? 1 : 0));
    }

    public static ClusterMetadata decode(ByteReader in) {
        Configuration configuration = new Configuration(readParticipants(in), readParticipants(in));
        List<Member> members = in.readList(
                () -> new Member(in.readFixed64(), in.readText(), in.readTexts(), in.readTexts(), in.readByte() == 1));
        List<Invitation> invitations = in.readList(() -> readInvitation(in));
        List<Alarm> alarms =
                in.readList(() -> new Alarm(in.readFixed64(), alarmType(in.readByte()), in.readByte() == 1));
        List<BackupStatus> backups = in.readList(() -> BackupStatus.read(in));
        CheckStatus checks = readChecks(in);
        SpareTable spareTable = in.remaining() > 0 ? SpareTable.read(in) : SpareTable.NONE;
        if (in.remaining() > 0) {
            checks = new CheckStatus(
                    checks.index(),
                    checks.begunMillis(),
                    checks.reports(),
                    checks.incomplete(),
                    checks.completeMillis(),
                    CheckProgress.read(in));
        }
        return new ClusterMetadata(configuration, members, invitations, alarms, backups, checks, spareTable);
    }

    private static void write(ByteWriter out, Invitation invitation) {
        out.writeFixed64(invitation.id());
        out.writeTexts(invitation.peerUrls());
        out.writeByte((invitation.learner() ? LEARNER : 0) | (invitation.name().isEmpty() ? 0 : NAMED));
        out.writeFixed64(invitation.claim());
        if (!invitation.name().isEmpty()) {
            out.writeText(invitation.name());
        }
    }

    private static Invitation readInvitation(ByteReader in) {
        long id = in.readFixed64();
        List<String> peerUrls = in.readTexts();
        int flags = in.readByte();
        long claim = in.readFixed64();
        return new Invitation(id, (flags & NAMED) == 0 ? "" : in.readText(), peerUrls, (flags & LEARNER) != 0, claim);
    }

    private static CheckStatus readChecks(ByteReader in) {
        return new CheckStatus(
                in.readVarint(),
                in.readVarint(),
                in.readList(() -> CheckStatus.Report.read(in)),
                (int) in.readVarint(),
                in.readVarint());
    }

    private static Alarm.Type alarmType(int code) {
        if (code >= ALARMS.length) {
            throw new IllegalArgumentException("unknown alarm " + code);
        }
        return ALARMS[code];
    }

    private static List<Participant> readParticipants(ByteReader in) {
        return in.readList(() -> new Participant(in.readFixed64(), in.readText(), in.readByte() == 1));
    }
}
