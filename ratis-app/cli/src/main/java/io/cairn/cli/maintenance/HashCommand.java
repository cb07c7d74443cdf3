package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Status.EtcdStatus;
import io.cairn.client.admin.Status.KvHash;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;

@Command(
        name = "hash",
        description = {
            "Compares the key-value hashes of all members at their newest common revision",
            "Exits with 0 only if every member responds and all hashes are equal."
        })
public final class HashCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        List<Peer> peers = Peers.all(client);
        List<String> endpoints = peers.stream().map(Peer::endpoint).toList();
        long revision = lowestRevision(Peers.query(endpoints, client.status().async()::etcd));
        List<Response<KvHash>> responses =
                Peers.query(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
        boolean equal = equal(responses);
        if (wantsJson()) {
            List<Json> members = new ArrayList<>();
            for (int i = 0; i < peers.size(); i++) {
                members.add(json(peers.get(i), responses.get(i)));
            }
            print(new Json().put("equal", equal).put("revision", revision).put("members", members));
        } else {
            Table table = new Table("name", "endpoint", "revision", "hash");
            for (int i = 0; i < peers.size(); i++) {
                Peer peer = peers.get(i);
                String hash = responses.get(i).either(given -> Long.toString(given.hash()), error -> error);
                table.row(peer.name(), peer.endpoint(), Long.toString(revision), hash);
            }
            printColumns(table);
        }
        if (!equal) {
            throw new CliException(ExitCode.ERROR, why(responses));
        }
        return ExitCode.OK;
    }

    private static long lowestRevision(List<Response<EtcdStatus>> responses) {
        return responses.stream()
                .filter(Response::isSuccess)
                .mapToLong(response -> response.either(status -> status.header().revision(), error -> 0L))
                .min()
                .orElseThrow(
                        () -> new CliException(ExitCode.ERROR, responses.get(0).error()));
    }

    private static boolean equal(List<Response<KvHash>> responses) {
        Set<Long> hashes = new HashSet<>();
        responses.forEach(response -> hashes.add(response.either(KvHash::hash, error -> -1L)));
        return hashes.size() == 1 && responses.stream().allMatch(Response::isSuccess);
    }

    private static String why(List<Response<KvHash>> responses) {
        return responses.stream().allMatch(Response::isSuccess)
                ? "the hashes differ"
                : "not every member returned a hash";
    }

    private static Json json(Peer peer, Response<KvHash> response) {
        Json json = new Json()
                .put("name", peer.name())
                .put("id", Long.toHexString(peer.id()))
                .put("endpoint", peer.endpoint());
        return response.either(
                hash -> json.put("hash", hash.hash()).put("compact_revision", hash.compactRevision()),
                error -> json.put("error", error));
    }
}
