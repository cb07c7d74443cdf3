package io.cairn.cli.bench;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "bench",
        description = {
            "Benchmarks a Cairn or etcd cluster through the etcd API",
            "",
            "Each client sends its next request when the previous request has completed. The benchmark"
                    + " writes keys under --key-prefix and does not delete them.",
            "",
            "Workloads:",
            "  put    puts a random key",
            "  get    gets a random key",
            "  txn    runs a transaction with one comparison, one put and one get",
            "  mixed  sends four gets for each put",
            "  range  reads a range of 1000 keys",
            "  list   puts a key, then reads all keys in pages of 500",
            "  watch  puts a key and waits until 100 watchers have received it",
            "  renew  renews a lease",
            "  login  logs in as --user",
            "  fill   writes every key of --key-space once, in transactions of up to",
            "         128 keys or 1 MiB, and reports the total time",
            "",
            "Example:",
            "  cairn bench put --clients=64 --duration=30s"
        })
public final class BenchCommand extends CliCommand {
    @Parameters(
            index = "0",
            paramLabel = "put|get|txn|mixed|range|list|watch|renew|login|fill",
            description = "workload to run")
    private BenchPlan.Kind kind = BenchPlan.Kind.put;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "number of concurrent clients, each with one request in flight (default: 1)")
    private int clients = 1;

    @Option(
            names = "--conns",
            paramLabel = "N",
            description = "number of connections, distributed across the endpoints (default: one per client, at most"
                    + " 16)")
    private int conns;

    @Option(names = "--duration", paramLabel = "DURATION", description = "duration of the measurement (default: 10s)")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warmup",
            paramLabel = "DURATION",
            description = "duration of the warm-up before the measurement (default: 2s)")
    private Duration warmup = Duration.ofSeconds(2);

    @Option(names = "--val-size", paramLabel = "BYTES", description = "size of each value in bytes (default: 256)")
    private int valueSize = 256;

    @Option(
            names = "--key-space",
            paramLabel = "N",
            description = "number of keys, accessed at random (default: 10000)")
    private int keySpace = 10000;

    @Option(names = "--key-prefix", paramLabel = "TEXT", description = "prefix of all keys (default: bench/)")
    private String keyPrefix = "bench/";

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "total requests per second across all clients (default: 0, which means no limit)")
    private int rate;

    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            description = "read consistency, linearizable (l) or serializable (s) (default: l)")
    private String consistency = "l";

    @Override
    protected int run() {
        BenchPlan plan = plan();
        Bench bench = new Bench(plan);
        if (plan.kind() == BenchPlan.Kind.fill) {
            BenchFill.Filled filled = bench.fill();
            output(filled::json, () -> filled.print(console()));
            return ExitCode.OK;
        }
        BenchRecorder.Result result = bench.run();
        output(result::json, () -> result.print(console()));
        if (result.done() == 0) {
            throw new CliException("no request succeeded: " + result.lastError());
        }
        return ExitCode.OK;
    }

    private BenchPlan plan() {
        boolean serializable = switch (consistency) {
            case "l" -> false;
            case "s" -> true;
            default -> throw new CliException(ExitCode.BAD_FEATURE, "unknown consistency flag \"" + consistency + "\"");
        };
        positive("--clients", clients);
        positive("--key-space", keySpace);
        if (conns < 0 || valueSize < 0 || rate < 0) {
            throw badArguments("--conns, --val-size and --rate must not be negative");
        }
        return new BenchPlan(
                kind,
                globals().endpoints(),
                clients,
                conns == 0 ? Math.min(clients, BenchPlan.DEFAULT_CONNS_MAX) : conns,
                warmup,
                duration,
                valueSize,
                keySpace,
                keyPrefix,
                rate,
                serializable,
                globals().commandTimeout(),
                globals().access().tls(),
                globals().access().credentials());
    }

    private static void positive(String flag, int value) {
        if (value <= 0) {
            throw badArguments(flag + " must be positive");
        }
    }
}
