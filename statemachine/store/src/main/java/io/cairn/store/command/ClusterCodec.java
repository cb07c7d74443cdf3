package io.cairn.store.command;

import io.cairn.store.command.BatchCodec.UnknownCommandException;
import io.cairn.store.command.ClusterCommand.AddMember;
import io.cairn.store.command.ClusterCommand.BeginCheck;
import io.cairn.store.command.ClusterCommand.ClaimMember;
import io.cairn.store.command.ClusterCommand.RecordBackup;
import io.cairn.store.command.ClusterCommand.RemoveMember;
import io.cairn.store.command.ClusterCommand.ReportCheck;
import io.cairn.store.command.ClusterCommand.SetAlarm;
import io.cairn.store.command.ClusterCommand.SetMaintenance;
import io.cairn.store.command.ClusterCommand.SetSpare;
import io.cairn.store.command.ClusterCommand.SetVacancy;
import io.cairn.store.command.ClusterCommand.UpdateMember;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CheckStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of cluster commands within a batch.
 *
 * <pre>
 * add     = 30 id:fixed64 count peerUrl* flags:byte learnersMax:varint name?   flags: 1 learner, 2 has a name
 * claim   = 31 id:fixed64 claim:fixed64
 * remove  = 32 id:fixed64
 * update  = 33 id:fixed64 count peerUrl*
 * alarm   = 34 member:fixed64 type:byte flags:byte                        flags: 1 active, 2 automatic
 * backup  = 35 schedule:fixed64 good:varint every:varint flags:byte name?   milliseconds; flags: 1 continuous, 2 named
 * check   = 37
 * report  = 38 index:varint member:fixed64 corrupt:byte hash:varint note
 * spare   = 90 id:fixed64 after:varint                                    milliseconds
 * maintenance = 91 id:fixed64 flags:byte                                  flags: 1 active
 * vacancy = 92 voter:fixed64
 * </pre>
 */
final class ClusterCodec {
    private static final Alarm.Type[] ALARMS = Alarm.Type.values();

    private ClusterCodec() {}

    static void write(ByteWriter out, ClusterCommand command) {
        if (command instanceof AddMember add) {
            write(out, add);
        } else if (command instanceof ClaimMember claim) {
            out.writeByte(Tag.CLAIM_MEMBER).writeFixed64(claim.id()).writeFixed64(claim.claim());
        } else if (command instanceof RemoveMember remove) {
            out.writeByte(Tag.REMOVE_MEMBER).writeFixed64(remove.id());
        } else if (command instanceof UpdateMember update) {
            out.writeByte(Tag.UPDATE_MEMBER).writeFixed64(update.id());
            out.writeTexts(update.peerUrls());
        } else if (command instanceof SetAlarm set) {
            Alarm alarm = set.alarm();
            int flags = (set.active() ? Tag.ACTIVE : 0) | (alarm.automatic() ? Tag.AUTOMATIC : 0);
            out.writeByte(Tag.SET_ALARM).writeFixed64(alarm.member());
            out.writeByte(alarm.type().ordinal()).writeByte(flags);
        } else if (command instanceof RecordBackup backup) {
            backup.status().write(out.writeByte(Tag.RECORD_BACKUP));
        } else if (command instanceof BeginCheck) {
            out.writeByte(Tag.BEGIN_CHECK);
        } else if (command instanceof ReportCheck check) {
            check.report().write(out.writeByte(Tag.REPORT_CHECK).writeVarint(check.index()));
        } else if (command instanceof SetSpare spare) {
            out.writeByte(Tag.SET_SPARE).writeFixed64(spare.id()).writeVarint(spare.afterMillis());
        } else if (command instanceof SetMaintenance mark) {
            out.writeByte(Tag.SET_MAINTENANCE).writeFixed64(mark.id()).writeByte(mark.active() ? Tag.ACTIVE : 0);
        } else if (command instanceof SetVacancy vacancy) {
            out.writeByte(Tag.SET_VACANCY).writeFixed64(vacancy.voter());
        }
    }

    /** Reads the command with this tag, or returns null if the tag is not that of a cluster command. */
    static @Nullable ClusterCommand read(int tag, ByteReader in) throws UnknownCommandException {
        return switch (tag) {
            case Tag.ADD_MEMBER -> addMember(in);
            case Tag.CLAIM_MEMBER -> new ClaimMember(in.readFixed64(), in.readFixed64());
            case Tag.REMOVE_MEMBER -> new RemoveMember(in.readFixed64());
            case Tag.UPDATE_MEMBER -> new UpdateMember(in.readFixed64(), in.readTexts());
            case Tag.SET_ALARM -> setAlarm(in);
            case Tag.RECORD_BACKUP -> new RecordBackup(BackupStatus.read(in));
            case Tag.BEGIN_CHECK -> new BeginCheck();
            case Tag.REPORT_CHECK -> new ReportCheck(in.readVarint(), CheckStatus.Report.read(in));
            case Tag.SET_SPARE -> new SetSpare(in.readFixed64(), in.readVarint());
            case Tag.SET_MAINTENANCE -> new SetMaintenance(in.readFixed64(), Tag.readFlags(in, Tag.ACTIVE) != 0);
            case Tag.SET_VACANCY -> new SetVacancy(in.readFixed64());
            default -> null;
        };
    }

    private static void write(ByteWriter out, AddMember add) {
        out.writeByte(Tag.ADD_MEMBER).writeFixed64(add.id());
        out.writeTexts(add.peerUrls());
        out.writeByte((add.learner() ? Tag.LEARNER : 0) | (add.name().isEmpty() ? 0 : Tag.NAMED));
        out.writeVarint(add.learnersMax());
        if (!add.name().isEmpty()) {
            out.writeText(add.name());
        }
    }

    private static AddMember addMember(ByteReader in) throws UnknownCommandException {
        long id = in.readFixed64();
        List<String> peerUrls = in.readTexts();
        int flags = Tag.readFlags(in, Tag.LEARNER | Tag.NAMED);
        int learnersMax = (int) in.readVarint();
        String name = (flags & Tag.NAMED) == 0 ? "" : in.readText();
        return new AddMember(id, name, peerUrls, (flags & Tag.LEARNER) != 0, learnersMax);
    }

    private static SetAlarm setAlarm(ByteReader in) throws UnknownCommandException {
        long member = in.readFixed64();
        Alarm.Type type = Tag.readConstant(in, ALARMS, "alarm");
        int flags = Tag.readFlags(in, Tag.ACTIVE | Tag.AUTOMATIC);
        return new SetAlarm(new Alarm(member, type, (flags & Tag.AUTOMATIC) != 0), (flags & Tag.ACTIVE) != 0);
    }
}
