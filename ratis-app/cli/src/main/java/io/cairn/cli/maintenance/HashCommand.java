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
import io.cairn.client.admin.Status.MemberHashes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;

@Command(
        name = "hash",
        description = {
            "Compares the keys, the logs and the state machine of all members by hash",
            "Exits with 0 only if every member responds and all hashes are equal."
        })
public final class HashCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        List<Peer> peers = Peers.all(client);
        List<String> endpoints = Peers.endpoints(peers);
        List<Response<EtcdStatus>> statuses =
                Peers.query(endpoints, client.status().async()::etcd);
        long revision = lowestRevision(statuses);
        List<Response<KvHash>> keys =
                Peers.query(endpoints, endpoint -> client.status().async().hashKv(endpoint, revision));
        String responding =
                Peers.successes(endpoints, statuses).keySet().iterator().next();
        Response<MemberHashes> application = Peers.applicationHashes(client, responding);
        List<Hashes> members = IntStream.range(0, peers.size())
                .mapToObj(i -> new Hashes(
                        peers.get(i), keys.get(i), Peers.hashOf(peers.get(i).id(), application)))
                .toList();

        boolean complete = members.stream().allMatch(member -> member.error().isEmpty());
        boolean equal =
                complete && members.stream().map(Hashes::texts).distinct().count() == 1;
        long index = application.either(MemberHashes::index, error -> 0L);
        Json json = new Json().put("equal", equal).put("revision", revision).putUnlessEmpty("index", index);
        output(json.put("members", members.stream().map(Hashes::json).toList()), table(members, revision, index));
        if (!equal) {
            throw new CliException(complete ? "the hashes differ" : "not every member returned a hash");
        }
        return ExitCode.OK;
    }

    private static Table table(List<Hashes> members, long revision, long index) {
        if (members.get(0).application().isEmpty()) {
            Table table = new Table("name", "endpoint", "revision", "hash");
            members.forEach(one -> table.row(
                    one.peer().name(),
                    one.peer().endpoint(),
                    revision,
                    one.texts().get(0)));
            return table;
        }
        Table table = new Table("name", "endpoint", "revision", "hash", "index", "logs and machine");
        for (Hashes one : members) {
            table.row(
                    one.peer().name(),
                    one.peer().endpoint(),
                    revision,
                    one.texts().get(0),
                    index,
                    one.texts().get(1));
        }
        return table;
    }

    private static long lowestRevision(List<Response<EtcdStatus>> responses) {
        return responses.stream()
                .filter(Response::isSuccess)
                .mapToLong(response -> response.either(status -> status.header().revision(), error -> 0L))
                .min()
                .orElseThrow(() -> new CliException(responses.get(0).error()));
    }

    /** @param application empty if the cluster has neither logs nor data of a state machine */
    private record Hashes(Peer peer, Response<KvHash> keys, Optional<Response<Long>> application) {
        String error() {
            return keys.isSuccess() ? application.map(Response::error).orElse("") : keys.error();
        }

        List<String> texts() {
            return List.of(
                    keys.either(given -> Long.toString(given.hash()), error -> error),
                    application
                            .map(given -> given.either(String::valueOf, error -> error))
                            .orElse(""));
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
            if (application.orElse(null) instanceof Response.Success<Long> given) {
                json.put("application_hash", given.value().longValue());
            }
            return json.putUnlessEmpty("error", error());
        }
    }
}
