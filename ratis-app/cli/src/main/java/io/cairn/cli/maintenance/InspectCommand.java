package io.cairn.cli.maintenance;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.StagingOption;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.common.ByteSize;
import io.cairn.tools.restore.OfflineSource;
import io.cairn.tools.restore.OfflineStore;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.StoreReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "inspect",
        description = {
            "Verifies a snapshot, and shows what it contains",
            "",
            "Needs no cluster, runs no code and changes nothing. The sizes of the data are those before compression.",
            "",
            "Example:",
            "  cairn snapshot inspect data/n1/snapshots/1_2048 --depth=2"
        })
final class InspectCommand extends CliCommand {
    private static final int CHECKSUM_DIGITS = 12;

    @Parameters(
            paramLabel = "PATH",
            description =
                    "a snapshot, a stopped peer's data directory, a backup, or a location of backups for its newest")
    private String path = "";

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "group names by their prefix up to this many slashes (default: 1)")
    private int depth = 1;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "show this many prefixes of each kind, the largest first (default: 10)")
    private int limit = 10;

    @Mixin
    private final StagingOption staging = new StagingOption();

    @Override
    protected void check() {
        if (depth < 0 || limit < 0) {
            throw CliException.badArguments("--depth and --limit must not be negative");
        }
    }

    @Override
    protected int run() throws IOException {
        StoreReport report;
        try (ConsoleListener listener = new ConsoleListener(console());
                OfflineStore files =
                        new OfflineSource(path, RestoreOptions.DEFAULTS, staging.value(), listener).openFiles()) {
            report = files.inspect(depth, listener);
        }
        output(() -> json(report), () -> {
            describe(report).forEach(console()::line);
            printColumns(table(report));
        });
        return ExitCode.OK;
    }

    private static List<String> describe(StoreReport report) {
        List<String> lines = new ArrayList<>(List.of(
                report.name() + " is an intact " + kind(report).replace('_', ' ') + " of "
                        + ByteSize.format(report.bytes()),
                "Entry:    " + report.index() + " in term " + report.term() + ", at " + report.time(),
                "Revision: " + report.revision(),
                "Cluster:  " + Long.toHexString(report.clusterId()) + ", version " + report.clusterVersion()));
        for (StoreReport.Member member : report.members()) {
            lines.add("Member:   " + Printable.of(member.name()) + " " + Long.toHexString(member.id()) + " "
                    + Printable.of(String.join(",", member.peerUrls())) + (member.isVoter() ? "" : ", learner"));
        }
        for (StoreReport.Code code : report.code()) {
            String origin = code.checksum().isEmpty()
                    ? "embedded"
                    : Printable.of(code.checksum()
                                    .substring(0, Math.min(code.checksum().length(), CHECKSUM_DIGITS)))
                            + (code.isActive() ? ", active since entry " : ", activated in entry ")
                            + code.index();
            lines.add("Code:     " + Printable.of(code.name()) + ", version " + code.version() + ", " + origin);
        }
        lines.add("");
        return lines;
    }

    private static String kind(StoreReport report) {
        return report.kind().name().toLowerCase(Locale.ROOT);
    }

    private Table table(StoreReport report) {
        Table table = new Table("data", "prefix", "items", "size");
        for (StoreReport.Space space : report.space()) {
            table.row(
                    space.kind().replace('_', ' '),
                    "",
                    space.items() == 0 ? "" : space.items(),
                    ByteSize.format(space.bytes()));
            space.prefixes().stream()
                    .limit(limit)
                    .forEach(part -> table.row(
                            "",
                            Printable.withSpaces(part.prefix().unsafeArray()),
                            part.items(),
                            ByteSize.format(part.bytes())));
        }
        return table;
    }

    private Json json(StoreReport report) {
        return new Json()
                .put("path", report.name())
                .put("kind", kind(report))
                .put("bytes", report.bytes())
                .put("index", report.index())
                .put("term", report.term())
                .put("time", report.time())
                .put("revision", report.revision())
                .putId("cluster_id", report.clusterId())
                .put("cluster_version", report.clusterVersion())
                .put(
                        "members",
                        report.members().stream().map(InspectCommand::json).toList())
                .put("code", report.code().stream().map(InspectCommand::json).toList())
                .put("space", report.space().stream().map(this::json).toList());
    }

    private static Json json(StoreReport.Member member) {
        return new Json()
                .putId("id", member.id())
                .put("name", member.name())
                .put("peer_urls", member.peerUrls())
                .put("voter", member.isVoter());
    }

    private static Json json(StoreReport.Code code) {
        return new Json()
                .put("name", code.name())
                .put("version", code.version())
                .putUnlessEmpty("checksum", code.checksum())
                .putUnlessEmpty("index", code.index())
                .put("active", code.isActive());
    }

    private Json json(StoreReport.Space space) {
        return new Json()
                .put("kind", space.kind())
                .put("items", space.items())
                .put("bytes", space.bytes())
                .put(
                        "prefixes",
                        space.prefixes().stream()
                                .limit(limit)
                                .map(part -> new Json()
                                        .putBytes("prefix", part.prefix().unsafeArray())
                                        .put("items", part.items())
                                        .put("bytes", part.bytes()))
                                .toList());
    }
}
