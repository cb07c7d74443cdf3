package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.client.Start;
import io.cairn.client.TaggedLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "redact",
        description = {
            "Erases the value, headers and tags of records",
            "",
            "The records keep their positions and sequence numbers. With --tag, their dead letters and the delayed appends"
                    + " with that tag are erased too. The bytes stay on disk until `cairn log purge`.",
            "",
            "Examples:",
            "  cairn log redact orders 17 18",
            "  cairn log redact --prefix order/ --tag=customer:17"
        })
final class RedactCommand extends ClientCommand {
    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Parameters(
            index = "1..*",
            paramLabel = "POSITION",
            description = "the positions of the records, unless --tag selects them")
    private List<Long> positions = new ArrayList<>();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--keep-tag",
            paramLabel = "TAG",
            description = "with --tag, a tag that the records keep, such as coupon:A7 or 'coupon:*'. Repeatable")
    private Set<String> keptTags = new HashSet<>();

    @Override
    protected void check() {
        rejectTableFormat();
        if (positions.isEmpty() != source.hasTag() || source.isPrefix() && !source.hasTag()) {
            throw CliException.badArguments("give either the positions of one log, or --tag");
        }
        if (!keptTags.isEmpty() && !source.hasTag()) {
            throw CliException.badArguments("--keep-tag needs --tag");
        }
        if (positions.stream().anyMatch(position -> position < 1)) {
            throw CliException.badArguments("positions start at 1");
        }
    }

    @Override
    protected CairnClient connect() {
        return globals().connectExactlyOnce();
    }

    @Override
    protected int run(CairnClient client) {
        TaggedLogs.Erased erased = switch (source.in(client)) {
            case TaggedLogs tagged -> erase(tagged);
            case Log log -> {
                positions.forEach(log::redact);
                yield new TaggedLogs.Erased(positions.size(), 0, 0);
            }
            case Logs _ -> throw new IllegalStateException("a prefix without a tag");
        };
        output(
                new Json()
                        .put("redacted", erased.records())
                        .put("dead_letters", erased.deadLetters())
                        .put("delayed", erased.delayed()),
                "redacted " + describe(erased) + "; run `cairn log purge` to clear the disks");
        return ExitCode.OK;
    }

    private static String describe(TaggedLogs.Erased erased) {
        return Counts.records(erased.records())
                + (erased.deadLetters() == 0 ? "" : ", " + erased.deadLetters() + " in dead letters")
                + (erased.delayed() == 0 ? "" : ", " + erased.delayed() + " in delayed appends");
    }

    private TaggedLogs.Erased erase(TaggedLogs tagged) {
        long records = tagged.read(Start.OLDEST).count();
        long delayed = tagged.delayed().count();
        if (records + delayed > 0) {
            confirmation.require(console(), "this tag is on " + describe(new TaggedLogs.Erased(records, 0, delayed)));
        }
        ProgressLine progress = new ProgressLine(console(), Duration.ofMillis(200));
        TaggedLogs.Erased erased = tagged.erase(
                keptTags, done -> progress.update(() -> "redacted " + done.records() + " of " + records + " records"));
        progress.end();
        source.deletionsOfTaggedCursors(tagged)
                .forEach(command -> console().error("a cursor still stores this tag; to erase it too, run " + command));
        return erased;
    }
}
