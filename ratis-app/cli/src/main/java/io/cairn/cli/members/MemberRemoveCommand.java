package io.cairn.cli.members;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PlannedChange;
import picocli.CommandLine.Command;

@Command(name = "remove", description = "Removes a member from the cluster")
final class MemberRemoveCommand extends MemberChange {
    MemberRemoveCommand() {
        super("remove", "removed from");
    }

    @Override
    PlannedChange planned(long id) {
        return PlannedChange.remove(id);
    }

    @Override
    MemberList change(CairnClient client, long id) {
        return client.members().remove(id);
    }
}
