package io.cairn.server.integrity;

import io.cairn.api.admin.MemberCheck;
import io.cairn.api.admin.MemberCheck.Result;
import io.cairn.store.View;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.CheckStatus.Report;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives each member's verdict from the reports of the newest check.
 *
 * @param disputed whether the CORRUPT alarm is active because no majority agreed in an earlier comparison
 */
record CheckVerdicts(CheckStatus status, Configuration configuration, boolean disputed) {
    static CheckVerdicts of(View view) {
        return new CheckVerdicts(
                view.checks(), view.configuration(), view.alarms().contains(CheckStatus.DISPUTE));
    }

    boolean allHaveReported() {
        return configuration.memberIds().stream()
                .allMatch(member -> status.report(member).isPresent());
    }

    /**
     * Returns the verdict on one member.
     *
     * @param member the ID of a member that has reported a hash
     */
    HashVerdict verdict(long member) {
        Set<Long> voters = configuration.current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .collect(Collectors.toSet());
        return HashVerdict.of(member, status.hashes(), voters);
    }

    /** Returns the majority of voters from which some member has diverged, if there is one. */
    Optional<Set<Long>> opposingMajority() {
        return status.hashes().keySet().stream()
                .map(this::verdict)
                .flatMap(verdict -> verdict instanceof HashVerdict.Diverged divergence
                        ? Stream.of(divergence.majority())
                        : Stream.empty())
                .findAny();
    }

    /**
     * Describes the result of a member that has reported.
     *
     * @param independent false if the {@link #opposingMajority} may consist of members that copied each other's data
     */
    MemberCheck.Builder describe(Report report, boolean independent) {
        MemberCheck.Builder member = MemberCheck.newBuilder().setNote(report.note());
        if (report.corrupt()) {
            return member.setResult(Result.DAMAGED);
        }
        member.setHash(report.hash());
        if (!independent) {
            return member.setResult(Result.DISPUTED).setNote("the members that agree may be copies of each other");
        }
        HashVerdict verdict = verdict(report.member());
        if (verdict instanceof HashVerdict.Diverged) {
            return member.setResult(Result.OUTVOTED)
                    .setNote(disputed ? "not repaired while the CORRUPT alarm is raised" : report.note());
        }
        if (verdict instanceof HashVerdict.Confirmed) {
            return member.setResult(Result.CONFIRMED);
        }
        return member.setResult(verdict instanceof HashVerdict.Disputed ? Result.DISPUTED : Result.UNCONFIRMED);
    }
}
