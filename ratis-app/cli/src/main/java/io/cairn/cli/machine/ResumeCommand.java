package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.MachineStatus;
import java.time.Duration;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "resume",
        description = {
            "Resumes a suspended state machine",
            "",
            "Deploy a fix first. Otherwise, the same bug will suspend the state machine again.",
            "",
            "Example:",
            "  cairn machine resume --from=n1"
        })
final class ResumeCommand extends ClientCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description = "member whose data to keep if the members have diverged. The other members replace their"
                    + " copies one at a time")
    private String from = "";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "how long to wait for the members. They continue after the timeout (default: 10m)")
    private Duration timeout = Duration.ofMinutes(10);

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        client.machineAdmin().resume(from);
        long deadline = System.nanoTime() + timeout.toNanos();
        ProgressLine progress = new ProgressLine(console(), POLL_INTERVAL);
        try {
            while (!hasResumed(client, progress)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new CliException(
                            "the members are still fetching the copy of " + from + "; see cairn machine status");
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        } finally {
            progress.end();
        }
        output(new Json().put("resumed", true), "The state machine runs again");
        return ExitCode.OK;
    }

    private boolean hasResumed(CairnClient client, ProgressLine progress) {
        MachineStatus status;
        try {
            status = client.machineAdmin().status();
        } catch (CairnException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return false;
        }
        String chosen =
                status.suspension().map(MachineStatus.Suspension::chosenCopy).orElse("");
        if (!status.confirmed()) {
            return false;
        }
        if (status.suspension().isPresent() && chosen.isEmpty()) {
            throw new CliException("the state machine was suspended again; see cairn machine status");
        }
        progress.update(() -> status.members().stream()
                .filter(member -> !member.copy().equals(chosen))
                .map(MachineStatus.Member::name)
                .collect(Collectors.joining(
                        ", ",
                        "waiting for ",
                        " to fetch the copy of " + from + "; an embedded peer stops first, and you must restart it")));
        return chosen.isEmpty();
    }
}
