package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PlannedChange;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "update",
        description = {
            "Updates the peer URLs of a member",
            "",
            "After the update, start the member's peer at the new URL.",
            "",
            "Example:",
            "  cairn member update n2 --peer-urls=http://10.0.0.5:2380"
        })
final class MemberUpdateCommand extends MemberChange {
    @Option(names = "--peer-urls", split = ",", paramLabel = "URL", description = "new peer URLs of the member")
    private List<String> peerUrls = new ArrayList<>();

    MemberUpdateCommand() {
        super("update", "updated in");
    }

    @Override
    long id(CairnClient client) {
        long id = super.id(client);
        if (peerUrls.isEmpty()) {
            throw badArguments("member peer urls not provided");
        }
        return id;
    }

    @Override
    PlannedChange planned(long id) {
        return PlannedChange.update(id, peerUrls);
    }

    @Override
    MemberList change(CairnClient client, long id) {
        return client.members().update(id, peerUrls);
    }
}
