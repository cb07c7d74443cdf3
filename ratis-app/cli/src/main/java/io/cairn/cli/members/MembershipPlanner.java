package io.cairn.cli.members;

import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.ClusterHealth.Quorum;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToIntFunction;

/** Predicts what a membership change does, by the same rules as the leader. */
final class MembershipPlanner {
    private static final String START =
            "you start its peer with --initial-cluster-state existing; it copies a snapshot and the Raft log";

    private final ClusterHealth health;
    private final Quorum now;

    MembershipPlanner(ClusterHealth health) {
        this.health = health;
        this.now = health.quorum();
    }

    Plan add(String name, String urls, boolean learner) {
        String announced = name + " is added at " + urls + "; it does not count towards the quorum yet";
        if (learner) {
            return new Plan(
                    "add " + name + " as a learner",
                    List.of(
                            announced,
                            START,
                            "it serves serializable reads without a vote, until: cairn member promote " + name),
                    now,
                    List.of(now),
                    now,
                    "");
        }
        Quorum then = now.with(true);
        return new Plan(
                "add " + name,
                List.of(announced, START, "once caught up, it is promoted automatically in one joint-consensus step"),
                now,
                List.of(now, then),
                then,
                checkAdd());
    }

    private String checkAdd() {
        String unstarted = checkUnstarted();
        if (!unstarted.isEmpty()) {
            return unstarted;
        }
        int needed = now.with(false).majority();
        if (now.voters() > 1 && now.responding() < needed) {
            return "only " + now.responding() + " of " + now.voters() + " voters respond, and " + needed + " of "
                    + (now.voters() + 1) + " would be needed; restart or replace " + String.join(", ", health.down())
                    + " first";
        }
        return "";
    }

    private String checkUnstarted() {
        int started = health.started(0);
        Quorum then = new Quorum(health.futureVoters(0) + 1, started);
        boolean second = started == 1 && then.voters() == 2;
        return second || then.tolerates() >= 0
                ? ""
                : "of " + health.futureVoters(0) + " members only " + started
                        + " have started; start or remove the unstarted members first";
    }

    Plan remove(MemberHealth leaving) {
        String what = "remove " + leaving.label();
        if (!leaving.voter()) {
            String end = leaving.started()
                    ? ends(leaving)
                    : "the unstarted member is removed; a peer started for it is rejected";
            return new Plan(what, List.of(end), now, List.of(now), now, "");
        }
        Quorum then = now.without(leaving.responsive());
        List<String> steps = new ArrayList<>();
        if (leaving.isLeader()) {
            steps.add("it is the leader: leadership moves to another voter first");
        }
        steps.add("one joint-consensus step from " + now.voters() + " voters to " + then.voters());
        steps.add(ends(leaving));
        return new Plan(what, steps, now, List.of(now, then), then, checkRemove(leaving, then));
    }

    private static String ends(MemberHealth leaving) {
        return "the peer of " + leaving.label() + " exits with code 4 as soon as it learns of its removal";
    }

    private String checkRemove(MemberHealth leaving, Quorum then) {
        Quorum started = new Quorum(health.futureVoters(leaving.id()), health.started(leaving.id()));
        if (then.voters() == 0) {
            return leaving.label() + " is the only voter";
        }
        if (started.tolerates() < 0) {
            return "of the " + started.voters() + " members left only " + started.responding()
                    + " have started; start or remove the unstarted members first";
        }
        if (then.tolerates() < 0) {
            return "writes would stop: of the " + then.voters() + " voters left only " + then.responding()
                    + " respond; restart, replace or remove " + String.join(", ", health.down()) + " first";
        }
        return "";
    }

    Plan promote(MemberHealth learner) {
        Quorum then = now.with(learner.responsive());
        String refusal = learner.voter()
                ? learner.label() + " is already a voter"
                : !learner.started() ? learner.label() + " has not joined yet" : checkUnstarted();
        return new Plan(
                "promote " + learner.label(),
                List.of("if it has caught up, it is promoted in one joint-consensus step; otherwise nothing changes"),
                now,
                List.of(now, then),
                then,
                refusal);
    }

    /** @param urls the new peer URLs; the other members will reach the peer at the first URL */
    Plan update(MemberHealth member, List<String> urls) {
        String what = "update " + member.label();
        String listed = "its peer URLs become " + String.join(",", urls);
        boolean stays = !member.member().peerUrls().isEmpty()
                && member.member().peerUrls().get(0).equals(urls.get(0));
        if (stays || !member.started()) {
            return new Plan(what, List.of(listed), now, List.of(now), now, "");
        }
        List<String> steps = new ArrayList<>();
        if (member.isLeader() && now.voters() > 1) {
            steps.add("it is the leader: leadership moves to another voter first");
        }
        steps.add(listed + ", and the others reach the peer there from then on");
        steps.add(
                "you restart it with its data directory and the new --listen-peer-urls; until then it counts as down");
        Quorum moving = member.voter() ? now.without(member.responsive()).with(false) : now;
        return new Plan(what, steps, now, List.of(moving), now, checkMove(member, moving));
    }

    private String checkMove(MemberHealth member, Quorum moving) {
        return !member.voter() || now.voters() == 1 || moving.tolerates() >= 0
                ? ""
                : "writes would stop until the peer is started there: of " + moving.voters() + " voters only "
                        + moving.responding() + " would respond; "
                        + (health.down().isEmpty()
                                ? "add a voter first"
                                : "restart or replace " + String.join(", ", health.down()) + " first");
    }

    Plan replace(MemberHealth leaving, String name, String urls) {
        Quorum then = leaving.voter() ? now.without(leaving.responsive()).with(true) : now;
        List<String> steps = new ArrayList<>();
        steps.add(name + " is added as a learner at " + urls + ", unless it is already a member");
        steps.add(START);
        if (leaving.isLeader()) {
            steps.add("another voter takes over from " + leaving.label());
        }
        Quorum between = leaving.responsive() ? now.with(true) : now.without(false);
        steps.add(swap(leaving, name));
        steps.add(ends(leaving));
        List<Quorum> during = leaving.voter() ? List.of(now, between, then) : List.of(now);
        return new Plan("replace " + leaving.label() + " with " + name, steps, now, during, then, "");
    }

    private static String swap(MemberHealth leaving, String name) {
        String removal = leaving.label() + " is removed";
        if (!leaving.voter()) {
            return removal;
        }
        return leaving.responsive()
                ? name + " is promoted, and then " + removal
                : removal + ", and then " + name + " is promoted";
    }

    /**
     * What a membership change does.
     *
     * @param what the change, in words
     * @param steps what happens, in order
     * @param before the majority that counts now
     * @param during the majorities that count while the change is made
     * @param after the majority that counts afterwards
     * @param refusal why the cluster would reject the change; empty if it would not
     */
    record Plan(String what, List<String> steps, Quorum before, List<Quorum> during, Quorum after, String refusal) {
        void print(Console console) {
            console.line(what);
            for (int i = 0; i < steps.size(); i++) {
                console.line("  " + (i + 1) + ". " + steps.get(i));
            }
            Table table = new Table("stage", "voters", "responding", "tolerated failures");
            row(table, "before", List.of(before));
            row(table, "during", during);
            row(table, "after", List.of(after));
            table.printColumns(console);
        }

        private static void row(Table table, String stage, List<Quorum> quorums) {
            table.row(stage, range(quorums, Quorum::voters), range(quorums, Quorum::responding), tolerates(quorums));
        }

        private static String range(List<Quorum> quorums, ToIntFunction<Quorum> count) {
            IntSummaryStatistics counts = quorums.stream().mapToInt(count).summaryStatistics();
            return counts.getMin() + (counts.getMin() == counts.getMax() ? "" : " to " + counts.getMax());
        }

        Json json() {
            return new Json()
                    .put("change", what)
                    .put("steps", steps)
                    .put("before", stage(List.of(before)))
                    .put("during", stage(during))
                    .put("after", stage(List.of(after)))
                    .put("allowed", refusal.isEmpty())
                    .putUnlessEmpty("refusal", refusal);
        }

        private static Json stage(List<Quorum> quorums) {
            return new Json()
                    .put("voters", quorums.stream().map(Quorum::voters).toList())
                    .put("responding", quorums.stream().map(Quorum::responding).toList())
                    .put("tolerated_failures", tolerates(quorums));
        }

        /** Failures tolerated by the weakest quorum. Never negative, as in {@code cairn status}. */
        private static int tolerates(List<Quorum> quorums) {
            return Math.max(
                    0, quorums.stream().mapToInt(Quorum::tolerates).min().orElse(0));
        }
    }
}
