package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.Header;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "defrag", description = "Defragments the stores of the peers at the given endpoints")
public final class DefragCommand extends ClientCommand {
    @Option(names = "--cluster", description = "use all endpoints from the cluster member list")
    private boolean cluster;

    /**
     * The minimum timeout of a defragmentation. Rewriting a large store takes longer than the default timeout of a
     * request.
     */
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(1);

    @Override
    protected int run(CairnClient client) {
        Duration given = globals().commandTimeout();
        Duration timeout = given.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : given;
        List<String> skipped = new ArrayList<>();
        List<String> endpoints =
                cluster ? Peers.clientUrls(client.members().list().members(), skipped::add) : client.endpoints();
        skipped.forEach(console()::error);
        int exitCode = skipped.isEmpty() ? ExitCode.OK : ExitCode.ERROR;
        for (String endpoint : endpoints) {
            long start = System.nanoTime();
            Response<Header> response =
                    Peers.query(endpoint, e -> client.maintenance().async().defragment(e, timeout));
            String took = ". took " + GoDuration.format(Duration.ofNanos(System.nanoTime() - start));
            if (response.isSuccess()) {
                console().line("Finished defragmenting etcd member[" + endpoint + "]" + took);
            } else {
                console()
                        .error("Failed to defragment etcd member[" + endpoint + "]" + took + ". (" + response.error()
                                + ")");
                exitCode = ExitCode.ERROR;
            }
        }
        return exitCode;
    }
}
