package io.cairn.cli.traffic;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.cli.text.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Traffic.Group;
import io.cairn.client.admin.Traffic.Load;
import io.cairn.client.admin.Traffic.LoadRow;
import io.cairn.client.admin.Traffic.Recording;
import io.cairn.common.ByteSize;
import io.cairn.common.Bytes;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "top",
        description = {
            "Shows live request statistics for the cluster",
            "",
            "Groups the requests to all members by key prefix, key, user, client or method.",
            "",
            "Example:",
            "  cairn top --by=client --sort-by=bytes"
        })
public final class TopCommand extends ClientCommand {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

    /**
     * The maximum refresh interval. It must stay below 30 s, after which a peer discards a recording that has not been
     * polled.
     */
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(20);

    private static final String CLEAR_SCREEN = "\u001b[H\u001b[J";

    @Option(
            names = "--by",
            paramLabel = "FIELD",
            description = "group by prefix (default), key, user, client or method")
    private String by = "prefix";

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "number of path segments in a prefix. For example, /registry/pods/ has 2 (default: 2)")
    private int depth = 2;

    @Option(names = "--sort-by", paramLabel = "FIELD", description = "sort by requests (default), bytes or latency")
    private String sortBy = "requests";

    @Option(names = "--limit", paramLabel = "N", description = "maximum number of rows (default: 20)")
    private int limit = 20;

    @Option(names = "--interval", paramLabel = "DURATION", description = "refresh interval, 100ms to 20s (default: 2s)")
    private Duration interval = Duration.ofSeconds(2);

    @Option(names = "--once", description = "measure for one interval, print the result and exit")
    private boolean once;

    @Override
    protected void check() {
        group();
        order();
        if (depth < 1 || limit < 1) {
            throw badArguments("--depth and --limit must be at least 1");
        }
        if (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
            throw badArguments("--interval must be 100ms to 20s");
        }
    }

    private Group group() {
        try {
            return Group.valueOf(by.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.BAD_FEATURE, "--by must be prefix, key, user, client or method");
        }
    }

    private Comparator<LoadRate> order() {
        return switch (sortBy) {
            case "requests" -> Comparator.comparingDouble(LoadRate::requests);
            case "bytes" -> Comparator.comparingDouble(rate -> rate.received() + rate.sent());
            case "latency" -> Comparator.comparing(LoadRate::mean);
            default -> throw new CliException(ExitCode.BAD_FEATURE, "--sort-by must be requests, bytes or latency");
        };
    }

    @Override
    protected int run(CairnClient client) {
        PeerPoll peers = new PeerPoll(client, console());
        Recording<Load> recording = client.traffic().top(group(), depth);
        peers.query(endpoint -> recording.poll(endpoint, false));
        do {
            peers.pause(interval);
            show(peers.query(endpoint -> recording.poll(endpoint, once)));
        } while (!once);
        return peers.exitCode();
    }

    private void show(Map<Peer, Load> loads) {
        Collection<LoadRate> all = LoadRate.merge(loads.values());
        List<LoadRate> top =
                all.stream().sorted(order().reversed()).limit(limit).toList();
        if (wantsJson()) {
            print(top.stream().map(TopCommand::json).toList());
            return;
        }
        if (!once) {
            console().out().print(Terminal.isStandardOutput() ? CLEAR_SCREEN : "\n");
        }
        String names = loads.keySet().stream().map(Peer::label).collect(Collectors.joining(", "));
        console()
                .line(decimal(all.stream().mapToDouble(LoadRate::requests).sum()) + " requests per second on " + names);
        printColumns(table(top));
    }

    private Table table(List<LoadRate> rates) {
        Table table = new Table(by, "requests/s", "errors/s", "received/s", "sent/s", "mean", "max");
        for (LoadRate rate : rates) {
            table.row(
                    Printable.of(rate.name().toByteArray()),
                    decimal(rate.requests()),
                    decimal(rate.errors()),
                    ByteSize.format(Math.round(rate.received())),
                    ByteSize.format(Math.round(rate.sent())),
                    latency(rate.mean()),
                    latency(rate.max()));
        }
        return table;
    }

    private static Json json(LoadRate rate) {
        return new Json()
                .put("name", Printable.of(rate.name().toByteArray()))
                .put("requests_per_second", rate.requests())
                .put("errors_per_second", rate.errors())
                .put("received_bytes_per_second", Math.round(rate.received()))
                .put("sent_bytes_per_second", Math.round(rate.sent()))
                .put("mean_micros", TimeUnit.MICROSECONDS.convert(rate.mean()))
                .put("max_micros", TimeUnit.MICROSECONDS.convert(rate.max()));
    }

    private static String latency(Duration took) {
        return took.isZero() ? "" : GoDuration.format(took.truncatedTo(ChronoUnit.MICROS));
    }

    private static String decimal(double number) {
        return String.format(Locale.ROOT, "%.1f", number);
    }

    /**
     * A row of {@code cairn top}. Requests, errors and bytes are rates per second. Each peer measures over a different
     * period, so only the peers' rates can be summed, and not their counts.
     *
     * @param timed the number of requests whose latencies are summed in {@code total}
     */
    record LoadRate(
            Bytes name,
            double requests,
            double errors,
            double received,
            double sent,
            long timed,
            Duration total,
            Duration max) {
        private static final double NANOS_PER_SECOND = 1e9;

        /** Returns one row per name, summed over all peers. */
        static Collection<LoadRate> merge(Collection<Load> peers) {
            Map<Bytes, LoadRate> rates = new TreeMap<>();
            for (Load load : peers) {
                double seconds = load.period().toNanos() / NANOS_PER_SECOND;
                load.rows().forEach(row -> rates.merge(row.name(), of(row, seconds), LoadRate::plus));
            }
            return rates.values();
        }

        private static LoadRate of(LoadRow row, double seconds) {
            return new LoadRate(
                    row.name(),
                    row.requests() / seconds,
                    row.errors() / seconds,
                    row.receivedBytes() / seconds,
                    row.sentBytes() / seconds,
                    row.timed(),
                    row.total(),
                    row.max());
        }

        private LoadRate plus(LoadRate other) {
            return new LoadRate(
                    name,
                    requests + other.requests,
                    errors + other.errors,
                    received + other.received,
                    sent + other.sent,
                    timed + other.timed,
                    total.plus(other.total),
                    max.compareTo(other.max) > 0 ? max : other.max);
        }

        Duration mean() {
            return timed == 0 ? Duration.ZERO : total.dividedBy(timed);
        }
    }
}
