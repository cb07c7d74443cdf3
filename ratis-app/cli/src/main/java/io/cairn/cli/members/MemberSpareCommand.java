package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "spare",
        description = {
            "Makes a learner a spare, which replaces a failed voter",
            "",
            "When a voter has been down for the time in --after, the leader removes the voter and"
                    + " promotes the spare. This requires the spare and a majority of the voters to be in sync.",
            "",
            "Example:",
            "  cairn member spare n4 --after=30m"
        })
final class MemberSpareCommand extends ClientCommand {
    @Parameters(paramLabel = "MEMBER", description = "name or ID of a learner")
    private String member = "";

    @Mixin
    private SpareDelay delay = new SpareDelay();

    @Option(names = "--off", description = "make the spare an ordinary learner again")
    private boolean off;

    @Override
    protected void check() {
        delay.problem(!off).ifPresent(problem -> {
            throw badArguments(problem);
        });
    }

    @Override
    protected int run(CairnClient client) {
        MemberList list =
                client.members().setSpare(Peers.memberId(client, member), off ? Duration.ZERO : delay.value());
        output(MemberOutput.json(list), off ? member + " is not a spare" : delay.describe(member));
        return ExitCode.OK;
    }
}
