package io.cairn.cli.traffic;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Traffic.Author;
import io.cairn.client.admin.Traffic.Change;
import io.cairn.common.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Lists the uncompacted changes of a key, newest first",
            "Time, user and client are known only to the peer that received the write, until it restarts."
        })
public final class HistoryCommand extends ClientCommand {
    @Parameters(paramLabel = "KEY", description = "the key; it may be deleted")
    private String key = "";

    @Option(names = "--limit", paramLabel = "N", description = "changes to show, at most 1000; default: 100")
    private int limit = 100;

    @Option(names = "--rev", paramLabel = "REVISION", description = "omit changes after this revision")
    private long revision;

    @Override
    protected int run(CairnClient client) {
        List<Change> changes = changes(client);
        Map<Long, Author> authors = authors(client, changes);
        if (wantsJson()) {
            print(changes.stream()
                    .map(change -> json(change, authors.get(change.revision())))
                    .toList());
        } else {
            Table table = new Table("revision", "change", "size", "lease", "time", "user", "client");
            changes.forEach(change -> add(table, change, authors.get(change.revision())));
            printColumns(table);
        }
        return ExitCode.OK;
    }

    private List<Change> changes(CairnClient client) {
        Response<List<Change>> response = Response.of(client.traffic().history(Bytes.utf8(key), revision, limit));
        if (response instanceof Response.Success<List<Change>> given) {
            return given.value();
        }
        throw new CliException(response.error());
    }

    private Map<Long, Author> authors(CairnClient client, List<Change> changes) {
        Set<Long> revisions = changes.stream().map(Change::revision).collect(Collectors.toSet());
        Map<Long, Author> authors = new HashMap<>();
        new PeerPoll(client, console())
                .query(endpoint -> client.traffic().authors(endpoint, revisions))
                .values()
                .forEach(authors::putAll);
        return authors;
    }

    private static void add(Table table, Change change, @Nullable Author author) {
        table.row(
                change.revision(),
                kind(change),
                change.deleted() ? "" : ByteSize.format(change.valueBytes()),
                change.lease() == 0 ? "" : Long.toHexString(change.lease()),
                author == null ? "" : author.time().toString(),
                author == null ? "" : Printable.of(author.user()),
                author == null ? "" : author.client());
    }

    private static Json json(Change change, @Nullable Author author) {
        Json json = new Json()
                .put("revision", change.revision())
                .put("change", kind(change))
                .put("value_bytes", change.valueBytes())
                .put("lease", Long.toHexString(change.lease()));
        return author == null
                ? json
                : json.put("time", author.time().toString())
                        .put("user", author.user())
                        .put("client", author.client());
    }

    private static String kind(Change change) {
        return change.deleted() ? "delete" : "put";
    }
}
