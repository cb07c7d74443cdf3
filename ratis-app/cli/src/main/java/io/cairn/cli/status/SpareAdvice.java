package io.cairn.cli.status;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Members.Member;
import io.cairn.common.GoDuration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Explains to an operator whether a spare will replace a voter that is down. */
record SpareAdvice(List<Member> members) {
    static final SpareAdvice NONE = new SpareAdvice(List.of());

    /**
     * Fetches the member list. If the list is unavailable, there is a more urgent problem, so the result gives no
     * advice about spares.
     */
    static SpareAdvice of(CairnClient client) {
        try {
            return new SpareAdvice(client.members().list().members());
        } catch (CairnException unknown) {
            return NONE;
        }
    }

    /** Returns a sentence to append to other advice; empty if the member is not a voter, or the cluster has no spare. */
    String forAbsent(long id) {
        Optional<Member> voter = members.stream()
                .filter(member -> member.id() == id && !member.learner())
                .findFirst();
        Optional<Member> next = members.stream()
                .filter(member -> !member.spareAfter().isZero())
                .min(Comparator.comparing(Member::maintenance).thenComparing(Member::spareAfter));
        if (voter.isEmpty() || next.isEmpty()) {
            return "";
        }
        Member spare = next.get();
        if (voter.get().maintenance()) {
            return ". It is under maintenance, so no spare replaces it";
        }
        return ". The spare " + spare.label()
                + (spare.maintenance()
                        ? " is under maintenance, so it does not take over"
                        : " takes over once the voter has been down for " + GoDuration.format(spare.spareAfter())
                                + ", if the spare and a majority are in sync");
    }
}
