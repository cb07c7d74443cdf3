package io.cairn.cli.command;

import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** A command that queries the connected peer, or with {@code --cluster} all members, and lists the responses. */
public abstract class PeerQueryCommand<T> extends ClientCommand {
    @Option(names = "--cluster", description = "query all members instead of only the connected peer")
    private boolean cluster;

    private final Table table;
    private final List<Json> list = new ArrayList<>();

    protected PeerQueryCommand(String... columns) {
        this.table = new Table(columns);
    }

    /** Returns the function that queries one endpoint. */
    protected abstract Function<String, CompletableFuture<T>> call(CairnClient client);

    /** Adds one response to both output formats. */
    protected abstract void add(Peer peer, T response, Table rows, List<Json> objects);

    @Override
    protected final int run(CairnClient client) {
        int exitCode = ExitCode.OK;
        List<Peer> peers = Peers.chosen(client, cluster);
        List<Response<T>> responses = Peers.query(Peers.endpoints(peers), call(client));
        for (int i = 0; i < peers.size(); i++) {
            if (responses.get(i) instanceof Response.Success<T> given) {
                add(peers.get(i), given.value(), table, list);
            } else {
                console()
                        .error("Error: " + peers.get(i).label() + ": "
                                + responses.get(i).error());
                exitCode = ExitCode.ERROR;
            }
        }
        output(list, table);
        return exitCode;
    }
}
