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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;

@Command(
        name = "hash",
        description = {
            "Compares the key hashes of all voters",
            "",
            "Calls etcd's HashKV on every voter at the same revision. The command changes nothing, works"
                    + " without a quorum, and also works with etcd. It covers only keys. To check all data, use"
                    + " 'cairn check'.",
            "",
            "Exits with code 0 only if every voter responds and all hashes are equal."
        })
public final class HashCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        Map<Peer, Response<EtcdStatus>> statuses = voterStatuses(client);
        List<Peer> peers = List.copyOf(statuses.keySet());
        List<String> endpoints = Peers.endpoints(peers);
        long revision = lowestRevision(List.copyOf(statuses.values()));
        List<Response<KvHash>> keys =
                Peers.query(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
        List<MemberHash> members = IntStream.range(0, peers.size())
                .mapToObj(i -> new MemberHash(peers.get(i), keys.get(i)))
                .toList();
        boolean complete = keys.stream().allMatch(Response::isSuccess);
        boolean equal =
                complete && members.stream().map(MemberHash::text).distinct().count() == 1;
        Table table = new Table("name", "endpoint", "revision", "hash");
        members.forEach(one -> table.row(one.peer().name(), one.peer().endpoint(), revision, one.text()));
        Json json = new Json().put("equal", equal).put("revision", revision);
        output(json.put("members", members.stream().map(MemberHash::json).toList()), table);
        if (!equal) {
            throw new CliException(complete ? "the hashes differ" : "not every member returned a hash");
        }
        return ExitCode.OK;
    }

    /** Returns the status of each member, except for learners, which reject HashKV as they do in etcd. */
    private Map<Peer, Response<EtcdStatus>> voterStatuses(CairnClient client) {
        List<Peer> peers = Peers.all(client);
        List<Response<EtcdStatus>> statuses =
                Peers.query(Peers.endpoints(peers), client.status().async()::etcd);
        Map<Peer, Response<EtcdStatus>> voters = new LinkedHashMap<>();
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            if (statuses.get(i).either(EtcdStatus::learner, error -> isListedAsLearner(client, peer))) {
                console().error(peer.label() + " is a learner, and is not compared");
            } else {
                voters.put(peer, statuses.get(i));
            }
        }
        return voters;
    }

    private static boolean isListedAsLearner(CairnClient client, Peer peer) {
        return Peers.lastKnownMembers(client).stream()
                .flatMap(list -> list.members().stream())
                .anyMatch(member -> member.id() == peer.id() && member.learner());
    }

    private static long lowestRevision(List<Response<EtcdStatus>> responses) {
        return responses.stream()
                .filter(Response::isSuccess)
                .mapToLong(response -> response.either(status -> status.header().revision(), error -> 0L))
                .min()
                .orElseThrow(() -> new CliException(responses.get(0).error()));
    }

    private record MemberHash(Peer peer, Response<KvHash> keys) {
        String text() {
            return keys.either(given -> Long.toString(given.hash()), error -> error);
        }

        Json json() {
            Json json = new Json()
                    .put("name", peer.name())
                    .put("id", Long.toHexString(peer.id()))
                    .put("endpoint", peer.endpoint());
            if (keys instanceof Response.Success<KvHash> given) {
                json.put("hash", given.value().hash())
                        .put("compact_revision", given.value().compactRevision());
            }
            return json.putUnlessEmpty("error", keys.error());
        }
    }
}
