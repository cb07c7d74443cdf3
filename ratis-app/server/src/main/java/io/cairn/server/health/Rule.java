package io.cairn.server.health;

import io.cairn.api.admin.Finding;
import java.util.Locale;

/** The problems that health checks detect, each with advice for the operator. */
enum Rule {
    LAGGING("wait; if this persists, its disk or its CPU is too slow: look for 'slow:' in its log"),
    MEMBER_OUT_OF_SYNC("run `cairn doctor`, which queries that member for the cause"),
    DISK_STALLED("check its disk, its file system and the kernel's log; the peer catches up once the disk responds"),
    DISK_SLOW("check its disk, and what else writes to it; a healthy disk syncs in a few milliseconds"),
    APPLY_STALLED("if this persists, save a thread dump (jcmd PID Thread.print) and restart the peer"),
    SNAPSHOT_NO_SPACE("free disk space or grow the volume; the transfer then resumes automatically"),
    SNAPSHOT_FAILED("fix the cause; the peer retries every ten seconds, and logs the error from each source"),
    SNAPSHOTS_FAILING("fix the cause; the peer retries every second. Its writes stop once its Raft log is full"),
    DISK_LOW(
            "free disk space, trim logs, or delete keys and run `cairn compact`; the peer then recovers automatically"),
    RAFT_LOG_ALMOST_FULL("to see why the Raft log is retained, run: cairn snapshot explain"),
    QUOTA_ALMOST_USED("restart the peers one at a time with a larger --quota-backend-bytes"),
    CLOCK_SKEWED("synchronize the clocks of all members. The cluster's time is the latest time that a"
            + " majority of the voters' clocks have reached, and it never goes backward"),
    TIME_STANDS_STILL("correct the clocks that are behind, or start the members that are down. If a clock was"
            + " ahead instead, the cluster's time advances again once the clocks have caught up with it"),
    CERTIFICATE_EXPIRING(
            "the peer's log names the file. Overwrite a certificate and its key, and the peer reloads them. To replace a CA, see \"Rotate the CA\" in docs/guides/security.md"),
    TLS_RELOAD_FAILED("look for 'cannot reload a TLS file' in its log, and correct that file before the peer restarts"),
    REPAIRED("read evidence/reason in its data directory, and check its disk and memory; then move or delete evidence."
            + " If the state machine is reported as not deterministic, that is the cause instead"),
    DAMAGED("check its disk and memory, and restore a backup: cairn backup restore --help"),
    CHECK_OVERDUE("run `cairn check`, which reports why a member does not take part"),
    MACHINE_SUSPENDED("run `cairn machine status`, which shows the cause and how to resume"),
    MACHINE_STALLED("run `cairn machine status`, which shows the call and the members that the peer waits for"),
    MACHINE_NONDETERMINISTIC("run `cairn machine status` to see the call; fix the code, and deploy it"),
    TIMER_DROPPED("run `cairn machine status` to see the last failure, and `cairn machine timers --failed` to list the"
            + " timers; they run again when other code is activated, or after `cairn machine retry-timers`"),
    OVERDUE_HELD("correct the clock if it is wrong. Otherwise run `cairn backup overdue` to see what is overdue,"
            + " save the records that you need, and run it again with --release"),
    SPARE_USED("add a new spare with `cairn member add NAME --peer-urls=URL --spare`"),
    TAKEOVER_STUCK(
            "start the voter, or fix the members that `cairn doctor` lists; the takeover then continues automatically"),
    MAINTENANCE_FORGOTTEN("when the maintenance is over, run: cairn member maintenance NAME --off"),
    PREFERRED_NOT_LEADING("fix that voter, or wait; the leadership then moves automatically"),
    QUORUM_IN_ONE_ZONE("spread the voters over three zones, or keep a standby; see docs/guides/regions.md"),
    LEARNER_BEHIND("check its link to the leader, its disk and its CPU; a recovery from it would lose these writes"),
    UPGRADE_NOT_FINALIZED("when you no longer need to be able to roll back, run `cairn upgrade finalize`"),
    BACKUP_OVERDUE("check the output of 'cairn backup schedule'" + Rule.UNSCHEDULE),
    ARCHIVE_BEHIND("check the output of 'cairn backup schedule --continuous'" + Rule.UNSCHEDULE);

    private static final String UNSCHEDULE = "; if it was stopped on purpose: cairn backup unschedule NAME";

    private final String advice;

    Rule(String advice) {
        this.advice = advice;
    }

    /** Returns the rule's name, as used in conf/monitoring/alerts.yml. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns a finding about one peer.
     *
     * @param problem a description of the problem, phrased to follow the peer's name
     */
    Finding ofPeer(String problem) {
        return Finding.newBuilder()
                .setRule(label())
                .setProblem(problem)
                .setAdvice(advice)
                .build();
    }

    /**
     * Returns a finding about the whole cluster.
     *
     * @param ageMillis the time since the overdue task last succeeded; negative if it never has
     */
    Finding ofCluster(String problem, long ageMillis) {
        return ofPeer(problem).toBuilder()
                .setOverdueAgeMs(ageMillis < 0 ? Long.MAX_VALUE : ageMillis)
                .build();
    }
}
