package io.cairn.store.cluster;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for the cluster itself. Never reuse a number. */
public final class ClusterTags {
    public static final Tags ALL = new Tags();

    static final Tag PUBLISH_MEMBER = ALL.add(6, PublishMember::read);
    static final Tag PUBLISH_ENTRY_LIMIT = ALL.add(14, PublishEntryLimit::read);
    static final Tag ADD_MEMBER = ALL.add(30, AddMember::read);
    static final Tag CLAIM_MEMBER = ALL.add(31, ClaimMember::read);
    static final Tag REMOVE_MEMBER = ALL.add(32, RemoveMember::read);
    static final Tag UPDATE_MEMBER = ALL.add(33, UpdateMember::read);
    static final Tag SET_ALARM = ALL.add(34, SetAlarm::read);
    static final Tag RECORD_BACKUP = ALL.add(35, RecordBackup::read);
    static final Tag BEGIN_CHECK = ALL.add(37, in -> new BeginCheck());
    static final Tag REPORT_CHECK = ALL.add(38, ReportCheck::read);
    static final Tag REPORT_CHECK_PART = ALL.add(93, ReportCheck::readPart);
    static final Tag TICK = ALL.add(61, in -> new Tick());
    static final Tag RELEASE_HOLD = ALL.add(68, in -> new ReleaseHold());
    static final Tag SET_SPARE = ALL.add(90, SetSpare::read);
    static final Tag SET_MAINTENANCE = ALL.add(91, SetMaintenance::read);
    static final Tag SET_VACANCY = ALL.add(92, SetVacancy::read);

    private ClusterTags() {}
}
