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
        List<String> endpoints = Peers.endpoints(peers);
        long revision = lowestRevision(Peers.query(endpoints, client.status().async()::etcd));
        List<Response<KvHash>> responses =
                Peers.query(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
        boolean complete = responses.stream().allMatch(Response::isSuccess);
        Set<Long> hashes = new HashSet<>();
        responses.forEach(response -> hashes.add(response.either(KvHash::hash, error -> -1L)));
        boolean equal = complete && hashes.size() == 1;
        List<Json> members = new ArrayList<>();
        Table table = new Table("name", "endpoint", "revision", "hash");
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            members.add(json(peer, responses.get(i)));
            String hash = responses.get(i).either(given -> Long.toString(given.hash()), error -> error);
            table.row(peer.name(), peer.endpoint(), revision, hash);
        }
        output(new Json().put("equal", equal).put("revision", revision).put("members", members), table);
        if (!equal) {
            throw new CliException(complete ? "the hashes differ" : "not every member returned a hash");
        }
        return ExitCode.OK;
    }

    private static long lowestRevision(List<Response<EtcdStatus>> responses) {
        return responses.stream()
                .filter(Response::isSuccess)
                .mapToLong(response -> response.either(status -> status.header().revision(), error -> 0L))
                .min()
                .orElseThrow(() -> new CliException(responses.get(0).error()));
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
