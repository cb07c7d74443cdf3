package io.cairn.cli.status;

import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * A problem that needs an operator's attention.
 *
 * @param member the member's name; empty for a cluster-wide problem
 * @param rule an identifier of the cause, which scripts can match; empty if the problem has none
 * @param problem what is wrong, phrased to follow the member's name
 * @param advice what to do
 */
record Finding(String member, String rule, String problem, String advice) {
    /** The rule for a member whose link to other members is down, or so poor that the member cannot keep up. */
    static final String NETWORK = "network";

    Finding(String member, String problem, String advice) {
        this(member, "", problem, advice);
    }

    /** Formats a duration for a finding, in whole seconds. */
    static String seconds(Duration duration) {
        return GoDuration.format(duration.truncatedTo(ChronoUnit.SECONDS));
    }
}
