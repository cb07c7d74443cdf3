package io.cairn.cli.traffic;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Traffic.Recording;
import io.cairn.client.admin.Traffic.Request;
import io.cairn.client.admin.Traffic.RequestLog;
import io.cairn.common.Bytes;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "requests",
        description = {
            "Prints live requests from all members",
            "",
            "Values are not printed. The peers record requests only while this command is running.",
            "",
            "Example:",
            "  cairn requests --prefix=/app/ --duration=30s"
        })
public final class RequestsCommand extends ClientCommand {
    /**
     * The time between polls. It is short enough for the output to feel live, and to drain the peers' buffers before
     * most workloads fill them.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "show only requests that access keys with this prefix")
    private String prefix = "";

    @Option(
            names = "--from-client",
            paramLabel = "IP[:PORT]",
            description = "show only requests from this client address")
    private String address = "";

    @Option(names = "--from-user", paramLabel = "NAME", description = "show only requests from this user")
    private String user = "";

    @Option(names = "--limit", paramLabel = "N", description = "exit after this many requests (default: 1000)")
    private long limit = 1000;

    @Option(names = "--duration", paramLabel = "DURATION", description = "exit after this time (default: 10m)")
    private Duration duration = Duration.ofMinutes(10);

    private record Line(Peer peer, Request request) {}

    @Override
    protected void check() {
        rejectTableFormat();
        if (limit < 1 || duration.isNegative() || duration.isZero()) {
            throw badArguments("--limit and --duration must be positive");
        }
    }

    @Override
    protected int run(CairnClient client) {
        PeerPoll peers = new PeerPoll(client, console());
        Recording<RequestLog> recording = client.traffic().requests(Bytes.utf8(prefix), address, user);
        peers.query(endpoint -> recording.poll(endpoint, false));
        long since = System.nanoTime();
        long left = limit;
        while (left > 0 && duration.compareTo(Duration.ofNanos(System.nanoTime() - since)) > 0) {
            peers.pause(POLL_INTERVAL);
            left -= show(peers.query(endpoint -> recording.poll(endpoint, false)), left);
        }
        show(peers.query(endpoint -> recording.poll(endpoint, true)), left);
        return peers.exitCode();
    }

    /** Prints the requests, and returns how many were printed. */
    private long show(Map<Peer, RequestLog> logs, long atMost) {
        List<Line> lines = new ArrayList<>();
        logs.forEach((peer, log) -> {
            log.requests().forEach(request -> lines.add(new Line(peer, request)));
            if (log.dropped() > 0) {
                console()
                        .error("Warning: " + peer.label() + " dropped " + log.dropped()
                                + " requests; narrow the filter");
            }
        });
        lines.sort(Comparator.comparing(line -> line.request().author().time()));
        lines.stream()
                .limit(atMost)
                .map(line -> wantsJson() ? Json.text(json(line)) : text(line))
                .forEach(console()::line);
        return Math.min(atMost, lines.size());
    }

    private static String text(Line line) {
        Request request = line.request();
        String end = request.rangeEnd().isEmpty()
                ? ""
                : ".." + Printable.of(request.rangeEnd().toByteArray());
        return Stream.of(
                        request.author().time().toString(),
                        line.peer().label(),
                        request.author().client(),
                        Printable.of(request.author().user()),
                        request.method(),
                        Printable.of(request.key().toByteArray()) + end,
                        request.code(),
                        "received=" + request.receivedBytes(),
                        "sent=" + request.sentBytes(),
                        "took=" + GoDuration.format(request.took().truncatedTo(ChronoUnit.MICROS)))
                .map(field -> field.isEmpty() ? "-" : field)
                .collect(Collectors.joining(" "));
    }

    private static Json json(Line line) {
        Request request = line.request();
        return new Json()
                .put("time", request.author().time().toString())
                .put("peer", line.peer().label())
                .put("client", request.author().client())
                .put("user", request.author().user())
                .put("method", request.method())
                .put("key", Printable.of(request.key().toByteArray()))
                .put("range_end", Printable.of(request.rangeEnd().toByteArray()))
                .put("code", request.code())
                .put("received_bytes", request.receivedBytes())
                .put("sent_bytes", request.sentBytes())
                .put("took_micros", TimeUnit.MICROSECONDS.convert(request.took()));
    }
}
