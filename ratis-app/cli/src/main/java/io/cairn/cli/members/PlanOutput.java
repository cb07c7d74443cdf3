package io.cairn.cli.members;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.admin.MemberPlan;
import io.cairn.client.admin.MemberPlan.Quorum;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Formats the leader's plan for a membership change.
 *
 * @param change a description of the change
 */
record PlanOutput(String change, MemberPlan plan) {
    /** Returns why the change would be rejected, or an empty string if it would be accepted. */
    String rejection() {
        return plan.detail().isEmpty() ? plan.error() : plan.detail();
    }

    void print(Console console) {
        console.line(change);
        for (int i = 0; i < plan.steps().size(); i++) {
            console.line("  " + (i + 1) + ". " + plan.steps().get(i));
        }
        Table table = new Table("stage", "voters", "in sync", "tolerated failures");
        row(table, "before", before());
        row(table, "during", plan.quorums());
        row(table, "after", after());
        table.printColumns(console);
    }

    Json json() {
        return new Json()
                .put("change", change)
                .put("steps", plan.steps())
                .put("before", stage(before()))
                .put("during", stage(plan.quorums()))
                .put("after", stage(after()))
                .put("allowed", plan.isAllowed())
                .putUnlessEmpty("refusal", rejection());
    }

    private List<Quorum> before() {
        return List.of(plan.quorums().get(0));
    }

    private List<Quorum> after() {
        return List.of(plan.quorums().get(plan.quorums().size() - 1));
    }

    private static void row(Table table, String stage, List<Quorum> quorums) {
        table.row(stage, range(quorums, Quorum::voters), range(quorums, Quorum::inSync), tolerated(quorums));
    }

    private static String range(List<Quorum> quorums, ToIntFunction<Quorum> count) {
        IntSummaryStatistics counts = quorums.stream().mapToInt(count).summaryStatistics();
        return counts.getMin() + (counts.getMin() == counts.getMax() ? "" : " to " + counts.getMax());
    }

    private static Json stage(List<Quorum> quorums) {
        return new Json()
                .put("voters", quorums.stream().map(Quorum::voters).toList())
                .put("responding", quorums.stream().map(Quorum::inSync).toList())
                .put("tolerated_failures", tolerated(quorums));
    }

    /** Returns the number of failures that the weakest of the quorums tolerates. */
    private static int tolerated(List<Quorum> quorums) {
        return quorums.stream().mapToInt(Quorum::toleratedFailures).min().orElse(0);
    }
}
