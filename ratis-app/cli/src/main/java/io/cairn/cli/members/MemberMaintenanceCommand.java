package io.cairn.cli.members;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "maintenance",
        description = {
            "Marks a member as under maintenance",
            "",
            "No spare replaces a voter that is under maintenance, and a spare that is under maintenance"
                    + " does not replace any voter. The mark remains until you remove it with --off.",
            "",
            "Examples:",
            "  cairn member maintenance n2",
            "  cairn member maintenance n2 --off"
        })
final class MemberMaintenanceCommand extends ClientCommand {
    @Parameters(paramLabel = "MEMBER", description = "member name or ID")
    private String member = "";

    @Option(names = "--off", description = "remove the maintenance mark")
    private boolean off;

    @Override
    protected int run(CairnClient client) {
        long id = Peers.memberId(client, member);
        MemberList list = client.members().setMaintenance(id, !off);
        boolean spare = list.members().stream()
                .anyMatch(listed -> listed.id() == id && !listed.spareAfter().isZero());
        String effect = spare ? "replaces no voter" : "no spare replaces it";
        output(
                MemberOutput.json(list),
                member + (off ? " is not under maintenance" : " is under maintenance, and " + effect));
        return ExitCode.OK;
    }
}
