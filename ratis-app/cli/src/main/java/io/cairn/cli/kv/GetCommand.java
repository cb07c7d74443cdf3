package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.Consistency;
import io.cairn.cli.command.GlobalOptions.Format;
import io.cairn.cli.command.ReadingCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.GetOptions;
import io.cairn.client.GetOptions.SortBy;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Op;
import io.cairn.tools.PointInTime;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "get",
        description = {
            "Gets a key or a range of keys",
            "",
            "Examples:",
            "  cairn get /app/ --prefix --keys-only",
            "  cairn get /app/config --at=-10m"
        })
public final class GetCommand extends ReadingCommand implements TxnCommand.Operation {
    @Mixin
    private final KeyRangeArguments keys = new KeyRangeArguments();

    @Mixin
    private final Consistency consistency = new Consistency();

    @Option(names = "--order", paramLabel = "ORDER", description = "sort order, ASCEND or DESCEND (default: ASCEND)")
    private String order = "";

    @Option(
            names = "--sort-by",
            paramLabel = "TARGET",
            description = "field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION")
    private String sortBy = "";

    @Option(names = "--limit", paramLabel = "N", description = "maximum number of keys to return, or 0 for no limit")
    private long limit;

    @Option(names = "--prefix", description = "get keys with this prefix")
    private boolean prefix;

    @Option(names = "--from-key", description = "get keys greater than or equal to KEY")
    private boolean fromKey;

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            description = "read at this revision, or 0 for the current revision")
    private long revision;

    @Option(
            names = "--at",
            paramLabel = "POINT",
            description = "read at this point in time. Accepts " + PointInTime.FORMS
                    + ". With --offline, also index:N and LOG@POSITION")
    private @Nullable PointInTime at;

    @Option(names = "--keys-only", description = "get only the keys")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "get only the number of keys")
    private boolean countOnly;

    @Option(names = "--print-value-only", description = "print only values")
    private boolean printValueOnly;

    @Override
    public Op op() {
        if (consistency.maxStaleness().isPresent()) {
            throw new CliException(ExitCode.INVALID_INPUT, "--max-staleness is not supported in transactions");
        }
        if (isOffline()) {
            throw new CliException(ExitCode.INVALID_INPUT, "--offline is not supported in transactions");
        }
        if (at != null) {
            throw new CliException(ExitCode.INVALID_INPUT, "--at is not supported in transactions; use --rev");
        }
        return Op.get(range(), options());
    }

    @Override
    protected void check() {
        rejectTableFormat();
        range();
        options();
        if (at != null && revision != 0) {
            throw badArguments("`--at` and `--rev` cannot be set at the same time, choose one");
        }
        if (printValueOnly && globals().format() != Format.SIMPLE) {
            throw badArguments("print-value-only is only for `--write-out=simple`");
        }
    }

    @Override
    protected int run(CairnClient client) {
        GetOptions options = at == null || isOffline()
                ? options()
                : options().revision(at.revisionIn(client, new ConsoleListener(console())));
        GetResult result = client.kv().range(range(), options);
        if (wantsJson()) {
            print(KvJson.get(result));
        } else if (countOnly) {
            console().line(Long.toString(result.count()));
        } else {
            text().get(result, printValueOnly);
        }
        return ExitCode.OK;
    }

    @Override
    protected @Nullable PointInTime replayTo() {
        return isOffline() ? at : null;
    }

    private KeyRange range() {
        return keys.range("get", prefix, fromKey);
    }

    private GetOptions options() {
        GetOptions options = sorted(GetOptions.DEFAULTS.limit(limit).revision(revision));
        options = keysOnly ? options.keysOnly() : options;
        options = countOnly ? options.countOnly() : options;
        consistency.check();
        return consistency.isSerializable()
                ? consistency.maxStaleness().map(options::serializable).orElseGet(options::serializable)
                : options;
    }

    private GetOptions sorted(GetOptions options) {
        SortBy target = target();
        return switch (order.toUpperCase(Locale.ROOT)) {
            case "ASCEND" -> options.ascending(target);
            case "DESCEND" -> options.descending(target);
            case "" -> options.sortedAfterLimit(target);
            default -> throw badFeature("bad sort order " + order);
        };
    }

    private SortBy target() {
        return switch (sortBy.toUpperCase(Locale.ROOT)) {
            case "CREATE" -> SortBy.CREATE_REVISION;
            case "KEY", "" -> SortBy.KEY;
            case "MODIFY" -> SortBy.MOD_REVISION;
            case "VALUE" -> SortBy.VALUE;
            case "VERSION" -> SortBy.VERSION;
            default -> throw badFeature("bad sort target " + sortBy);
        };
    }

    private static CliException badFeature(String line) {
        return new CliException(ExitCode.BAD_FEATURE, line);
    }
}
