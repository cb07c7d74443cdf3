package io.cairn.cli.status;

import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * A problem that needs an operator's attention.
 *
 * @param member the member's name; empty for a cluster-wide problem
 * @param problem what is wrong, phrased to follow the member's name
 * @param advice what to do
 */
record Finding(String member, String problem, String advice) {
    /** Formats a duration for a finding, in whole seconds. */
    static String seconds(Duration duration) {
        return GoDuration.format(duration.truncatedTo(ChronoUnit.SECONDS));
    }
}
