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
            "Compares the key-value hashes of all members at their newest common revision.",
            "Exits with 0 only if every member responds and all hashes are equal."
        })
public final class HashCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        List<Peer> peers = Peers.all(client);
        List<String> endpoints = peers.stream().map(Peer::endpoint).toList();
        long revision = lowestRevision(Peers.ask(endpoints, client.status().async()::etcd));
        List<Response<KvHash>> answers =
                Peers.ask(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
        boolean equal = equal(answers);
        if (wantsJson()) {
            List<Json> members = new ArrayList<>();
            for (int i = 0; i < peers.size(); i++) {
                members.add(json(peers.get(i), answers.get(i)));
            }
            print(new Json().put("equal", equal).put("revision", revision).put("members", members));
        } else {
            Table table = new Table("name", "endpoint", "revision", "hash");
            for (int i = 0; i < peers.size(); i++) {
                Peer peer = peers.get(i);
                String hash = answers.get(i).either(given -> Long.toString(given.hash()), error -> error);
                table.row(peer.name(), peer.endpoint(), Long.toString(revision), hash);
            }
            printColumns(table);
        }
        if (!equal) {
            throw new CliException(ExitCode.ERROR, why(answers));
        }
        return ExitCode.OK;
    }

    private static long lowestRevision(List<Response<EtcdStatus>> answers) {
        return answers.stream()
                .filter(Response::isSuccess)
                .mapToLong(answer -> answer.either(status -> status.header().revision(), error -> 0L))
                .min()
                .orElseThrow(
                        () -> new CliException(ExitCode.ERROR, answers.get(0).error()));
    }

    private static boolean equal(List<Response<KvHash>> answers) {
        Set<Long> hashes = new HashSet<>();
        answers.forEach(answer -> hashes.add(answer.either(KvHash::hash, error -> -1L)));
        return hashes.size() == 1 && answers.stream().allMatch(Response::isSuccess);
    }

    private static String why(List<Response<KvHash>> answers) {
        return answers.stream().allMatch(Response::isSuccess)
                ? "the hashes differ"
                : "not every member returned a hash";
    }

    private static Json json(Peer peer, Response<KvHash> answer) {
        Json json = new Json()
                .put("name", peer.name())
                .put("id", Long.toHexString(peer.id()))
                .put("endpoint", peer.endpoint());
        return answer.either(
                hash -> json.put("hash", hash.hash()).put("compact_revision", hash.compactRevision()),
                error -> json.put("error", error));
    }
}
