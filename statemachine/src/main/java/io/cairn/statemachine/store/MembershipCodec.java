package io.cairn.statemachine.store;

import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.BackupStatus;
import io.cairn.statemachine.ByteReader;
import io.cairn.statemachine.ByteWriter;
import io.cairn.statemachine.CheckStatus;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Invitation;
import io.cairn.statemachine.Member;
import java.util.List;

/** Encodes the membership row. */
final class MembershipCodec {
    private static final Alarm.Type[] ALARMS = Alarm.Type.values();

    private MembershipCodec() {}

    static byte[] encode(Membership membership) {
        ByteWriter out = new ByteWriter();
        write(out, membership.configuration().current());
        write(out, membership.configuration().previous());
        out.writeVarint(membership.members().size());
        for (Member member : membership.members()) {
            out.writeFixed64(member.id()).writeText(member.name());
            out.writeTexts(member.peerUrls());
            out.writeTexts(member.clientUrls());
            out.writeByte(member.voter() ? 1 : 0);
        }
        out.writeVarint(membership.invitations().size());
        for (Invitation invitation : membership.invitations()) {
            out.writeFixed64(invitation.id());
            out.writeTexts(invitation.peerUrls());
            out.writeByte(invitation.learner() ? 1 : 0).writeFixed64(invitation.claim());
        }
        out.writeVarint(membership.alarms().size());
        for (Alarm alarm : membership.alarms()) {
            out.writeFixed64(alarm.member()).writeByte(alarm.type().ordinal());
            out.writeByte(alarm.automatic() ? 1 : 0);
        }
        out.writeVarint(membership.backups().verifiedMillis());
        out.writeVarint(membership.backups().intervalMillis());
        out.writeByte(membership.backups().continuous() ? 1 : 0);
        write(out, membership.checks());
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

    static Membership decode(ByteReader in) {
        Configuration configuration = new Configuration(readParticipants(in), readParticipants(in));
        List<Member> members = in.readList(
                () -> new Member(in.readFixed64(), in.readText(), in.readTexts(), in.readTexts(), in.readByte() == 1));
        List<Invitation> invitations = in.readList(
                () -> new Invitation(in.readFixed64(), in.readTexts(), in.readByte() == 1, in.readFixed64()));
        List<Alarm> alarms =
                in.readList(() -> new Alarm(in.readFixed64(), alarmType(in.readByte()), in.readByte() == 1));
        BackupStatus backups = new BackupStatus(in.readVarint(), in.readVarint(), in.readByte() == 1);
        return new Membership(configuration, members, invitations, alarms, backups, readChecks(in));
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
