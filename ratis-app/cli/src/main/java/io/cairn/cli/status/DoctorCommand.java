package io.cairn.cli.status;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "doctor",
        description = {
            "Diagnoses problems in the cluster and suggests fixes",
            "",
            "Queries each member directly, so it works without a quorum. Exits with code 1 if it finds a" + " problem.",
            "",
            "Examples:",
            "  cairn doctor",
            "  cairn doctor data/n1 data/n2 data/n3"
        })
public final class DoctorCommand extends CliCommand {
    private static final String NO_PROBLEMS = "no problems found: ";

    @Parameters(
            paramLabel = "DATA-DIR",
            arity = "0..*",
            description = "data directories of stopped peers to check instead of a running cluster. They are not"
                    + " modified")
    private List<Path> directories = new ArrayList<>();

    @Override
    protected int run() throws IOException {
        if (!directories.isEmpty()) {
            DirectoryDiagnosis diagnosis = DirectoryDiagnosis.of(console(), directories);
            return report(diagnosis.findings(File::getUsableSpace), NO_PROBLEMS + diagnosis.summary());
        }
        try (CairnClient client = globals().connect()) {
            ClusterDiagnosis diagnosis = ClusterDiagnosis.of(client, globals());
            List<Finding> findings = new ArrayList<>(diagnosis.findings());
            if (diagnosis.servesReads()) {
                OpenPeerPorts.of(client).finding(client).ifPresent(findings::add);
                addCursors(client, findings);
                if (CursorDiagnosis.isPartial(client)) {
                    console().error("Not checked: the cursors and queues of the logs that this user may not read");
                    return report(findings, "no problems found in what this user may see: " + diagnosis.summary());
                }
            }
            return report(findings, NO_PROBLEMS + diagnosis.summary());
        }
    }

    /** Reports a failure only if there is no other finding, because another problem has probably caused it. A
     * cluster that does not implement cursors has none to check. */
    private static void addCursors(CairnClient client, List<Finding> findings) {
        try {
            findings.addAll(CursorDiagnosis.of(client));
        } catch (CairnException e) {
            if (findings.isEmpty() && e.kind() != Kind.UNIMPLEMENTED) {
                findings.add(new Finding(
                        "",
                        "the cursors could not be checked: " + e.getMessage(),
                        e.isTransient()
                                ? "run `cairn doctor` again"
                                : "fix this error, until `cairn log cursor list` works"));
            }
        }
    }

    private int report(List<Finding> findings, String ifNone) {
        if (wantsJson()) {
            print(findings.stream()
                    .map(finding -> new Json()
                            .put("member", finding.member())
                            .put("rule", finding.rule())
                            .put("problem", finding.problem())
                            .put("advice", finding.advice()))
                    .toList());
        } else if (findings.isEmpty()) {
            console().line(ifNone);
        } else {
            findings.forEach(this::show);
        }
        return findings.isEmpty() ? ExitCode.OK : ExitCode.ERROR;
    }

    private void show(Finding finding) {
        console().line((finding.member().isEmpty() ? "" : finding.member() + " ") + finding.problem());
        console().line("    " + finding.advice());
    }
}
