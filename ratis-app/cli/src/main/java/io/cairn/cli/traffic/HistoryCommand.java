package io.cairn.cli.traffic;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Traffic.Author;
import io.cairn.client.admin.Traffic.Change;
import io.cairn.common.ByteSize;
import io.cairn.common.Bytes;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = {
            "Lists the changes to a key, newest first",
            "",
            "Compacted changes are not listed. Only the peer that received a write knows its user and"
                    + " client, and that information is lost when the peer restarts."
        })
public final class HistoryCommand extends ClientCommand {
    @Parameters(paramLabel = "KEY", description = "the key, which may have been deleted")
    private String key = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "maximum number of changes to list, up to 1000 (default: 100)")
    private int limit = 100;

    @Option(names = "--rev", paramLabel = "REVISION", description = "omit changes after this revision")
    private long revision;

    @Override
    protected int run(CairnClient client) {
        List<Change> changes = changes(client);
        Set<Long> revisions = changes.stream().map(Change::revision).collect(Collectors.toSet());
        Map<Long, Author> authors = authors(client, revisions);
        Map<Long, Instant> times = times(client, revisions, authors);
        if (wantsJson()) {
            print(changes.stream()
                    .map(change -> json(change, times.get(change.revision()), authors.get(change.revision())))
                    .toList());
        } else {
            Table table = new Table("revision", "change", "size", "lease", "time", "user", "client");
            changes.forEach(change -> add(table, change, times.get(change.revision()), authors.get(change.revision())));
            printColumns(table);
        }
        if (!changes.isEmpty() && changes.size() >= limit) {
            console()
                    .error("There may be older changes; continue with --rev="
                            + (changes.get(changes.size() - 1).revision() - 1));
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

    private Map<Long, Author> authors(CairnClient client, Set<Long> revisions) {
        Map<Long, Author> authors = new HashMap<>();
        new PeerPoll(client, console())
                .query(endpoint -> client.traffic().authors(endpoint, revisions))
                .values()
                .forEach(authors::putAll);
        return authors;
    }

    /**
     * Returns the time of each revision. The store's times take precedence, because {@code --at} uses them. If the
     * store has no time for a revision, the peer that received the write may remember it.
     */
    private static Map<Long, Instant> times(CairnClient client, Set<Long> revisions, Map<Long, Author> authors) {
        Map<Long, Instant> times = new HashMap<>();
        authors.forEach((revision, author) -> times.put(revision, author.time()));
        try {
            times.putAll(client.kv().timesOf(revisions));
        } catch (CairnException e) {
            if (e.kind() != CairnException.Kind.UNIMPLEMENTED) {
                throw e;
            }
        }
        return times;
    }

    private static void add(Table table, Change change, @Nullable Instant time, @Nullable Author author) {
        table.row(
                change.revision(),
                kind(change),
                change.deleted() ? "" : ByteSize.format(change.valueBytes()),
                change.lease() == 0 ? "" : Long.toHexString(change.lease()),
                Objects.toString(time, ""),
                author == null ? "" : Printable.of(author.user()),
                author == null ? "" : author.client());
    }

    private static Json json(Change change, @Nullable Instant time, @Nullable Author author) {
        Json json = new Json()
                .put("revision", change.revision())
                .put("change", kind(change))
                .put("value_bytes", change.valueBytes())
                .put("lease", Long.toHexString(change.lease()))
                .putUnlessEmpty("time", Objects.toString(time, ""));
        return author == null ? json : json.put("user", author.user()).put("client", author.client());
    }

    private static String kind(Change change) {
        return change.deleted() ? "delete" : "put";
    }
}
