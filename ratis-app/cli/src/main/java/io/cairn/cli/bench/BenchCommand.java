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
            "Benchmarks Cairn or etcd with closed-loop clients over the etcd API",
            "mixed is four gets for each put; range reads 1000 keys; list puts a key, then reads all in pages of 500.",
            "watch counts a put once 100 watchers have received it; renew renews leases; login logs in as --user.",
            "fill writes every key of --key-space once, up to 128 or 1 MiB in a transaction, and reports the time.",
            "Writes keys under --key-prefix and leaves them there."
        })
public final class BenchCommand extends CliCommand {
    @Parameters(
            index = "0",
            paramLabel = "put|get|txn|mixed|range|list|watch|renew|login|fill",
            description = "the workload")
    private BenchPlan.Kind kind = BenchPlan.Kind.put;

    @Option(names = "--clients", paramLabel = "N", description = "requests in flight; default: 1")
    private int clients = 1;

    @Option(
            names = "--conns",
            paramLabel = "N",
            description = "connections, spread over the endpoints; default: as many as clients, at most 16")
    private int conns;

    @Option(names = "--duration", paramLabel = "DURATION", description = "length of the measurement; default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(names = "--warmup", paramLabel = "DURATION", description = "warm-up before the measurement; default: 2s")
    private Duration warmup = Duration.ofSeconds(2);

    @Option(names = "--val-size", paramLabel = "BYTES", description = "size of values; default: 256")
    private int valueSize = 256;

    @Option(names = "--key-space", paramLabel = "N", description = "number of keys, accessed at random; default: 10000")
    private int keySpace = 10000;

    @Option(names = "--key-prefix", paramLabel = "TEXT", description = "prefix of all keys; default: bench/")
    private String keyPrefix = "bench/";

    @Option(names = "--rate", paramLabel = "N", description = "total requests per second; 0 for no limit")
    private int rate;

    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            description = "consistency of reads: linearizable or serializable; default: l")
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
