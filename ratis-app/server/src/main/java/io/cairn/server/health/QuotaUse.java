package io.cairn.server.health;

import io.cairn.api.admin.Finding;
import io.cairn.api.admin.UserDataSize;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One kind of data that counts against the quota.
 *
 * @param advice how an operator frees its space
 */
record QuotaUse(String name, long bytes, String advice) {
    /** Returns a finding that lists the kinds of data by size, and advises how to shrink the largest. */
    static Finding finding(long used, long quota, UserDataSize data) {
        List<QuotaUse> uses = Stream.of(
                        new QuotaUse(
                                "keys and their history",
                                used
                                        - data.getLogQuotaBytes()
                                        - data.getMachineQuotaBytes()
                                        - data.getIdempotencyQuotaBytes(),
                                "delete keys and compact"),
                        new QuotaUse(
                                "logs",
                                data.getLogQuotaBytes(),
                                "trim logs or set their retention (cairn log list), and look for cursors that block"
                                        + " retention (cairn log cursor list)"),
                        new QuotaUse(
                                "the state machine",
                                data.getMachineQuotaBytes(),
                                "submit commands that delete the state machine's keys (cairn machine keys)"),
                        new QuotaUse(
                                "idempotency keys",
                                data.getIdempotencyQuotaBytes(),
                                retentionAdvice(data.getIdempotencyAgeMs())))
                .sorted(Comparator.comparingLong(QuotaUse::bytes).reversed())
                .toList();
        String shares = uses.stream()
                .filter(use -> use.bytes > 0)
                .map(use -> use.name + " " + ByteSize.format(use.bytes))
                .collect(Collectors.joining(", "));
        Finding finding = Rule.QUOTA_ALMOST_USED.ofPeer("has " + ByteSize.format(used) + " of data, its quota is "
                + ByteSize.format(quota) + " (" + shares + ")");
        return finding.toBuilder()
                .setAdvice(uses.get(0).advice + ", or " + finding.getAdvice())
                .build();
    }

    /**
     * Advises a retention of half the age of the oldest idempotency key, which frees about half of the space if the
     * write rate was steady.
     */
    private static String retentionAdvice(long oldestAgeMillis) {
        Duration half = Duration.ofMillis(oldestAgeMillis / 2).truncatedTo(ChronoUnit.MINUTES);
        return "remove the older idempotency keys with `cairn idempotency-keys --retention="
                + GoDuration.format(half.isZero() ? Duration.ofSeconds(1) : half)
                + "` if no client repeats a write after that time";
    }
}
