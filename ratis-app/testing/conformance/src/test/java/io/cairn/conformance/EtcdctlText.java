package io.cairn.conformance;

import io.cairn.testkit.Etcdctl;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** etcdctl output without server-specific values: the text counterpart of {@link Normalizer}. */
final class EtcdctlText {
    /** Patterns for server-specific numbers, and their placeholders. */
    private static final List<String[]> OWN = List.of(
            new String[] {"127\\.0\\.0\\.1:\\d+", "HOST:PORT"},
            new String[] {
                "\"(cluster_id|member_id|ID|id|leader|lease|raft_term|raftTerm|raftIndex|raftAppliedIndex)\":-?[1-9]\\d*",
                "\"$1\":1"
            },
            new String[] {"\"(dbSize|dbSizeInUse|dbSizeQuota)\":\\d+", "\"$1\":1"},
            new String[] {
                "\"(ClusterID|MemberID|RaftTerm|ID|Leader|DBSize|DBSizeInUse|DBSizeQuota|RaftIndex|RaftAppliedIndex)\" : \\d+",
                "\"$1\" : 1"
            },
            new String[] {"\"version\":\"[^\"]+\"", "\"version\":\"V\""},
            new String[] {"\"Version\" : \"[^\"]+\"", "\"Version\" : \"V\""},
            new String[] {"\"took\":\"[^\"]+\"", "\"took\":\"T\""},
            new String[] {"took (= )?[0-9.]+(ns|µs|Âµs|ms|s)", "took T"},
            new String[] {"remaining\\(\\d+s\\)", "remaining(T)"},
            new String[] {"\"ttl\":[1-9]\\d*", "\"ttl\":1"},
            // This pattern for hexadecimal ids comes last, because it also matches short decimal ids. Only one random
            // id in 250 million has fewer than ten digits.
            new String[] {"\\b[0-9a-f]{10,16}\\b", "ID"});

    /** Rows of endpoint status. Most columns are server-specific; the leader and learner flags are kept. */
    private static final Pattern STATUS = Pattern.compile(
            "HOST:PORT, ID, [0-9.]+, [0-9.]+, SIZE, SIZE, \\d+%, SIZE, (\\w+), (\\w+), \\d+, \\d+, \\d+, "
                    .replace("SIZE", "[0-9.]+ [kMG]?B"));

    private static final Pattern STATUS_TABLE = Pattern.compile("\\S+ HOST:PORT .*");

    /** Members come in the order of their ids. */
    private static final Pattern MEMBERS = Pattern.compile("(?<=\"members\":\\[)\\{.*\\}(?=\\])");

    private static final Pattern INITIAL_CLUSTER = Pattern.compile("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]*");
    private static final Pattern MEMBER_ROWS = Pattern.compile("(?m)(^ID, \\w+, .*\\R)+");

    private EtcdctlText() {}

    static String of(Etcdctl.Run run) {
        return of("exit code " + run.exitCode() + "\n" + run.out() + "---- standard error\n" + run.err());
    }

    static String of(String printed) {
        // Client log lines carry timestamps, and the error that follows repeats their content.
        String text = printed.replaceAll("(?m)^\\{\"level\":\"(warn|info)\".*\\R", "");
        for (String[] own : OWN) {
            text = text.replaceAll(own[0], own[1]);
        }
        // Column widths depend on the content.
        text = text.replaceAll("(-|\u00e2\u0094\u0080){3,}", "--").replaceAll(" {2,}", " ");
        text = STATUS.matcher(text).replaceAll("STATUS, $1, $2, ");
        text = STATUS_TABLE.matcher(text).replaceAll("| STATUS |");
        text = MEMBERS.matcher(text).replaceAll(found -> sorted(found, "(?<=\\}),(?=\\{)", ","));
        text = INITIAL_CLUSTER.matcher(text).replaceAll(found -> sorted(found, ",", ","));
        return MEMBER_ROWS.matcher(text).replaceAll(found -> sorted(found, "\\R", "\n") + "\n");
    }

    private static String sorted(MatchResult found, String separator, String joiner) {
        return Matcher.quoteReplacement(
                Arrays.stream(found.group().split(separator)).sorted().collect(Collectors.joining(joiner)));
    }
}
