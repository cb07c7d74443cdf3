package io.cairn.cli.traffic;

import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Polls all members, skipping those that fail. */
final class PeerPoll {
    private final List<Peer> peers;
    private final Console console;
    private final Set<Peer> failing = new HashSet<>();

    private boolean complete = true;

    PeerPoll(CairnClient client, Console console) {
        this.peers = Peers.all(client);
        this.console = console;
    }

    /**
     * Returns the responses. Warns when a member starts failing.
     *
     * @throws CliException if all members fail
     */
    <T> Map<Peer, T> query(Function<String, CompletableFuture<T>> call) {
        List<Response<T>> responses = Peers.query(Peers.endpoints(peers), call);
        if (responses.stream().noneMatch(Response::isSuccess)) {
            throw new CliException(responses.get(0).error());
        }
        Map<Peer, T> byPeer = new LinkedHashMap<>();
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            if (responses.get(i) instanceof Response.Success<T> given) {
                byPeer.put(peer, given.value());
                failing.remove(peer);
            } else if (failing.add(peer)) {
                complete &= !peer.started();
                console.error("Warning: no data from " + peer.label() + ": "
                        + responses.get(i).error());
            }
        }
        return byPeer;
    }

    /** Returns an error code if any started member has failed to respond in any round. */
    int exitCode() {
        return complete ? ExitCode.OK : ExitCode.ERROR;
    }

    /** Flushes the output and waits for the next round. */
    void pause(Duration duration) {
        console.deliver();
        try {
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(ExitCode.INTERRUPTED, "interrupted");
        }
    }
}
